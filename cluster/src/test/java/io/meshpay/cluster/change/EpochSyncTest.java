package io.meshpay.cluster.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.ClusterSection;
import io.meshpay.authority.config.JournalConfig;
import io.meshpay.authority.config.KeyRing;
import io.meshpay.authority.epoch.EpochStore;
import io.meshpay.authority.epoch.Membership;
import io.meshpay.cluster.config.ClusterLayout;
import io.meshpay.cluster.net.MachineCalls;
import io.meshpay.core.change.member.ApprovalFiles;
import io.meshpay.core.change.member.ChangeStorage;
import io.meshpay.core.change.member.EpochEnd;
import io.meshpay.core.change.member.OpeningBlobs;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.CommitteeLink;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.crypto.KeyDocument;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the rounds of three machines by hand, on real files. Machine 0 is the primary. */
@Tag("slow")
final class EpochSyncTest {
  private static final List<String> NAMES = List.of("a", "b", "c");

  @TempDir private Path root;
  private final TestCommittee members = TestCommittee.of(1);
  private final Committee genesis = members.committee();
  private final ChangePlan plan =
      ChangePlan.unchanged(genesis, 1, TestCommittee.key(9).publicKey());
  private final ChangeStorage replicated = TestFiles.emptyDisk();
  private final Map<Integer, MachineCalls.Handler> running = new HashMap<>();
  private final List<Node> nodes = new ArrayList<>();

  private final class Node implements MachineCalls, EpochSync.Host {
    final int index;
    final AuthorityConfig config;
    final KeyRing keys;
    @Nullable EpochSync sync;
    boolean hasMoved;

    Node(int index) throws IOException {
      this.index = index;
      Path home = Files.createDirectories(root.resolve(NAMES.get(index)));
      config =
          new AuthorityConfig(
              "authority-1",
              home.resolve("committee.json"),
              home.resolve("genesis.json"),
              home.resolve("authority.key"),
              home.resolve("data"),
              new AuthorityConfig.Mesh("127.0.0.1", null, 0, "auto", 1400, 100, 120, 50),
              new AuthorityConfig.Http("127.0.0.1", 0),
              new JournalConfig("commit", false, 1 << 20, 3_600, 1 << 22),
              new AuthorityConfig.Limits(1000, 64, 300_000, 256, 1, 10_000),
              AuthorityConfig.Verifier.DEFAULT,
              new ClusterSection(
                  home.resolve("cluster.toml"),
                  NAMES.get(index),
                  home.resolve("cluster.tls"),
                  null));
      Files.writeString(config.committee(), CommitteeJson.write(genesis));
      Files.writeString(config.key(), KeyDocument.write(members.memberKey(0)));
      Files.setPosixFilePermissions(config.key(), PosixFilePermissions.fromString("rw-------"));
      ClusterLayout.writeShards(config.data(), 1);
      keys = new KeyRing(config.key(), null);
    }

    /** Opens the epoch that the files describe, as a start or a move does. */
    Membership open() throws Exception {
      Membership membership = Membership.read(config, keys);
      if (MachineEpochs.stored(config, membership) != null) {
        EpochStore.finish(config, membership, keys);
      }
      hasMoved = false;
      sync =
          new EpochSync(new MachineEpochs(config, membership, keys, null), index, NAMES, 3, this);
      sync.connect(this, Runnable::run);
      return membership;
    }

    EpochSync sync() {
      return Objects.requireNonNull(sync);
    }

    ClusterApproval.Result approve(ChangePlan approved, @Nullable Integer shards)
        throws OperatorException {
      return ClusterApproval.approve(config, approved, null, shards, Duration.ZERO);
    }

    int shards() throws Exception {
      return ClusterLayout.readShards(Membership.read(config, keys).inEpoch(config).data());
    }

    List<Path> keyFiles() throws IOException {
      try (Stream<Path> files = Files.list(root.resolve(NAMES.get(index)))) {
        return files.filter(file -> file.toString().contains("authority.key")).toList();
      }
    }

    @Override
    public void serve(Service service, Handler handler) {
      running.put(index, handler);
    }

    @Override
    public CompletableFuture<byte[]> call(
        int machine, Service service, byte[] request, long timeoutMillis) {
      Handler handler = running.get(machine);
      return handler == null
          ? CompletableFuture.failedFuture(new IOException("unreachable"))
          : handler.handle(request);
    }

    @Override
    public @Nullable ChangeStorage primaryFiles() {
      return index == 0 && sync().epochs().opened() != null ? replicated : null;
    }

    @Override
    public void onEpochStored() {
      hasMoved = true;
    }
  }

