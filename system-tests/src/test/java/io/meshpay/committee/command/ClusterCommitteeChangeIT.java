package io.meshpay.committee.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.Authority;
import io.meshpay.authority.change.coordinator.ChangeCoordinator;
import io.meshpay.authority.change.coordinator.ChangeListener;
import io.meshpay.authority.change.coordinator.ChangeStep;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.KeyRing;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.epoch.Membership;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.cli.CommandRun;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.cluster.change.ClusterEpochs;
import io.meshpay.cluster.config.ClusterLayout;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.committee.local.LocalAuthority;
import io.meshpay.committee.local.LocalCluster;
import io.meshpay.committee.setup.ChangeDirectory;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.core.change.member.EpochEnd;
import io.meshpay.core.change.net.ChangeNetwork;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.node.http.StatusClient;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.crypto.KeyDocument;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.HistoryRequest;
import io.meshpay.protocol.message.HistoryResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.system.cluster.ClusterMemberFixture;
import io.meshpay.system.cluster.CommitteeFixture;
import io.meshpay.testing.Await;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Changes a real committee whose first member is a cluster. */
@EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
final class ClusterCommitteeChangeIT {
  private static final int ACCOUNTS = 4;

  @TempDir private Path folder;
  private final Map<LocalAuthority, Authority> running = new LinkedHashMap<>();
  private CommitteeFixture base;
  private Path committee;
  private int changes;
  private int rounds;

  @BeforeEach
  void createCommittee() throws IOException {
    int attempt = 0;
    do {
      base = CommitteeFixture.create(folder.resolve("c" + attempt++), ACCOUNTS, 1);
    } while (!hasAccountsInBothShards());
    committee = Files.copy(base.files().committee(), folder.resolve("committee.json"));
  }

  /**
   * One in eight sets of random keys falls into a single shard. No payment would then need a
   * credit, and that shard's Merkle tree could equal an unsharded member's, so that a proof would
   * be valid without the shards' heads.
   */
  private boolean hasAccountsInBothShards() {
    ShardMap shards = ShardMap.of(base.committee(), 2);
    Set<Integer> used = new HashSet<>();
    for (int account = 1; account <= ACCOUNTS; account++) {
      used.add(shards.shardOf(Address.parse(address(account))));
    }
    return used.size() == 2;
  }

  @AfterEach
  void stopAuthorities() {
    assertEquals(0, running.values().stream().filter(each -> !each.stop()).count(), "unclean ends");
  }

