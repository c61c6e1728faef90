/**
 * The operations on printed cards, for tills, the desk and card holders. A card is a held account;
 * its code, blocks and PINs are in {@code io.meshpay.gateway.held}.
 */
@NullMarked
package io.meshpay.gateway.card;

import org.jspecify.annotations.NullMarked;