  @BeforeEach
  void createMachines() throws Exception {
    for (int index = 0; index < NAMES.size(); index++) {
      nodes.add(new Node(index));
    }
  }

  private void open(int... machines) throws Exception {
    for (int machine : machines) {
      var _ = nodes.get(machine).open();
    }
  }

  private void settle() {
    for (int round = 0; round < 3; round++) {
      nodes.stream()
          .filter(node -> running.containsKey(node.index))
          .forEach(node -> node.sync().round());
    }
  }

  private record Next(Committee committee, Opening opening, EpochState state) {}

  /** Seals a committee of one with this key. */
  private static Next seal(Committee base, Signer current, PublicKey key) throws Exception {
    Ledger ledger =
        Ledger.open(new HeapAccountStore(9), base, List.of(), AccountKeys::isAcceptable, () -> 7);
    ledger.credit(Buffers.of(TestCommittee.key(2).publicKey().toBytes()), 0, TestCommittee.USD, 5);
    EpochState state = EpochState.export(ledger);
    Opening opening = Opening.of(base.id(), state, List.of(), List.of());
    AuthorityMember old = base.members().getFirst();
    Committee draft =
        base.successor(
            opening.digest(),
            List.of(new AuthorityMember(old.name(), key, old.endpoint(), 1)),
            base.gateways(),
            base.retiredGateways(),
            base.tokens());
    CommitteeLink.Seal seal =
        new CommitteeLink.Seal(0, current.sign(CommitteeLink.sealMessage(draft, base.id())));
    CommitteeLink link = CommitteeLink.of(draft, base.id(), List.of(seal));
    return new Next(
        base.chain().extend(link, SignatureVerifiers.ready()).current(), opening, state);
  }

  /** Changes the epoch on machines 0 and 1, and returns the new key. */
  private PublicKey change(int shards) throws Exception {
    Node primary = nodes.getFirst();
    Membership membership = primary.sync().epochs().membership();
    Committee base = membership.committee();
    PublicKey key =
        Objects.requireNonNull(
            nodes
                .get(1)
                .approve(ChangePlan.unchanged(base, base.epoch(), plan.coordinator()), shards)
                .approval()
                .nextKey());
    settle();
    Next next = seal(base, primary.keys.load(membership.key()), key);
    Offer chosen = Objects.requireNonNull(primary.sync().offers().chosenBy(next.committee));
    primary
        .sync()
        .epochs()
        .install(
            next.committee, chosen.shards(), next.opening, next.state, new EpochEnd(List.of(7L)));
    settle();
    assertTrue(primary.hasMoved && nodes.get(1).hasMoved);
    open(0, 1);
    return key;
  }

  @Test
  void approvalIsPublishedOnlyOnceAMajorityHasTheKey() throws Exception {
    open(0);
    ClusterApproval.Result first = nodes.get(0).approve(plan, null);
    settle();
    assertNull(ApprovalFiles.find(replicated, plan));
    assertEquals(
        new ClusterApproval.Result(first.approval(), 1, false), nodes.get(0).approve(plan, null));

    open(1);
    settle();
    assertEquals(first.approval(), ApprovalFiles.find(replicated, plan));

    open(2);
    settle();
    assertEquals(
        new ClusterApproval.Result(first.approval(), 1, true), nodes.get(2).approve(plan, null));
    assertTrue(nodes.get(2).keys.preload(Objects.requireNonNull(first.approval().nextKey())));
  }

  @Test
  void machineThatCannotReadTheKeyHoldsBackTheApproval() throws Exception {
    PublicKey key = Objects.requireNonNull(nodes.get(0).approve(plan, null).approval().nextKey());
    String damaged =
        KeyDocument.write(TestCommittee.key(7))
            .replace(TestCommittee.key(7).publicKey().toHex(), key.toHex());
    nodes.get(2).keys.addNext(genesis.epoch(), key, damaged);
    open(0, 1, 2);

    settle();

    assertNull(ApprovalFiles.find(replicated, plan));
  }

  @Test
  void shardCountThatLeavesNoRoomForAccountsIsRefused() throws Exception {
    Node node = nodes.get(0);
    List<Path> keyFiles = node.keyFiles();

    OperatorException refused = assertThrows(OperatorException.class, () -> node.approve(plan, 9));

    assertTrue(String.valueOf(refused.getMessage()).contains("at least 1152"));
    assertEquals(keyFiles, node.keyFiles());
    assertEquals(8, node.approve(plan, 8).shards());
  }

