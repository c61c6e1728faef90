package io.meshpay.state.rules;

import io.meshpay.protocol.message.Settlement;

/**
 * A withdrawal that was settled or voided.
 *
 * @param receipt the prevailing receipt, with request id 0; it names the account and the number
 * @param contested whether gateways signed different receipts; later epochs then acknowledge none
 */
public record EndedWithdrawal(Settlement receipt, int token, long amount, boolean contested) {}
