package io.meshpay.gateway.site;

import io.meshpay.gateway.ledger.LedgerException;
import java.io.IOException;
import tools.jackson.databind.node.ObjectNode;

/** A {@link SiteOperations.Handler} that takes and returns JSON. */
@FunctionalInterface
public interface SiteOperation {
  ObjectNode call(String caller, String body) throws SiteRefusal, LedgerException, IOException;
}
