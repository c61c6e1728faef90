/** The commands {@code meshpay web run} and {@code meshpay web check}. */
@NullMarked
package io.meshpay.web.command;

import org.jspecify.annotations.NullMarked;
