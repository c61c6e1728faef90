/** A scripted event, from {@code site build} to the final report. */
@NullMarked
package io.meshpay.system.event;

import org.jspecify.annotations.NullMarked;
