package io.meshpay.web.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.testing.Await;
import io.meshpay.web.command.WebCommand;
import io.meshpay.web.config.WebConfig;
import io.meshpay.web.status.WebState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import tools.jackson.databind.json.JsonMapper;

/** Checks that docs/web.md matches the code: settings, commands, states, status and metrics. */
final class WebDocumentTest {
  @TempDir private Path folder;

  private static Set<String> firstColumn(String heading, String name) throws IOException {
    Path root = Path.of(System.getProperty("meshpay.root", ".."));
    String document = Files.readString(root.resolve("docs/web.md"));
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
    Path file = Files.writeString(folder.resolve("web.toml"), "name='a'\ncommittee='c'");
    Set<String> settings = new TreeSet<>();
    String prefix = "";
    for (String line : WebConfig.read(file).toToml().lines().toList()) {
      if (line.startsWith("[")) {
        prefix = line.substring(1, line.indexOf(']')) + ".";
      }
      for (String key : names("(?:# ?)?(\\w+) = ", line)) {
        settings.add(prefix + key);
      }
    }
    assertEquals(settings, firstColumn("Configuration", "[A-Za-z.]+"));
  }

  @Test
  void everyCommandIsDocumented() throws Exception {
    assertEquals(
        new CommandLine(new WebCommand()).getSubcommands().keySet(),
        firstColumn("Commands", "[a-z-]+"));
  }

  @Test
  void everyStateIsDocumented() throws Exception {
    assertEquals(
        Arrays.stream(WebState.values()).map(WebState::name).collect(Collectors.toSet()),
        firstColumn("Status", "[A-Z_]+"));
  }

  @Test
  void everyMetricAndStatusFieldIsDocumented() throws Exception {
    TestCertificate live =
        TestCertificate.selfSigned(folder, "live", TestCertificate.EC, TestCertificate.LOCAL, 9);
    try (TestSite site =
        TestSite.start(folder, TestSite.TLS + TestSite.desk(folder) + TestSite.tills(folder))) {
      assertEquals(
          names("# TYPE (meshpay_[a-z_]+)(?<!_max) ", site.statusPage("/metrics").body()),
          firstColumn("Metrics", "meshpay_[a-z_]+"));
      Files.delete(live.key());
      Await.until(() -> site.metric("meshpay_web_certificate_reload_failing") == 1);
      Await.until(() -> site.statusPage("/status").body().contains("gatewayProblem"));
      Set<String> fields =
          new TreeSet<>(
              JsonMapper.shared().readTree(site.statusPage("/status").body()).propertyNames());
      fields.add("deskProblem"); // Appears only after a cashier's request has failed.
      fields.add("site"); // Appears only with [console].
      assertEquals(fields, firstColumn("Status", "[a-z][A-Za-z]+"));
    }
  }
}
