package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.testing.GeneratedPage;
import io.meshpay.testing.MetricTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Generates an authority's metrics in the reference, and checks its documented status fields. */
@Tag("docs")
final class OperationsDocumentTest {
  private static final Pattern FIELD = Pattern.compile("(?m)^\\| `([A-Za-z]+)` \\|");

  @TempDir Path temporary;

  @Test
  void documentsEveryMetricAndStatusField() throws Exception {
    Authority authority = new AuthorityFixture(temporary).start();
    try (HttpProbe http = new HttpProbe(authority.httpPort())) {
      MetricTable.check("authority", "meshpay_", () -> http.get("/metrics").body());

      Set<String> fields = new TreeSet<>(http.json("/status").propertyNames());
      fields.add("reason"); // Present unless the authority is voting.
      fields.add("fallbacks"); // Present if a performance fallback is in use.
      fields.add("journalDamage"); // Present if the journal is corrupt.
      fields.add("clockDoubt"); // Present if the clock appears to be wrong.
      fields.add("endpointDoubt"); // Present if the endpoint probe fails.
      fields.add("unheard"); // These are present while a peer is silent or has another problem.
      fields.addAll(
          List.of("contactReason", "unreachable", "rolledBack", "historyGap", "deletionHeldBy"));
      fields.add("newestEquivocators"); // Present if an equivocation is known.
      fields.add("hasLedgerLog"); // Present at a site.
      fields.add("verifierTrials"); // Present if the verifier was selected by benchmark.
      assertEquals(fields, documentedFields());
    } finally {
      assertTrue(authority.stop());
    }
  }

  private static Set<String> documentedFields() throws IOException {
    return FIELD
        .matcher(Files.readString(GeneratedPage.DOCS.resolve("reference/status.md")))
        .results()
        .map(found -> found.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
