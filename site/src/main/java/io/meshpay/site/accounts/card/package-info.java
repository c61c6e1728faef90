/**
 * The operations on printed cards, for tills, the desk and card holders. A card is a custodial
 * account; its blocks and PINs are in {@code io.meshpay.site.accounts.access}.
 */
@NullMarked
package io.meshpay.site.accounts.card;

import org.jspecify.annotations.NullMarked;
