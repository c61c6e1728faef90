package io.meshpay.protocol.message;

import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.sbe.ChainResponseDecoder;
import java.util.List;

/**
 * CHAIN_RESPONSE: the answer to a {@link ChainRequest}, without anything that the asker has.
 * Layout: header 8, requestId i64, group of votes and group of acknowledgements, each as the votes
 * of a certificate.
 *
 * @param votes which make a quorum with those of the request
 * @param acknowledgements of those who gave these votes
 */
public record ChainResponse(
    long requestId, List<SignedLeaf> votes, List<SignedLeaf> acknowledgements)
    implements Message.Response {
  /** Takes copies. */
  public ChainResponse {
    votes = List.copyOf(votes);
    acknowledgements = List.copyOf(acknowledgements);
  }

  @Override
  public int templateId() {
    return ChainResponseDecoder.TEMPLATE_ID;
  }
}