  /**
   * Takes a member through four changes: as a single machine, from one shard to two while its
   * primary is killed, to three shards, and out of the committee. Once authority-4 is down, no
   * payment and no change succeeds without the cluster.
   */
  @Test
  void clusterKeepsBalancesAndHistoryThroughFailoverAndResharding() throws Exception {
    List<LocalAuthority> singles = base.members().subList(1, 3);
    start(base.members());
    payAround();
    apply(approve(base.members()), (_, _) -> {});
    awaitEqualLedgers(base.members(), 2);
    payAround();
    awaitEqualLedgers(base.members(), 2);

    stop(base.members().getFirst());
    stop(base.members().getLast());
    ClusterMemberFixture cluster = ClusterMemberFixture.convert(base, new ClusterShape(3, 1, 3));
    Files.writeString(committee, CommitteeJson.write(cluster.committee()));
    List<LocalAuthority> machines = cluster.machines();
    List<LocalAuthority> survivors = machines.subList(1, 3);
    start(survivors);
    try (LocalCluster child = ClusterMemberFixture.start(machines.subList(0, 1), folder)) {
      assertEquals(0, cluster.run(1, "status", "--wait", "30").exitCode());
      CommandRun handover = cluster.run(1, "handover", "--balance");
      assertEquals(0, handover.exitCode(), handover.err());
      payAround();
      ChangeDirectory change = approve(singles, "--remove=authority-4");
      assertTrue(approve(change, machines.get(2), "--shards=2").path("published").asBoolean());
      apply(
          change,
          (step, _) -> {
            if (step == ChangeStep.SEALING) {
              ProcessHandle primary = child.authorities().getFirst().handle();
              var _ = primary.destroyForcibly();
              var _ = primary.onExit().join();
            }
          });
      assertFalse(child.areAllAlive());
    }
    awaitEqualLedgers(concat(survivors, singles), 3);
    payAround();
    start(machines.subList(0, 1));
    awaitEqualLedgers(concat(machines, singles), 3);
    assertShardsAndOneKey(cluster, 2);

    ChangeDirectory resharding = approve(singles);
    var _ = approve(resharding, machines.getFirst(), "--shards=3");
    apply(resharding, (_, _) -> {});
    awaitEqualLedgers(concat(machines, singles), 4);
    payAround();
    awaitEqualLedgers(concat(machines, singles), 4);
    assertShardsAndOneKey(cluster, 3);
    for (int account = 1; account <= ACCOUNTS; account++) {
      assertBalance(account);
      for (int machine = 0; machine < machines.size(); machine++) {
        assertEquals(
            2 * rounds, historySize(cluster.committee().machines(0).get(machine), account));
      }
    }

    stop(machines.getLast());
    ChangeDirectory removal = approve(singles, "--remove=authority-1");
    var _ = approve(removal, machines.getFirst());
    apply(removal, (_, _) -> {});
    start(List.of(machines.getLast()));
    for (LocalAuthority machine : machines) {
      await(machine, AuthorityState.RETIRED, 5);
      assertFalse(Files.exists(AuthorityConfig.read(machine.config()).key()));
    }

    machines.forEach(this::stop);
    ClusterAudit audit = new ClusterAudit(machines, committee, folder);
    assertEquals(
        List.of("1 equal", "1 equal", "2 equal", "3 unknown"),
        audit.endings(base.files().genesis()));
    audit.assertProvable(3);
  }

  @Test
  void clusterFollowsAMissedChangeAndIsReconciledAfterARestart() throws Exception {
    ClusterMemberFixture cluster = ClusterMemberFixture.convert(base, new ClusterShape(3, 2, 3));
    Files.writeString(committee, CommitteeJson.write(cluster.committee()));
    List<LocalAuthority> machines = cluster.machines();
    start(cluster.all());
    awaitEqualLedgers(cluster.all(), 1);
    payAround();
    awaitEqualLedgers(cluster.all(), 1);
    ChangeDirectory missed = approve(cluster.others());
    var _ = approve(missed, machines.get(1), "--shards=3");
    apply(
        missed,
        (step, _) -> {
          if (step == ChangeStep.STOPPING) {
            machines.stream().filter(running::containsKey).forEach(this::stop);
          }
        });
    start(machines);
    awaitEqualLedgers(cluster.all(), 2);
    assertShardsAndOneKey(cluster, 3);
    assertOnlyWholeReplicasAreServed(AuthorityConfig.read(machines.getFirst().config()));

    stop(machines.getLast());
    Files.move(AuthorityConfig.read(machines.getLast().config()).data(), folder.resolve("lost"));
    CommandRun replace = cluster.run(2, "replace");
    assertEquals(0, replace.exitCode(), replace.err());
    start(List.of(machines.getLast()));
    CommandRun status = cluster.run(0, "status", "--wait", "60");
    assertEquals(0, status.exitCode(), status.out());

    stop(cluster.others().getLast());
    List<LocalAuthority> singles = cluster.others().subList(0, 2);
    ChangeDirectory change = approve(singles, "--remove=authority-4");
    var _ = approve(change, machines.getLast());
    Committee current = CommitteeJson.parse(Files.readString(committee));
    TransferCertificate unseen = certifyAcrossShards(current, 1);
    var _ = certifyAcrossShards(current, 2); // Never confirmed, so it must be carried.
    stopOnlyTheCluster(change, machines);
    for (AuthorityMember single : current.members().subList(1, 3)) {
      assertInstanceOf(
          ConfirmationResponse.class, ask(single.endpoint(), new ConfirmationRequest(1, unseen)));
    }
    machines.forEach(this::stop);
    start(machines);
    machines.forEach(machine -> await(machine, AuthorityState.CHANGING, 2));
    for (int shard = 0; shard < 3; shard++) {
      TransferRequest order =
          new TransferRequest(
              1,
              2,
              order(
                  current, keyIn(current, shard), keyIn(current, (shard + 1) % 3).publicKey(), 0));
      assertEquals(
          ErrorCode.NOT_VOTING,
          assertInstanceOf(ErrorMessage.class, ask(current.members().getFirst().endpoint(), order))
              .code());
    }

    apply(change, (_, _) -> {});

    awaitEqualLedgers(concat(machines, singles), 3);
    assertShardsAndOneKey(cluster, 3);
    AuthorityConfig config = AuthorityConfig.read(machines.getLast().config());
    Opening opening =
        Opening.parse(
            Files.readAllBytes(
                new EpochDirectories(DataDirectory.DISK, config.data(), 1).opening(3)));
    assertEquals(
        List.of(Address.parse(address(2))), opening.carried().stream().map(Order::payer).toList());
    assertEquals(
        "10002.99", wallet(1, "balance").path("balances").path(0).path("amount").asString());
  }

