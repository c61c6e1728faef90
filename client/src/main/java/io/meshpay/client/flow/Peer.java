package io.meshpay.client.flow;

import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.delivery.Recipient;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ErrorMessage;
import org.jspecify.annotations.Nullable;

/** Where a payment stands with one authority. */
final class Peer extends Respondent {
  final long power;

  /** Its vote, once it has given one that verifies. */
  @Nullable SignedLeaf vote;

  boolean isAcknowledged;

  /** Its refusal to vote, once nothing can be done about it; null again when it votes. */
  @Nullable ErrorCode refusal;

  long refusalDetail;

  /** Its word that the number is spent, while it is being asked by which payment. */
  @Nullable ErrorMessage spent;

  /** What is brought to it before the payment's own request. */
  final Recipient delivery;

  int pauses;

  Peer(int authority, long power) {
    super(authority);
    delivery = new Recipient(authority);
    this.power = power;
  }
}
