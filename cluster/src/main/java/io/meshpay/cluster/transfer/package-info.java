/** A replica's directory, and crash-safe copies of it from a running machine. */
@NullMarked
package io.meshpay.cluster.transfer;

import org.jspecify.annotations.NullMarked;
