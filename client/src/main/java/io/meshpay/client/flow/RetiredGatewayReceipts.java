package io.meshpay.client.flow;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.Settlement;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides whether a validly signed receipt that a node returns can be trusted. A retired gateway's
 * key may have been stolen, so its receipt counts only if the committee accepted it before the
 * retirement, which more than f voting power must confirm.
 */
final class RetiredGatewayReceipts {
  private final Committee committee;
  private final Map<Integer, Settlement> shown = new HashMap<>();

  RetiredGatewayReceipts(Committee committee) {
    this.committee = committee;
  }

  /** Records that a node has returned this receipt, and returns whether it can be trusted now. */
  boolean isBelieved(int node, Settlement receipt) {
    if (!committee.isRetired(receipt.gateway())) {
      return true;
    }
    if (node >= committee.members().size()) {
      return false;
    }
    Settlement plain = receipt.withRequestId(0);
    shown.put(node, plain);
    return committee.power(i -> plain.equals(shown.get(i))) > committee.faultyMax();
  }
}
