/**
 * Lists from spreadsheets (credits, payees, stalls and aid recipients), the detection of duplicate
 * lists, and the new wallets that a credit list creates.
 */
@NullMarked
package io.meshpay.gateway.list;

import org.jspecify.annotations.NullMarked;
