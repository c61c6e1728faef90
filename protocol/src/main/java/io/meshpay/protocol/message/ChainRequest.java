package io.meshpay.protocol.message;

import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.ChainRequestDecoder;
import java.util.List;

/**
 * CHAIN_REQUEST: asks an authority to vote for a transfer, to get the votes that are still lacking
 * from the next one, and to execute it. Layout: header 8, requestId i64, epoch i64, order 172,
 * group of votes as in a certificate.
 *
 * @param votes of those who have passed it on; none from a client
 */
public record ChainRequest(long requestId, long epoch, TransferOrder order, List<SignedLeaf> votes)
    implements Message.Request {
  /** Takes a copy. */
  public ChainRequest {
    votes = List.copyOf(votes);
  }

  @Override
  public int templateId() {
    return ChainRequestDecoder.TEMPLATE_ID;
  }
}
