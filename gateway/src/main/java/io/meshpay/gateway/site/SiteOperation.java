package io.meshpay.gateway.site;

import io.meshpay.gateway.ledger.LedgerException;
import java.io.IOException;
import tools.jackson.databind.node.ObjectNode;

/** One operation of a till or the console. It may block, and may run on several threads at once. */
@FunctionalInterface
public interface SiteOperation {
  /**
   * Returns the response.
   *
   * @throws IllegalArgumentException if the request is malformed
   * @throws SiteRefusal if the operation is refused and has changed nothing
   * @throws LedgerException if the ledger is unavailable; the caller repeats the request
   * @throws IOException if the outcome is unknown for another reason, such as a missing quorum
   */
  ObjectNode call(SiteRequest request) throws SiteRefusal, LedgerException, IOException;
}
