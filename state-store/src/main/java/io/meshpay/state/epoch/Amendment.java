package io.meshpay.state.epoch;

import io.meshpay.protocol.message.Settlement;

/**
 * A coordinator's proposal for the receipt of one ended withdrawal; see {@link EpochState#amended}.
 *
 * @param receipt the receipt that all members are to report
 * @param contested whether any member regards the withdrawal as contested
 */
public record Amendment(Settlement receipt, boolean contested) {}
