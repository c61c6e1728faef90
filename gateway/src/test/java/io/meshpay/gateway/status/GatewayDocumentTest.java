package io.meshpay.gateway.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.gateway.ledger.LedgerBacklog;
import io.meshpay.gateway.ledger.LedgerDatabase;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.testing.TestCommittee;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Checks that docs/gateway-service.md matches the code: settings, status fields and metrics. */
final class GatewayDocumentTest {
  private static final Path FOLDER = Path.of("/etc/meshpay");
  private static final Pattern SETTING = Pattern.compile("(?m)^(?:# )?(\\w+) = \"?[^\"]*\"?.*$");

  private final TestCommittee committee = TestCommittee.of(1);
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

  @TempDir private Path folder;

  private static Set<String> firstColumn(String heading, String name) throws IOException {
    Path root = Path.of(System.getProperty("meshpay.root", ".."));
    String document = Files.readString(root.resolve("docs/gateway-service.md"));
    int start = document.indexOf("\n## " + heading + "\n");
    assertTrue(start >= 0, "no section " + heading);
    int end = document.indexOf("\n## ", start + 4);
    return names(
        "\\| `(" + name + ")` \\|", document.substring(start, end < 0 ? document.length() : end));
  }

  private static Set<String> names(String pattern, String text) {
    return Pattern.compile("(?m)^" + pattern)
        .matcher(text)
        .results()
        .map(found -> found.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Test
  void everySettingIsDocumented() throws Exception {
    String toml =
        GatewayConfig.of(FOLDER.resolve("gateway.wallet"), FOLDER.resolve("committee.json"))
            .toToml(FOLDER);
    Set<String> settings = new TreeSet<>();
    String prefix = "";
    for (String line : toml.lines().toList()) {
      Matcher setting = SETTING.matcher(line);
      if (line.startsWith("[")) {
        prefix = line.substring(1, line.indexOf(']')) + ".";
      } else if (setting.matches() && !line.contains("jdbc:")) {
        settings.add(prefix + setting.group(1));
      }
    }
    assertEquals(20, settings.size(), settings.toString());
    assertEquals(settings, firstColumn("Configuration", "[A-Za-z.]+"));
  }

  @Test
  void everyMetricIsDocumented() throws Exception {
    try (PrimaryLedger ledger =
            LedgerDatabase.openFile(folder.resolve("books"), () -> 0, registry);
        GatewayHealthMonitor watch = GatewayHealthMonitor.start(ledger, () -> "", _ -> {})) {
      GatewayMetrics metrics = new GatewayMetrics(registry, committee.committee());
      metrics.add("gateway-1", watch::view);
      metrics.addQueue(() -> 0);
      assertEquals(
          // Micrometer adds a _max series to each timer, which is not documented separately.
          names("# TYPE (meshpay_[a-z_]+)(?<!_max) ", registry.scrape()),
          firstColumn("Metrics", "meshpay_[a-z_]+"));
    }
  }

  @Test
  void everyStatusFieldIsDocumented() throws Exception {
    GatewayHealthMonitor.Health view =
        new GatewayHealthMonitor.Health(
            GatewayState.NO_QUORUM, "nobody answers", LedgerBacklog.NONE);
    GatewayTelemetry.Identity facts =
        new GatewayTelemetry.Identity(
            "gateway-1", committee.committee(), "mp1desk", new Endpoint("127.0.0.1", 7440));
    JsonNode status = GatewayTelemetry.status(facts, view, "", 5);
    assertEquals(new TreeSet<>(status.propertyNames()), firstColumn("Status", "[A-Za-z]+"));
  }
}
