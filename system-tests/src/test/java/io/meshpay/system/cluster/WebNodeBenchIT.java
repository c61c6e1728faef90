package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.system.harness.TestSite;
import io.meshpay.web.config.WebConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Runs {@code meshpay bench} through a web node with private reads, and one with public reads. */
final class WebNodeBenchIT {
  @TempDir private Path folder;

  @Test
  void paysWithEitherSetting() throws Exception {
    try (TestSite site =
        TestSite.committee(folder.resolve("c"))
            .wallets(20)
            .withoutQuotas()
            .webNode()
            .start(TestSite::authorities)) {
      for (WebConfig.Reads reads : List.of(WebConfig.Reads.OWNER, WebConfig.Reads.PUBLIC)) {
        WebConfig config =
            WebConfig.read(site.web().set("reads", "'" + reads.text() + "'").config());
        assertEquals(reads, config.reads());
        try (var _ = site.web().start()) {
          CommandRun run =
              CommandRun.of(
                  "bench",
                  "--committee=" + site.files().committee(),
                  "--wallets=" + site.files().wallets(),
                  "--web=" + config.origin(),
                  "--clients=4",
                  "--rate=10",
                  "--no-thresholds",
                  // Cold servers may complete no payment in the measured second.
                  "--warmup=1",
                  "--duration=1",
                  "--payment-timeout=120",
                  "--json=" + folder.resolve(reads + ".json"));
          assertEquals(0, run.exitCode(), run.out() + run.err());
          String report = Files.readString(folder.resolve(reads + ".json"));
          assertTrue(
              JsonMapper.shared().readTree(report).findPath("payments").asLong() > 0, report);
        }
      }
    }
  }
}
