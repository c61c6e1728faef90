/** The automatic refunds of cancelled and doubly paid sales. */
@NullMarked
package io.meshpay.site.accounts.refund;

import org.jspecify.annotations.NullMarked;
