package io.meshpay.state.epoch;

import io.meshpay.protocol.message.Settlement;

/**
 * A coordinator's proposal for the receipt of one ended withdrawal; see {@link EpochState#amended}.
 *
 * @param receipt the receipt that all members are to report
 * @param contested whether any member regards the withdrawal as contested
 * @param token the withdrawal's token, for members that have lost its receipt; otherwise 0
 * @param amount the withdrawal's amount, for the same members; otherwise 0
 */
public record Amendment(Settlement receipt, boolean contested, int token, long amount) {
  /** Creates an amendment that only replaces a stored receipt. */
  public Amendment(Settlement receipt, boolean contested) {
    this(receipt, contested, 0, 0);
  }
}
