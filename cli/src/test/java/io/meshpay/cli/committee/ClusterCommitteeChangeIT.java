package io.meshpay.cli.committee;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.Authority;
import io.meshpay.authority.change.codec.FieldWriter;
import io.meshpay.authority.change.coordinator.ChangeCoordinator;
import io.meshpay.authority.change.coordinator.ChangeListener;
import io.meshpay.authority.change.coordinator.ChangeStep;
import io.meshpay.authority.change.plan.ChangePlan;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.data.EpochDirectories;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.cli.CommandRun;
import io.meshpay.cli.cluster.AuthorityHttpClient;
import io.meshpay.cli.cluster.ClusterMemberFixture;
import io.meshpay.cli.cluster.ClusterShape;
import io.meshpay.cli.cluster.CommitteeFixture;
import io.meshpay.cli.cluster.LocalAuthority;
import io.meshpay.cli.cluster.LocalCluster;
import io.meshpay.cluster.config.ClusterLayout;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.crypto.KeyDocument;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.HistoryRequest;
import io.meshpay.protocol.message.HistoryResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.Await;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Takes a member through four changes: as a single machine, from one shard to two while its primary
 * is killed, to three shards, and out of the committee. Once authority-4 is down, no payment and no
 * change succeeds without the cluster.
 */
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
    base = CommitteeFixture.create(folder.resolve("c"), ACCOUNTS, 1);
    committee = Files.copy(base.files().committee(), folder.resolve("committee.json"));
  }

  @AfterEach
  void stopAuthorities() {
    assertEquals(0, running.values().stream().filter(each -> !each.stop()).count(), "unclean ends");
  }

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
      AtomicReference<Message> answer = new AtomicReference<>();
      Await.until(
          () -> {
            answer.set(ask(machine, request));
            return !(answer.get() instanceof ErrorMessage error
                && error.code() == ErrorCode.OVERLOADED);
          });
      HistoryResponse page =
          assertInstanceOf(HistoryResponse.class, answer.get(), answer::toString);
      payments += page.payments().size();
      before = page.nextBeforePosition();
    } while (before != 0);
    return payments;
  }

  private static Message ask(Endpoint machine, Message.Request request) throws Exception {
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
              new EpochDirectories(config.data(), current.genesisEpoch()).folder(current.epoch())));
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
            try (AuthorityHttpClient http =
                new AuthorityHttpClient(member.httpHost(), member.httpPort())) {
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
    Committee known = CommitteeJson.parse(Files.readString(committee));
    ChangePlan plan = ChangeDirectory.readPlan(change.plan());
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
                  known, plan, network, SignatureVerifiers.best(), new SecureRandom(), listener)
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
