/** The {@code meshpay site} commands, with which an organiser sets up, runs and closes an event. */
@NullMarked
package io.meshpay.site.command;

import org.jspecify.annotations.NullMarked;