  private static void assertOnlyWholeReplicasAreServed(AuthorityConfig config) throws Exception {
    EpochEnd end = Objects.requireNonNull(EpochEnd.read(FileDisk.forInspection(config.data())));
    new EpochEnd(List.of(end.positions().getFirst(), end.positions().getLast() + 1))
        .save(FileDisk.existing(config.data()));
    try (KeyRing keys = new KeyRing(config.key(), null)) {
      ClusterEpochs epochs = new ClusterEpochs(Membership.read(config, keys), config, 0, 3);
      Objects.requireNonNull(epochs.open(0, 0)).close();
      assertNull(epochs.open(0, 1));
    }
  }

  private static SigningKey keyIn(Committee current, int shard) {
    return Stream.generate(SigningKey::generate)
        .filter(key -> ShardMap.of(current, 3).shardOf(key.publicKey()) == shard)
        .findFirst()
        .orElseThrow();
  }

  private static TransferOrder order(
      Committee current, SigningKey payer, PublicKey payee, long sequenceNumber) {
    return TransferOrder.sign(
        payer, current.signingContext(), UUID.randomUUID(), payee, 1, 1, sequenceNumber, 0);
  }

  /** Collects the votes of the first three members for a cent to a new account in another shard. */
  private TransferCertificate certifyAcrossShards(Committee current, int account) throws Exception {
    SigningKey payer;
    try (Wallet wallet =
        Wallet.open(new DiskWalletStorage(base.files().wallet(account, ACCOUNTS)))) {
      payer = wallet.unlock(null);
    }
    PublicKey payee =
        keyIn(current, (ShardMap.of(current, 3).shardOf(payer.publicKey()) + 1) % 3).publicKey();
    TransferRequest request =
        new TransferRequest(1, current.epoch(), order(current, payer, payee, rounds));
    List<SignedLeaf> votes = new ArrayList<>();
    for (AuthorityMember member : current.members().subList(0, 3)) {
      votes.add(assertInstanceOf(TransferResponse.class, ask(member.endpoint(), request)).vote());
    }
    return new TransferCertificate(current.epoch(), request.order(), votes);
  }

