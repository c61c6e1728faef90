package io.meshpay.protocol.message;

import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.ThawReceiptRequestDecoder;

/**
 * THAW_RECEIPT_REQUEST: requests an ordinary vote for a transfer that a thaw has paid, so that the
 * payee gets an ordinary receipt. The response is a {@link TransferResponse}. The request proves
 * that the thaw is final; otherwise a committee change could drop the thaw and leave two
 * certificates under one sequence number.
 *
 * <p>Layout: header 8, requestId i64, index u8, u16-length-prefixed proof.
 *
 * @param index the position of the transfer in the thaw's list
 * @param acknowledged the thaw, with a quorum of acknowledgements in place of the votes
 */
public record ThawReceiptRequest(long requestId, int index, ThawCertificate acknowledged)
    implements Message.Request {
  /** Rejects an index that is not in the thaw's list. */
  public ThawReceiptRequest {
    if (index < 0 || index >= acknowledged.order().orders().size()) {
      throw new IllegalArgumentException("the thaw lists no transfer with index " + index);
    }
  }

  /** Returns the transfer for which a vote is requested. */
  public TransferOrder order() {
    return acknowledged.order().orders().get(index);
  }

  @Override
  public int templateId() {
    return ThawReceiptRequestDecoder.TEMPLATE_ID;
  }
}
