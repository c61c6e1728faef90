package io.meshpay.web.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.testing.Await;
import io.meshpay.testing.GeneratedPage;
import io.meshpay.testing.MetricTable;
import io.meshpay.web.status.WebState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Generates a web node's metrics in the reference, and checks its documented states and fields. */
@Tag("docs")
final class WebDocumentTest {
  @TempDir private Path folder;

  /** Returns the names in the first column of the page's section "Status" that match a pattern. */
  private static Set<String> documented(String name) throws IOException {
    String page = Files.readString(GeneratedPage.DOCS.resolve("reference/web-node.md"));
    int start = page.indexOf("\n## Status\n");
    assertTrue(start >= 0, "no section Status");
    int end = page.indexOf("\n## ", start + 4);
    return Pattern.compile("(?m)^\\| `(" + name + ")` \\|")
        .matcher(page.substring(start, end < 0 ? page.length() : end))
        .results()
        .map(found -> found.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Test
  void everyStateIsDocumented() throws Exception {
    assertEquals(
        Arrays.stream(WebState.values()).map(WebState::name).collect(Collectors.toSet()),
        documented("[A-Z_]+"));
  }

  @Test
  void everyMetricAndStatusFieldIsDocumented() throws Exception {
    TestCertificate live =
        TestCertificate.selfSigned(folder, "live", TestCertificate.EC, TestCertificate.LOCAL, 9);
    try (TestWebNode site =
        TestWebNode.start(
            folder, TestWebNode.TLS + TestWebNode.desk(folder) + TestWebNode.tills(folder))) {
      MetricTable.check("web node", "meshpay_", () -> site.statusPage("/metrics").body());
      Files.delete(live.key());
      Await.until(() -> site.metric("meshpay_web_certificate_reload_failing") == 1);
      Await.until(() -> site.statusPage("/status").body().contains("gatewayProblem"));
      Set<String> fields =
          new TreeSet<>(
              JsonMapper.shared().readTree(site.statusPage("/status").body()).propertyNames());
      fields.add("deskProblem"); // Appears only after a cashier's request has failed.
      fields.add("site"); // Appears only with [console].
      assertEquals(fields, documented("[a-z][A-Za-z]+"));
    }
  }
}
