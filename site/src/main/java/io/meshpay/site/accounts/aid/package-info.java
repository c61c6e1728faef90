/** Aid: credits to the cards of a list's recipients, once for each recipient and period. */
@NullMarked
package io.meshpay.site.accounts.aid;

import org.jspecify.annotations.NullMarked;
