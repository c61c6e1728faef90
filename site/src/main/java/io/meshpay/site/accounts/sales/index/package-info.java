/**
 * The tables of stalls' payments, their baskets and their pending refunds in the gateway's ledger.
 */
@NullMarked
package io.meshpay.site.accounts.sales.index;

import org.jspecify.annotations.NullMarked;