  @Test
  void concurrentApprovalsEndWithOneKeyAndOneShardCount() throws Exception {
    ClusterApproval.Result two = nodes.get(1).approve(plan, 2);
    ClusterApproval.Result four = nodes.get(2).approve(plan, 4);
    open(0, 1, 2);
    settle();

    ClusterApproval.Result winner =
        two.approval().equals(ApprovalFiles.find(replicated, plan)) ? two : four;
    for (Node node : nodes) {
      assertEquals(
          new ClusterApproval.Result(winner.approval(), winner.shards(), true),
          node.approve(plan, null));
      List<Path> keyFiles = node.keyFiles();
      OperatorException refused =
          assertThrows(OperatorException.class, () -> node.approve(plan, 6 - winner.shards()));
      assertTrue(
          String.valueOf(refused.getMessage()).contains("shard count of " + winner.shards()));
      assertEquals(keyFiles, node.keyFiles());
    }
  }

  @Test
  void machineThatSleptThroughTwoChangesFetchesTheNewest() throws Exception {
    open(0, 1);
    var _ = change(2);
    PublicKey key = change(5);
    Node sleeper = nodes.get(2);
    open(2);

    settle();

    assertTrue(sleeper.hasMoved);
    Membership moved = sleeper.open();
    assertEquals(genesis.epoch() + 2, moved.committee().epoch());
    assertEquals(5, sleeper.shards());
    assertEquals(key, sleeper.keys.configuredKey());
    assertEquals(List.of(sleeper.config.key()), sleeper.keyFiles());
    assertEquals(
        new EpochEnd(List.of(7L)), EpochEnd.read(FileDisk.forInspection(sleeper.config.data())));
  }

  @Test
  void replacementFetchesGenesisOrALaterEpochDespiteAnOutdatedKey() throws Exception {
    Node replacement = nodes.get(2);
    Files.delete(ClusterLayout.shardsFile(replacement.config.data()));
    open(0, 1);
    assertTrue(IdleAssembly.isNeeded(replacement.config, replacement.open()));
    settle();
    assertFalse(IdleAssembly.isNeeded(replacement.config, replacement.open()));
    assertEquals(1, replacement.shards());

    running.remove(2);
    var _ = change(2);
    Files.writeString(replacement.config.key(), Files.readString(nodes.get(0).config.key()));
    PublicKey key = change(3);
    Files.writeString(
        replacement.config.committee(), Files.readString(nodes.get(0).config.committee()));
    assertEquals(Membership.Role.RETIRED, replacement.open().role());
    settle();

    assertEquals(key, replacement.open().key());
    assertEquals(3, replacement.shards());
  }

  @Test
  void machineWithAnOutdatedKeyFileKeepsItUntilItHasFetchedTheCurrentOne() throws Exception {
    Node restored = nodes.get(1);
    String outdated = Files.readString(restored.config.key());
    open(0, 1);
    PublicKey key = change(2);

    Files.writeString(restored.config.key(), outdated);
    assertTrue(IdleAssembly.isNeeded(restored.config, restored.open()));
    assertEquals(outdated, Files.readString(restored.config.key()));

    settle();
    assertEquals(key, restored.open().key());
    assertEquals(key, restored.keys.configuredKey());
  }

  @Test
  void damagedStateIsNotStored() throws Exception {
    open(0, 1);
    var _ = change(2);
    running.remove(1);
    EpochDirectories source = nodes.get(0).sync().epochs().directories();
    Ledger empty =
        Ledger.open(
            new HeapAccountStore(9), genesis, List.of(), AccountKeys::isAcceptable, () -> 7);
    Files.write(source.state(genesis.epoch() + 1), EpochState.export(empty).bytes());
    Node sleeper = nodes.get(2);
    open(2);

    settle();

    assertFalse(sleeper.hasMoved);
    assertEquals(genesis.epoch(), sleeper.open().committee().epoch());
    assertEquals(List.of(sleeper.config.key()), sleeper.keyFiles());
  }

  @Test
  void retirementReachesAMachineThatWasAwayAndKeepsTheOpening() throws Exception {
    open(0);
    Node primary = nodes.getFirst();
    Next next = seal(genesis, members.memberKey(0), TestCommittee.key(7).publicKey());
    ChangeStorage shardFiles =
        ChangeStorage.of(
            FileDisk.open(Files.createDirectories(ClusterLayout.files(primary.config.data(), 0))));
    OpeningBlobs.save(shardFiles, next.committee, next.opening, next.state);
    primary.sync().epochs().retire(next.committee, null);
    open(0, 2);

    settle();

    assertEquals(Membership.Role.RETIRED, nodes.get(2).open().role());
    assertEquals(List.of(), nodes.get(2).keyFiles());
    assertEquals(shardFiles.list(), primary.sync().epochs().changeFiles().list());
  }
}
