/**
 * The scenario {@code event}: the desk, cards, stalls, payouts and bank files of a site, with the
 * people who use them and an independent count of their money.
 */
@NullMarked
package io.meshpay.simulator.event;

import org.jspecify.annotations.NullMarked;
