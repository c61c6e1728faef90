package io.meshpay.load.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.committee.local.ClusterShape;
import io.meshpay.system.cluster.ClusterMemberFixture;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClusterTargetsTest {
  @Test
  void scrapesTheMachinesOfAClusterInsteadOfItsOldDirectory(@TempDir Path folder) throws Exception {
    ClusterMemberFixture cluster =
        ClusterMemberFixture.create(folder.resolve("c"), 2, ClusterShape.DEMO);
    assertEquals(cluster.all(), ScrapeTargets.authoritiesIn(folder.resolve("c")));
  }
}