  /** Runs a coordinator whose commands reach only the cluster, until that has stopped. */
  private void stopOnlyTheCluster(ChangeDirectory change, List<LocalAuthority> machines)
      throws Exception {
    AtomicBoolean isStopping = new AtomicBoolean();
    assertThrows(
        InterruptedException.class,
        () ->
            apply(
                change,
                (step, _) -> isStopping.set(step != ChangeStep.CHECKING),
                network ->
                    new ChangeNetwork() {
                      @Override
                      public void send(AuthorityMember to, Message.Request request) {
                        if (!isStopping.get() || to.name().equals("authority-1")) {
                          network.send(to, request);
                        }
                      }

                      @Override
                      public long nowMicros() {
                        return network.nowMicros();
                      }

                      @Override
                      public @Nullable Reply receive(long deadlineMicros)
                          throws InterruptedException {
                        if (machines.stream()
                            .map(running::get)
                            .allMatch(each -> each.state() == AuthorityState.CHANGING)) {
                          throw new InterruptedException();
                        }
                        return network.receive(deadlineMicros);
                      }
                    }));
  }

  /** Account n pays n units to the next one. */
  private void payAround() {
    for (int payer = 1; payer <= ACCOUNTS; payer++) {
      var _ = wallet(payer, "pay", "--to=" + address(payer % ACCOUNTS + 1), "--amount=" + payer);
    }
    rounds++;
  }

  private void assertBalance(int account) {
    int change = (account == 1 ? ACCOUNTS : account - 1) - account;
    assertEquals(
        (10_000 + rounds * change) + ".00",
        wallet(account, "balance").path("balances").path(0).path("amount").asString());
  }

  /** Pages through an account's history of all epochs on one machine. */
  private int historySize(Endpoint machine, int account) throws Exception {
    PublicKey key = Address.parse(address(account));
    int payments = 0;
    long before = 0;
    do {
      HistoryRequest request = new HistoryRequest(1, key, HistoryRoles.BOTH, before, 100);
      Message answer = ask(machine, request);
      HistoryResponse page = assertInstanceOf(HistoryResponse.class, answer, answer::toString);
      payments += page.payments().size();
      before = page.nextBeforePosition();
    } while (before != 0);
    return payments;
  }

  /** Repeats a request while a shard has no leader, or builds a history index. */
  private static Message ask(Endpoint machine, Message.Request request) throws Exception {
    List<Message> answers = new ArrayList<>();
    Await.until(
        () -> {
          answers.add(askOnce(machine, request));
          return !(answers.getLast() instanceof ErrorMessage error
              && error.code() == ErrorCode.OVERLOADED);
        });
    return answers.getLast();
  }

  private static Message askOnce(Endpoint machine, Message.Request request) throws Exception {
    try (Socket socket = new Socket(machine.host(), machine.port())) {
      socket.setSoTimeout(20_000);
      socket
          .getOutputStream()
          .write(new FieldWriter().bytes(MessageCodec.encode(request)).toBytes());
      DataInputStream in = new DataInputStream(socket.getInputStream());
      byte[] answer = in.readNBytes(Integer.reverseBytes(in.readInt()));
      return MessageCodec.decode(Buffers.of(answer), 0, answer.length);
    }
  }

  private void assertShardsAndOneKey(ClusterMemberFixture cluster, int shards) throws Exception {
    Committee current = CommitteeJson.parse(Files.readString(committee));
    for (LocalAuthority machine : cluster.machines()) {
      AuthorityConfig config = AuthorityConfig.read(machine.config());
      assertEquals(
          current.members().getFirst().key(),
          KeyDocument.publicKey(Files.readString(config.key())));
      assertEquals(
          shards,
          ClusterLayout.readShards(
              new EpochDirectories(DataDirectory.DISK, config.data(), current.genesisEpoch())
                  .folder(current.epoch())));
      try (Stream<Path> files = Files.list(config.key().resolveSibling("."))) {
        assertTrue(files.noneMatch(file -> file.toString().contains(".next-")));
      }
    }
  }

