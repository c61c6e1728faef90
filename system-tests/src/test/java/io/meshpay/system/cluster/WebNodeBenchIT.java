package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.web.config.WebConfig;
import io.meshpay.web.server.Pages;
import io.meshpay.web.server.RunningWebNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Runs {@code meshpay bench} through a web node with private reads, and one with public reads. */
final class WebNodeBenchIT {
  @TempDir private Path folder;

  @Test
  void paysWithEitherSetting() throws Exception {
    CommitteeFixture site = CommitteeFixture.createSite(folder.resolve("c"), 20);
    Path toml = site.files().webConfig(1);
    try (EmbeddedAuthorities _ = EmbeddedAuthorities.start(site.members())) {
      for (WebConfig.Reads reads : WebConfig.Reads.values()) {
        String setting = "reads = \"" + reads.text() + "\"";
        Files.writeString(toml, Files.readString(toml).replaceFirst("reads = \"\\w+\"", setting));
        WebConfig config = WebConfig.read(toml);
        assertEquals(reads, config.reads());
        try (RunningWebNode _ = RunningWebNode.start(config, new Pages(Map.of()))) {
          CommandRun run =
              CommandRun.of(
                  "bench",
                  "--committee=" + site.files().committee(),
                  "--wallets=" + site.files().wallets(),
                  "--web=" + config.origin(),
                  "--clients=4",
                  "--rate=10",
                  "--warmup=0",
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
