package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.cli.CommandRun;
import io.meshpay.cluster.config.ClusterLayout;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.node.file.DirectoryLock;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.system.harness.FileTrees;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.MetricTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/**
 * Follows docs/clusters/operate.md with real machines: convert, hand over, lose a disk, lose a
 * machine.
 */
final class ClusterOperationsIT {
  @TempDir Path folder;
  @AutoClose private TestSite site;

  @BeforeEach
  void createSite() throws Exception {
    // Without the fourth member, every payment needs the vote of the first.
    site = TestSite.committee(folder.resolve("c")).wallets(2).start(each -> each.machines(1, 2, 3));
  }

  @Test
  @Tag("docs")
  void aConvertedAuthorityKeepsItsPaymentsWhileMachinesAreReplaced() throws Exception {
    pay();
    site.authority(1).stop();
    site.start(site.convertToCluster(1, new ClusterShape(3, 1, 3)));
    site.machine(1).expect(ExitCode.DONE, "cluster status", "--wait", "60");
    pay();
    MetricTable.check(
        "cluster", "meshpay_cluster_", () -> site.machine(1).get("/metrics").ok().body());

    site.machine(1).expect(ExitCode.DONE, "cluster handover", "--shard", "0", "--to", "machine-2");
    assertEquals("machine-2", leader());
    String advice =
        site.machine(1).expect(ExitCode.DONE, "cluster handover", "--to", "machine-3").out();
    assertTrue(advice.contains("machine-1 leads none."), advice);
    assertEquals("machine-2", leader());
    site.machine(2).expect(ExitCode.REFUSED, "cluster replace");
    site.machine(2).expect(ExitCode.DONE, "cluster handover");
    assertNotEquals("machine-2", leader());
    site.machine(2).stop();
    site.machine(1).expect(ExitCode.REFUSED, "cluster status");
    site.machine(2).expect(ExitCode.USAGE, "cluster replace");

    Path data = site.machine(2).file("data");
    FileTrees.delete(data);
    CompletableFuture<CommandRun> replacing =
        CompletableFuture.supplyAsync(() -> site.machine(2).replaceMachine("--wait", "60"));
    Poll.until(() ->
        replacing.isDone() || (Files.exists(ClusterLayout.identity(data)) && !isLocked(data)));
    site.machine(2).launch();
    var _ = replacing.join();
    site.machine(1).expect(ExitCode.DONE, "cluster status", "--wait", "60");

    site.machine(1).expect(ExitCode.DONE, "cluster handover", "--shard", "0", "--to", "machine-2");
    site.machine(1).stop();
    Path fresh = folder.resolve("fresh");
    site.machine(2).replaceMachine("--machine", "machine-1", "--dir", fresh.toString());
    Path first = fresh.resolve("authority.toml");
    AuthorityConfig written = AuthorityConfig.read(first);
    Files.writeString(first, written.withPorts(written.mesh().port(), 0).toToml(fresh));
    site.add(site.machine(1).name(), first).launch();
    site.machine(2).expect(ExitCode.DONE, "cluster status", "--wait", "60");

    // Only the two replacements remain.
    site.machine(2).expect(ExitCode.DONE, "cluster handover", "--balance");
    assertEquals("machine-1", leader());
    site.machine(3).stop();
    pay();
  }

  private static boolean isLocked(Path data) throws IOException {
    return DirectoryLock.holder(data.toRealPath()) != null;
  }

  private String leader() {
    return JsonMapper.shared()
        .readTree(site.machine(3).run("cluster status --json").out())
        .at("/shards/0/leader")
        .asString();
  }

  private void pay() {
    site.runWallet(0, 1, "pay", "--to", site.address(2), "--amount=1");
  }
}
