package io.meshpay.load.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.committee.local.ClusterShape;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClusterTargetsTest {
  @Test
  void scrapesTheMachinesOfAClusterInsteadOfItsOldDirectory(@TempDir Path folder) throws Exception {
    TestSite site =
        TestSite.committee(folder.resolve("c")).wallets(2).clusters(ClusterShape.DEMO).create();
    assertEquals(
        site.authorities().stream().map(Server::local).toList(),
        ScrapeTargets.authoritiesIn(folder.resolve("c")));
    assertEquals(
        "4 authorities of c, on 6 machines",
        MonitorCommand.describe(ScrapeTargets.authoritiesIn(folder.resolve("c")), "c"));
  }
}
