/**
 * The cash desk: cashiers' logins, the JSON API behind the desk page, and its journal. The
 * gateway's ledger decides whether money moves; the journal adds limits and shifts.
 */
@NullMarked
package io.meshpay.site.desk;

import org.jspecify.annotations.NullMarked;
