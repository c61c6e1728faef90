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
import io.meshpay.cluster.change.ClusterEpochs;
import io.meshpay.cluster.config.ClusterLayout;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.committee.setup.ChangeDirectory;
import io.meshpay.core.change.member.EpochEnd;
import io.meshpay.core.change.net.ChangeNetwork;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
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
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Changes a real committee whose first member is a cluster. */
@EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
final class ClusterCommitteeChangeIT {
  private static final int ACCOUNTS = 4;

  @TempDir private Path folder;
  @AutoClose private TestSite site;
  private Path committee;
  private int changes;
  private int rounds;

  @BeforeEach
  void createCommittee() throws Exception {
    int attempt = 0;
    do {
      site =
          TestSite.committee(folder.resolve("c" + attempt++))
              .wallets(ACCOUNTS)
              .gateways(1)
              .create();
    } while (!hasAccountsInBothShards());
    committee = site.copyCommitteeTo(folder);
  }

  /**
   * One in eight sets of random keys falls into a single shard. No payment would then need a
   * credit, and that shard's Merkle tree could equal an unsharded member's, so that a proof would
   * be valid without the shards' heads.
   */
  private boolean hasAccountsInBothShards() throws IOException {
    ShardMap shards = ShardMap.of(site.committee(), 2);
    Set<Integer> used = new HashSet<>();
    for (int account = 1; account <= ACCOUNTS; account++) {
      used.add(shards.shardOf(Address.parse(site.address(account))));
    }
    return used.size() == 2;
  }

  /**
   * Takes a member through four changes: as a single machine, from one shard to two while its
   * primary is killed, to three shards, and out of the committee. Once authority-4 is down, no
   * payment and no change succeeds without the cluster.
   */
  @Test
  void clusterKeepsBalancesAndHistoryThroughFailoverAndResharding() throws Exception {
    List<Server> singles = site.machines(2, 3);
    site.start(site.authorities());
    payAround();
    apply(approve(site.authorities()), (_, _) -> {});
    awaitEqualLedgers(2);
    payAround();
    awaitEqualLedgers(2);

    site.stop(site.machines(1, 4));
    List<Server> machines = site.convertToCluster(1, new ClusterShape(3, 1, 3));
    Files.writeString(committee, CommitteeJson.write(site.committee()));

    Server primary = site.machine(1).asProcess();
    site.start(machines);
    site.machine(2).expect(0, "cluster status", "--wait=30");
    site.machine(2).expect(0, "cluster handover", "--balance");
    payAround();
    ChangeDirectory change = approve(singles, "--remove=authority-4");
    assertTrue(machines.get(2).approve(change.root(), "--shards=2").path("published").asBoolean());
    apply(
        change,
        (step, _) -> {
          if (step == ChangeStep.SEALING) {
            primary.kill();
          }
        });
    assertFalse(primary.isAlive());
    awaitEqualLedgers(3);
    payAround();
    primary.embed().launch();
    awaitEqualLedgers(3);
    assertShardsAndOneKey(2);

    ChangeDirectory resharding = approve(singles);
    machines.getFirst().approve(resharding.root(), "--shards=3");
    apply(resharding, (_, _) -> {});
    awaitEqualLedgers(4);
    payAround();
    awaitEqualLedgers(4);
    assertShardsAndOneKey(3);
    for (int account = 1; account <= ACCOUNTS; account++) {
      assertBalance(account);
      for (Server machine : machines) {
        assertEquals(2 * rounds, historySize(machine, account));
      }
    }

    machines.getLast().stop();
    ChangeDirectory removal = approve(singles, "--remove=authority-1");
    machines.getFirst().approve(removal.root());
    apply(removal, (_, _) -> {});
    machines.getLast().launch();
    for (Server machine : machines) {
      await(machine, AuthorityState.RETIRED, 5);
      assertFalse(Files.exists(machine.settings().key()));
    }

    site.stop(machines);
    ClusterAudit audit = new ClusterAudit(machines, committee, folder);
    assertEquals(
        List.of("1 equal", "1 equal", "2 equal", "3 unknown"),
        audit.endings(site.files().genesis()));
    audit.assertProvable(3);
  }