  private void await(LocalAuthority member, AuthorityState state, long epoch) {
    Authority authority = Objects.requireNonNull(running.get(member));
    Await.until(
        () -> authority.epoch() == epoch && authority.state() == state,
        () ->
            "%s is %s in epoch %d".formatted(member.name(), authority.state(), authority.epoch()));
  }

  private void awaitEqualLedgers(List<LocalAuthority> members, long epoch) throws Exception {
    members.forEach(member -> await(member, AuthorityState.VOTING, epoch));
    Set<String> digests = new HashSet<>();
    Await.until(
        () -> {
          digests.clear();
          for (LocalAuthority member : members) {
            try (StatusClient http = new StatusClient(member.httpHost(), member.httpPort())) {
              digests.add(http.status().path("stateDigest").asString(""));
            }
          }
          return digests.size() == 1 && !digests.contains("");
        },
        digests::toString);
  }

  private ChangeDirectory approve(List<LocalAuthority> members, String... planOptions) {
    ChangeDirectory change = new ChangeDirectory(folder.resolve("change-" + ++changes));
    var _ =
        run(
            List.of(
                "committee",
                "change",
                "plan",
                "--committee=" + committee,
                "--dir=" + change.root()),
            planOptions);
    for (LocalAuthority member : members) {
      var _ = approve(change, member);
    }
    return change;
  }

  private static JsonNode approve(
      ChangeDirectory change, LocalAuthority member, String... options) {
    return run(
        List.of(
            "committee",
            "change",
            "approve",
            "--plan=" + change.plan(),
            "--config=" + member.config(),
            "--yes"),
        options);
  }

  private void apply(ChangeDirectory change, ChangeListener listener) throws Exception {
    apply(change, listener, network -> network);
  }

  private void apply(
      ChangeDirectory change,
      ChangeListener listener,
      Function<ChangeNetwork, ChangeNetwork> faults)
      throws Exception {
    Committee known = CommitteeJson.parse(Files.readString(committee));
    ChangePlan plan = ChangeSubcommand.readPlan(change.plan());
    SigningKey key =
        KeyDocument.read(Files.readString(change.root().resolve("coordinator.key")), null);
    try (CoordinatorNetwork network = CoordinatorNetwork.open(known, committee, null)) {
      // A running authority notices an approval with a short delay.
      Await.until(
          () ->
              ChangeCoordinator.status(known, plan, network, SignatureVerifiers.best())
                  .members()
                  .stream()
                  .allMatch(each -> each.hasApproved() || !plan.continues(each.member().name())));
      Committee next =
          new ChangeCoordinator(
                  known,
                  plan,
                  faults.apply(network),
                  SignatureVerifiers.best(),
                  new SecureRandom(),
                  listener)
              .apply(key, Duration.ofSeconds(60))
              .next();
      Files.writeString(committee, CommitteeJson.write(next));
    }
  }

  private void start(List<LocalAuthority> members) throws Exception {
    for (LocalAuthority member : members) {
      running.put(
          member,
          Authority.start(
              AuthorityConfig.read(member.config()),
              null,
              false,
              () -> TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis())));
    }
  }

  private void stop(LocalAuthority member) {
    assertTrue(Objects.requireNonNull(running.remove(member)).stop());
  }

  private String address(int account) {
    return CommandRun.of("wallet", "address", "--wallet=" + base.files().wallet(account, ACCOUNTS))
        .out()
        .strip();
  }

  private JsonNode wallet(int account, String command, String... options) {
    return run(
        List.of(
            "wallet",
            command,
            "--wallet=" + base.files().wallet(account, ACCOUNTS),
            "--committee=" + committee),
        options);
  }

  private static JsonNode run(List<String> command, String... options) {
    List<String> words = concat(concat(command, List.of(options)), List.of("--json"));
    CommandRun run = CommandRun.of(words.toArray(String[]::new));
    assertEquals(0, run.exitCode(), words + ": " + run.err() + run.out());
    return JsonMapper.shared().readTree(run.out());
  }

  private static <T> List<T> concat(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
