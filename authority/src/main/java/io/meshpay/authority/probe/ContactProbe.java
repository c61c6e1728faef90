package io.meshpay.authority.probe;

import io.meshpay.authority.check.Findings;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.node.run.VertxFutures;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import tools.jackson.databind.node.ObjectNode;

/**
 * Asks a running authority over HTTP whether it is connected to and in sync with the other members.
 * It may not be, even if every endpoint in the committee file responds.
 */
public final class ContactProbe {
  private static final String CHECK = "contact";
  private static final long TIMEOUT_MILLIS = 5_000;

  private ContactProbe() {}

  /**
   * Adds a finding from the authority's {@code /ready} page.
   *
   * @param host the address that its HTTP port is bound to
   */
  public static void check(Vertx vertx, String host, int port, Findings findings)
      throws InterruptedException {
    HttpClient client = vertx.createHttpClient();
    Future<ObjectNode> page =
        client
            .request(HttpMethod.GET, port, loopbackIfWildcard(host), "/ready")
            .compose(request -> request.send().compose(HttpClientResponse::body))
            .map(body -> JsonTrees.parse(body.toString()));
    try {
      VertxFutures.await(page, TIMEOUT_MILLIS);
      report(page.result(), findings);
    } catch (ExecutionException | TimeoutException e) {
      findings.warning(
          CHECK,
          "the running authority does not respond on HTTP port %d; check its log".formatted(port));
    } finally {
      var _ = client.close();
    }
  }

  private static String loopbackIfWildcard(String host) {
    return switch (host) {
      case "0.0.0.0" -> "127.0.0.1";
      case "::" -> "::1";
      default -> host;
    };
  }

  private static void report(ObjectNode page, Findings findings) {
    String contact = page.path("contact").asString();
    if ("CONNECTED".equals(contact)) {
      findings.ok(CHECK, "the running authority is connected to all members");
    } else if (!contact.isEmpty()) {
      findings.warning(
          CHECK, "the running authority is " + page.path("contactReason").asString(contact));
    }
  }
}
