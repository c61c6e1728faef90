/**
 * What the organiser's console counts: it follows the payments of custodial stalls into the sales
 * index, compares the ledger with what a quorum has signed, and exports both.
 */
@NullMarked
package io.meshpay.site.accounts.sales;

import org.jspecify.annotations.NullMarked;