  @Test
  void clusterFollowsAMissedChangeAndIsReconciledAfterARestart() throws Exception {
    List<Server> machines = site.convertToCluster(1, new ClusterShape(3, 2, 3));
    Files.writeString(committee, CommitteeJson.write(site.committee()));

    site.start(site.authorities());
    awaitEqualLedgers(1);
    payAround();
    awaitEqualLedgers(1);
    ChangeDirectory missed = approve(site.machines(2, 3, 4));
    machines.get(1).approve(missed.root(), "--shards=3");
    apply(
        missed,
        (step, _) -> {
          if (step == ChangeStep.STOPPING) {
            site.stop(machines);
          }
        });
    site.launchMachines(1, 2, 3);
    awaitEqualLedgers(2);
    assertShardsAndOneKey(3);
    assertOnlyWholeReplicasAreServed(machines.getFirst().settings());

    machines.getLast().stop();
    Files.move(machines.getLast().settings().data(), folder.resolve("lost"));
    site.machine(3).replaceMachine();
    machines.getLast().launch();
    site.machine(1).expect(0, "cluster status", "--wait=60");

    site.authority(4).stop();
    List<Server> singles = site.machines(2, 3);
    ChangeDirectory change = approve(singles, "--remove=authority-4");
    machines.getLast().approve(change.root());
    Committee current = CommitteeJson.parse(Files.readString(committee));
    TransferCertificate unseen = certifyAcrossShards(current, 1);
    var _ = certifyAcrossShards(current, 2); // Never confirmed, so it must be carried.
    stopOnlyTheCluster(change, machines);
    for (Server single : singles) {
      assertInstanceOf(ConfirmationResponse.class, ask(single, new ConfirmationRequest(1, unseen)));
    }
    site.stop(machines);
    site.launchMachines(1, 2, 3);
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
          assertInstanceOf(ErrorMessage.class, ask(site.authority(1), order)).code());
    }

    apply(change, (_, _) -> {});

    awaitEqualLedgers(3);
    assertShardsAndOneKey(3);
    AuthorityConfig config = machines.getLast().settings();
    Opening opening =
        Opening.parse(
            Files.readAllBytes(
                new EpochDirectories(DataDirectory.DISK, config.data(), 1).opening(3)));
    assertEquals(
        List.of(Address.parse(site.address(2))),
        opening.carried().stream().map(Order::payer).toList());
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
    SigningKey payer = TestSite.key(site.wallet(account));
    PublicKey payee =
        keyIn(current, (ShardMap.of(current, 3).shardOf(payer.publicKey()) + 1) % 3).publicKey();
    TransferRequest request =
        new TransferRequest(1, current.epoch(), order(current, payer, payee, rounds));
    List<SignedLeaf> votes = new ArrayList<>();
    for (Server member : List.of(site.authority(1), site.authority(2), site.authority(3))) {
      votes.add(assertInstanceOf(TransferResponse.class, ask(member, request)).vote());
    }
    return new TransferCertificate(current.epoch(), request.order(), votes);
  }

  /** Runs a coordinator whose commands reach only the cluster, until that has stopped. */
  private void stopOnlyTheCluster(ChangeDirectory change, List<Server> machines) throws Exception {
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
                            .map(Server::embedded)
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
      var _ =
          wallet(payer, "pay", "--to=" + site.address(payer % ACCOUNTS + 1), "--amount=" + payer);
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
  private int historySize(Server machine, int account) throws Exception {
    PublicKey key = Address.parse(site.address(account));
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

  private void assertShardsAndOneKey(int shards) throws Exception {
    Committee current = CommitteeJson.parse(Files.readString(committee));
    for (Server machine : site.machines(1)) {
      AuthorityConfig config = machine.settings();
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

  private void await(Server member, AuthorityState state, long epoch) {
    Authority authority = member.embedded();
    Await.until(
        () -> authority.epoch() == epoch && authority.state() == state,
        () ->
            "%s is %s in epoch %d".formatted(member.name(), authority.state(), authority.epoch()));
  }

  private void awaitEqualLedgers(long epoch) {
    site.authorities().stream()
        .filter(Server::isStarted)
        .forEach(each -> await(each, AuthorityState.VOTING, epoch));
    site.awaitEqualDigests();
  }

  /** Repeats a request while a shard has no leader, or builds a history index. */
  private static Message ask(Server machine, Message.Request request) {
    return machine.askDespite(request, ErrorCode.OVERLOADED);
  }

  private ChangeDirectory approve(List<Server> members, String... planOptions) {
    ChangeDirectory change = new ChangeDirectory(folder.resolve("change-" + ++changes));
    Commands.json(
        0, "committee change plan", "--committee", committee, "--dir", change.root(), planOptions);
    for (Server member : members) {
      member.approve(change.root());
    }
    return change;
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
    ChangePlan plan = PlanFile.readPlan(change.plan());
    SigningKey key =
        KeyDocument.read(Files.readString(change.root().resolve("coordinator.key")), null);
    try (CoordinatorNetwork network = CoordinatorNetwork.open(known, committee, null)) {
      // A running authority notices an approval with a short delay.
      Await.until(() ->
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

  private JsonNode wallet(int account, String command, String... options) {
    return Commands.json(
        0,
        "wallet " + command,
        "--wallet",
        site.wallet(account),
        "--committee",
        committee,
        options);
  }
}
