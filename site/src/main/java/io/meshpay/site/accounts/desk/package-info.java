/**
 * The rules of the cash desk, which run in the gateway: cashiers, top-ups, cash-outs and drawers.
 */
@NullMarked
package io.meshpay.site.accounts.desk;

import org.jspecify.annotations.NullMarked;
