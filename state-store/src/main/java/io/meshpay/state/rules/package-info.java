/**
 * The ledger: payment rules applied to an account store.
 *
 * <p>{@link io.meshpay.state.rules.PaymentRules} makes the decisions, and {@link
 * io.meshpay.state.rules.Ledger} applies them. {@link io.meshpay.state.rules.LedgerVerdict} and
 * {@link io.meshpay.state.rules.AccountView} hold the results. {@link
 * io.meshpay.state.rules.LedgerWithdrawals} and {@link io.meshpay.state.rules.LedgerThaws} handle
 * the rarer orders. Authorities compare their {@link io.meshpay.state.rules.StateDigest}. No class
 * here uses signatures, clocks, files or the network.
 */
@NullMarked
package io.meshpay.state.rules;

import org.jspecify.annotations.NullMarked;
