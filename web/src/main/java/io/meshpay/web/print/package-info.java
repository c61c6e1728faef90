/** Sheets of cards to print and cut out: payment cards, vouchers and recovery cards. */
@NullMarked
package io.meshpay.web.print;

import org.jspecify.annotations.NullMarked;
