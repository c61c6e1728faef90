package io.meshpay.cluster.change;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.ClusterSection;
import io.meshpay.authority.config.JournalConfig;
import io.meshpay.authority.config.KeyRing;
import io.meshpay.authority.epoch.EpochStore;
import io.meshpay.authority.epoch.Membership;
import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.cluster.config.ClusterLayout;
import io.meshpay.cluster.config.Machine;
import io.meshpay.cluster.config.MachineConfig;
import io.meshpay.cluster.config.Shape;
import io.meshpay.cluster.net.AddressedCalls;
import io.meshpay.cluster.net.MachineAddress;
import io.meshpay.cluster.net.MachineCalls;
import io.meshpay.cluster.net.MachineCalls.Service;
import io.meshpay.cluster.setup.Addition;
import io.meshpay.cluster.setup.MachineDirectory;
import io.meshpay.core.change.member.ChangeStorage;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.node.file.FormatLevelFile;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.tls.PinnedTls;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.CommitteeLink;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.crypto.KeyDocument;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.testing.TestCommittee;
import io.vertx.core.Handler;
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
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The only member of a committee, whose machines run their {@link EpochSync} by hand, on real
 * files.
 */
final class TestCluster {
  final TestCommittee members = TestCommittee.of(1);
  final Committee genesis = members.committee();
  final List<Node> nodes = new ArrayList<>();

  /** The handlers of the running machines, by id. */
  final Map<Integer, MachineCalls.Handler> running = new HashMap<>();

  /** The leader of shard 0. */
  @Nullable Node primary;

  private final Map<Long, ChangeStorage> replicated = new HashMap<>();
  private final Path root;

  TestCluster(Path root) throws Exception {
    this.root = root;
    ClusterFile file = file(List.of("a", "b", "c"));
    PinnedTls tls = PinnedTls.create();
    for (Machine machine : file.machines()) {
      Path home = Files.createDirectories(root.resolve(machine.name()));
      AuthorityConfig config =
          new AuthorityConfig(
              "authority-1",
              home.resolve("committee.json"),
              home.resolve("genesis.json"),
              home.resolve("authority.key"),
              home.resolve("data"),
              new AuthorityConfig.Mesh("127.0.0.1", null, 7400, "auto", 1400, 100, 120, 50, false),
              new AuthorityConfig.Http("127.0.0.1", 7401),
              new JournalConfig("commit", false, 1 << 20, 3_600, 1 << 22),
              new AuthorityConfig.Limits(
                  2200, 64, 300_000, 256, 1, 10_000, true, /* accountQuotas= */ false, 10, true),
              AuthorityConfig.Verifier.DEFAULT,
              new ClusterSection(
                  home.resolve("cluster.toml"), machine.name(), home.resolve("cluster.tls"), null));
      Files.writeString(home.resolve("cluster.toml"), file.toToml());
      tls.write(home.resolve("cluster.tls"));
      Files.writeString(config.committee(), CommitteeJson.write(genesis));
      Files.writeString(config.key(), KeyDocument.write(members.memberKey(0)));
      Files.setPosixFilePermissions(config.key(), PosixFilePermissions.fromString("rw-------"));
      ClusterLayout.writeShards(config.data(), 1);
      nodes.add(new Node(config));
    }
    primary = nodes.getFirst();
  }

  static ClusterFile file(List<String> names) {
    List<Machine> machines = new ArrayList<>();
    for (String name : names) {
      machines.add(
          new Machine(
              machines.size(),
              name,
              new Endpoint(name, 7400),
              new Endpoint(name, 7402),
              new Endpoint(name, 7403)));
    }
    return new ClusterFile(new UUID(0, 1), "authority-1", 3, 700, machines);
  }

  void finalizeUpgrade() throws Exception {
    for (Node node : nodes) {
      new FormatLevelFile(node.config.data()).raise(FormatLevel.LATEST);
    }
  }

  /** Returns the files of shard 0 in an epoch. */
  ChangeStorage replicated(long epoch) {
    return replicated.computeIfAbsent(epoch, _ -> TestFiles.emptyDisk());
  }

