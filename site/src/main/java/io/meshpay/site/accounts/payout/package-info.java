/**
 * Pays a site's stalls out: their periods and fees, bank files and cash from the safe, statements
 * and the final report.
 */
@NullMarked
package io.meshpay.site.accounts.payout;

import org.jspecify.annotations.NullMarked;
