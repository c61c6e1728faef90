/** Stall names that the operator has signed, so that a wallet can show whom a code pays. */
@NullMarked
package io.meshpay.site.stall;

import org.jspecify.annotations.NullMarked;
