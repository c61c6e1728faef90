package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.committee.local.ClusterShape;
import io.meshpay.node.file.FormatLevelFile;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.system.harness.FileTrees;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Tests a real cluster with one replica for each shard, whose journal is its only record. */
@EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
final class ClusterWithoutReplicasIT {
  @TempDir Path folder;

  private TestSite create() throws Exception {
    return TestSite.committee(folder)
        .wallets(1)
        .gateways(1)
        .clusters(new ClusterShape(1, 2, 1))
        .create();
  }

  @Test
  void votesLeaveTheRaftLogOnceFinalizedAndSurviveKills() throws Exception {
    try (TestSite site = create()) {
      Server machine = site.machine(1).asProcess();
      Path level = machine.file("data").resolve(FormatLevelFile.NAME);
      Files.writeString(level, "meshpay-format-level 2 2\n");
      SelectivePayers payers = new SelectivePayers(site.start(site.authorities()));
      payers.payRound(1, 2, 3);
      TransferOrder logged = vote(site, payers, 0);
      machine.expect(ExitCode.DONE, "cluster finalize");
      machine.kill();
      assertEquals(1, filesWith(logged, machine.file("data/raft")).size());

      machine.start();
      TransferOrder unlogged = vote(site, payers, 1);
      machine.kill();
      assertEquals(List.of(), filesWith(unlogged, machine.file("data/raft")));

      // The manual tells operators to delete this file if it is damaged.
      Files.delete(level);
      machine.expect(ExitCode.DONE, "authority check");
      machine.start();
      for (int payer = 0; payer < 2; payer++) {
        payers.awaitRefusal(1, request(site, payers.order(payer, 6)), ErrorCode.CONFLICTING_ORDER);
      }
      payers.payRound(2, 3, 4);
      site.awaitEqualDigests();
    }
  }

  /** Without a second record, a damaged last vote would look like a write that a crash has torn. */
  @Test
  void aDamagedLastVoteIsNotForgotten() throws Exception {
    try (TestSite site = create()) {
      Server machine = site.machine(1).asProcess();
      SelectivePayers payers = new SelectivePayers(site.start(site.authorities()));
      site.awaitEqualDigests();
      TransferOrder order = vote(site, payers, 0);
      machine.kill();
      Path segment = filesWith(order, machine.file("data/shards"), ".journal").getFirst();
      byte[] bytes = Files.readAllBytes(segment);
      bytes[indexOf(order, bytes)] ^= 1;
      Files.write(segment, bytes);

      OperatorException refused =
          assertThrows(OperatorException.class, () -> machine.embed().launch());
      assertTrue(refused.toString().contains("the journal is damaged"), refused.toString());
      assertArrayEquals(bytes, Files.readAllBytes(segment));
    }
  }

  /** Its journal, its checkpoint and its clean-stop marker agree with each other. */
  @Test
  void anOlderCopyOfAShardIsRefused() throws Exception {
    try (TestSite site = create()) {
      Server machine = site.machine(1);
      SelectivePayers payers = new SelectivePayers(site.start(site.authorities()));
      site.awaitEqualDigests();
      machine.stop();
      Path shards = machine.file("data/shards");
      FileTrees.copy(shards, folder.resolve("older"));
      machine.start();
      var _ = vote(site, payers, 0);
      machine.stop();

      Files.move(shards, folder.resolve("newest"));
      Files.move(folder.resolve("older"), shards);
      machine.expect(ExitCode.USAGE, "authority check");
      String refusal = assertThrows(OperatorException.class, machine::launch).toString();
      assertTrue(
          refusal.contains("put the newest data back") && !refusal.contains("cluster replace"),
          refusal);

      Files.move(shards, folder.resolve("refused"));
      Files.move(folder.resolve("newest"), shards);
      machine.start();
      payers.awaitRefusal(1, request(site, payers.order(0, 6)), ErrorCode.CONFLICTING_ORDER);
    }
  }

  private static TransferOrder vote(TestSite site, SelectivePayers payers, int payer)
      throws IOException {
    TransferOrder order = payers.order(payer, 5);
    var _ = payers.await(1, request(site, order), TransferResponse.class);
    return order;
  }

  private static TransferRequest request(TestSite site, TransferOrder order) throws IOException {
    return new TransferRequest(1, site.committee().epoch(), order);
  }

  private static List<Path> filesWith(TransferOrder order, Path directory) throws IOException {
    return filesWith(order, directory, "");
  }

  private static List<Path> filesWith(TransferOrder order, Path directory, String suffix)
      throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (file.toString().endsWith(suffix) && indexOf(order, Files.readAllBytes(file)) >= 0) {
          found.add(file);
        }
      }
    }
    return found;
  }

  private static int indexOf(TransferOrder order, byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1)
        .indexOf(new String(order.signature().toBytes(), StandardCharsets.ISO_8859_1));
  }
}
