package io.meshpay.authority.probe;

import io.meshpay.authority.check.Findings;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.node.http.StatusClient;
import io.meshpay.node.run.OperatorException;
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

  /** Adds a finding from the authority's {@code /ready} page. */
  public static void check(AuthorityConfig config, Findings findings) {
    AuthorityConfig.Http http = config.http();
    int port = http.port();
    try (StatusClient client =
        http.access().client(loopbackIfWildcard(http.host()), port, config.committee())) {
      JsonNode page = client.poll("/ready", TIMEOUT).join().json();
      String contact = page.path("contact").asString("");
      if (page.isMissingNode()) {
        findings.warning(
            CHECK,
            "the running authority does not respond on HTTP port %d; check its log"
                .formatted(port));
      } else if (page.path("state").asString("").equals("STALLED")) {
        findings.warning(
            CHECK, "the running authority has stalled: " + page.path("reason").asString(""));
      } else if (contact.equals("CONNECTED")) {
        findings.ok(CHECK, "the running authority is connected to all members");
      } else if (!contact.isEmpty()) {
        findings.warning(
            CHECK, "the running authority is " + page.path("contactReason").asString(contact));
      }
    } catch (OperatorException unusable) {
      findings.error(CHECK, String.valueOf(unusable.getMessage()));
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
