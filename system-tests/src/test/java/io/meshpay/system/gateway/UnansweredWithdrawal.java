package io.meshpay.system.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.testing.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import tools.jackson.databind.JsonNode;

/** Leaves a withdrawal certified but without a receipt, because no gateway is running. */
final class UnansweredWithdrawal {
  private UnansweredWithdrawal() {}

  /**
   * Runs a withdrawal command whose short timeout expires. A busy machine may need longer even for
   * the quorum, so the command is repeated, which resumes the same order.
   */
  static JsonNode lock(Callable<JsonNode> withdraw) throws Exception {
    List<JsonNode> results = new ArrayList<>();
    Await.until(() -> {
      results.add(withdraw.call());
      return !results.getLast().path("code").asString().equals("NO_QUORUM");
    });
    assertEquals("NO_RECEIPT", results.getLast().path("code").asString());
    return results.getLast();
  }
}
