/** A scripted event, from {@code site build} to the final report. */
@NullMarked
package io.meshpay.cli.event;

import org.jspecify.annotations.NullMarked;
