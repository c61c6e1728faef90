/**
 * The operations on printed cards, for tills, the desk and card holders. A card is a custodial
 * account; its code, blocks and PINs are in {@code io.meshpay.site.accounts.custody}.
 */
@NullMarked
package io.meshpay.site.accounts.card;

import org.jspecify.annotations.NullMarked;
