package io.meshpay.authority.probe;

import io.meshpay.authority.check.Findings;
import io.meshpay.node.http.StatusClient;
import java.time.Duration;
import tools.jackson.databind.JsonNode;

/**
 * Asks a running authority over HTTP whether it is connected to and in sync with the other members.
 * It may not be, even if every endpoint in the committee file responds.
 */
public final class ContactProbe {
  private static final String CHECK = "contact";
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private ContactProbe() {}

  /**
   * Adds a finding from the authority's {@code /ready} page.
   *
   * @param host the address that its HTTP port is bound to
   */
  public static void check(String host, int port, Findings findings) {
    try (StatusClient client = new StatusClient(loopbackIfWildcard(host), port)) {
      JsonNode page = client.poll("/ready", TIMEOUT).join().json();
      String contact = page.path("contact").asString("");
      if (page.isMissingNode()) {
        findings.warning(
            CHECK,
            "the running authority does not respond on HTTP port %d; check its log"
                .formatted(port));
      } else if (contact.equals("CONNECTED")) {
        findings.ok(CHECK, "the running authority is connected to all members");
      } else if (!contact.isEmpty()) {
        findings.warning(
            CHECK, "the running authority is " + page.path("contactReason").asString(contact));
      }
    }
  }

  private static String loopbackIfWildcard(String host) {
    return switch (host) {
      case "0.0.0.0" -> "127.0.0.1";
      case "::" -> "::1";
      default -> host;
    };
  }
}