  static ChangePlan plan(Committee base, long serial) {
    return ChangePlan.unchanged(base, serial, TestCommittee.key(9).publicKey());
  }

  /** Prepares a machine, which does not run yet. */
  Node add(Node source, String host) throws Exception {
    Path directory = Files.createTempDirectory(root, "added");
    Machine machine =
        Addition.prepare(
                MachineConfig.read(source.config),
                List.of(new Addition.Host(new Endpoint(host, 7400), host)),
                directory,
                EpochStore.read(source.config).newest().epoch())
            .getFirst();
    nodes.add(
        new Node(
            AuthorityConfig.read(
                new MachineDirectory(directory.resolve(machine.name())).config())));
    return nodes.getLast();
  }

  /** Runs rounds on all running machines, without moving any to another epoch. */
  void settle() {
    for (int round = 0; round < 4; round++) {
      nodes.stream().filter(Node::isRunning).forEach(node -> node.sync().round());
    }
  }

  record Next(Committee committee, Opening opening, EpochState state) {}

  /** Seals a committee of one with this key. */
  static Next seal(Committee base, Signer current, PublicKey key) throws Exception {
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

  final class Node implements AddressedCalls, EpochSync.Host {
    final AuthorityConfig config;
    final Machine self;
    KeyRing keys;
    boolean hasMoved;
    private @Nullable EpochSync sync;

    Node(AuthorityConfig config) throws OperatorException {
      this.config = config;
      self = MachineConfig.read(config).self();
      keys = new KeyRing(config.key(), null);
    }

    /** Opens the epoch that the files describe, as a start or a move does. */
    Membership open() throws Exception {
      keys = new KeyRing(config.key(), null);
      Membership membership = Membership.read(config, keys);
      MachineConfig machine = MachineConfig.read(config);
      if (MachineEpochs.stored(config, membership) != null) {
        EpochStore.finish(config, membership, keys);
        machine.updateClusterFile();
      }
      hasMoved = false;
      sync = new EpochSync(new MachineEpochs(machine, membership, keys, null), this);
      sync.connect(this, Runnable::run);
      return membership;
    }

    void stop() {
      running.remove(self.id());
    }

    boolean isRunning() {
      return running.containsKey(self.id());
    }

    EpochSync sync() {
      return Objects.requireNonNull(sync);
    }

    ClusterApproval.Result approve(ChangePlan plan, @Nullable Integer shards) throws Exception {
      return approve(new ShapeChange(List.of(), List.of(), shards, null), plan);
    }

    ClusterApproval.Result approve(ShapeChange change, ChangePlan plan) throws Exception {
      Shape wanted = change.isEmpty() ? null : change.resolve(MachineConfig.read(config), plan);
      return ClusterApproval.approve(config, plan, null, wanted, Duration.ZERO);
    }

    int shards() throws Exception {
      return ClusterLayout.readShards(Membership.read(config, keys).inEpoch(config).data());
    }

    List<Path> keyFiles() throws IOException {
      try (Stream<Path> files = Files.list(config.key().resolveSibling(""))) {
        return files.filter(file -> file.toString().contains("authority.key")).toList();
      }
    }

    @Override
    public void serve(Service service, Handler handler) {
      running.put(self.id(), handler);
    }

    @Override
    public CompletableFuture<byte[]> call(
        int machine, Service service, byte[] request, long timeoutMillis) {
      throw new AssertionError("an index means nothing in another epoch");
    }

    @Override
    public CompletableFuture<byte[]> call(
        MachineAddress machine, Service service, byte[] request, long timeoutMillis) {
      Handler handler = running.get(machine.id());
      return handler == null
          ? CompletableFuture.failedFuture(new IOException("unreachable"))
          : handler.handle(request);
    }

    @Override
    public @Nullable ChangeStorage primaryFiles() {
      MachineEpochs.Stored opened = sync().epochs().opened();
      return equals(primary) && opened != null ? replicated(opened.committee().epoch()) : null;
    }

    @Override
    public void onEpochStored() {
      hasMoved = true;
    }

    @Override
    public String toString() {
      return self.name() + "#" + self.id();
    }
  }
}
