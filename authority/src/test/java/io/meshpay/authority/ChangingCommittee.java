package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.change.coordinator.ChangeCoordinator;
import io.meshpay.authority.change.coordinator.ChangeListener;
import io.meshpay.authority.check.Findings;
import io.meshpay.authority.command.ChangeApproval;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityConfig.Http;
import io.meshpay.authority.config.AuthorityConfig.Mesh;
import io.meshpay.authority.config.JournalConfig;
import io.meshpay.authority.epoch.ChangeLinks;
import io.meshpay.authority.epoch.ChangeService;
import io.meshpay.authority.epoch.Membership;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.core.change.net.ChangeNetwork;
import io.meshpay.core.change.plan.Approval;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.core.change.plan.ChangePlanJson;
import io.meshpay.mesh.FreePorts;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.discovery.MeshDiscovery;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.mesh.transport.MeshVertx;
import io.meshpay.mesh.transport.TransportChoice;
import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.Genesis;
import io.meshpay.protocol.committee.GenesisJson;
import io.meshpay.protocol.committee.OpeningBalance;
import io.meshpay.protocol.crypto.KeyDocument;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.Await;
import io.meshpay.testing.TestCommittee;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A committee of in-process authorities on loopback sockets, each with a directory of its own, and
 * a coordinator that changes it. The payer has 1000 units.
 */
final class ChangingCommittee implements AutoCloseable {
  static final SigningKey PAYER = TestCommittee.key(2);
  static final PublicKey PAYEE = TestCommittee.key(4).publicKey();
  private static final SigningKey COORDINATOR = TestCommittee.key(9);

  final Committee genesis;
  final List<Machine> machines = new ArrayList<>();
  private final Path root;
  private final MeshVertx mesh;
  private final MeshNetwork network;
  private volatile Committee current;
  private long serial;
  private long payments;

  /** One authority's directory and process. */
  static final class Machine {
    final Path folder;
    AuthorityConfig config;
    char @Nullable [] passphrase;
    private @Nullable Authority authority;

    private Machine(Path folder, String name, int port) throws IOException {
      this.folder = Files.createDirectories(folder);
      config =
          new AuthorityConfig(
              name,
              folder.resolve("committee.json"),
              folder.resolve("genesis.json"),
              folder.resolve("authority.key"),
              folder.resolve("data"),
              new Mesh("127.0.0.1", null, port, "auto", 1400, 100, 120, 50, false),
              // A connection could take an ephemeral port while it is closed between two epochs.
              new Http("127.0.0.1", FreePorts.onLoopback(1).getFirst()),
              AuthorityFixture.JOURNAL,
              AuthorityFixture.limits(1000, 1, 10_000),
              new AuthorityConfig.Verifier(SignatureVerifiers.best().name(), 1 << 16));
    }

    void configure(JournalConfig journal, long accountsMax) {
      config =
          new AuthorityConfig(
              config.name(),
              config.committee(),
              config.genesis(),
              config.key(),
              config.data(),
              config.mesh(),
              config.http(),
              journal,
              AuthorityFixture.limits(accountsMax, 1, 10_000),
              config.verifier());
    }

    void writeKey(String document) throws IOException {
      Files.writeString(config.key(), document);
      AuthorityFixture.permit(config.key(), "rw-------");
    }

    void writeCommittee(Committee committee) throws IOException {
      DurableFiles.replace(config.committee(), CommitteeJson.write(committee));
    }

    Committee readCommittee() throws OperatorException {
      return CommitteeFiles.readCommittee(config.committee());
    }

    PublicKey readKey() throws IOException {
      return KeyDocument.publicKey(Files.readString(config.key()));
    }

    /** Returns the names of the files that hold private keys. */
    List<String> keyFiles() throws IOException {
      try (Stream<Path> files = Files.list(folder)) {
        return files
            .map(file -> String.valueOf(file.getFileName()))
            .filter(name -> name.startsWith("authority.key") && !name.endsWith(".used"))
            .sorted()
            .toList();
      }
    }

    Approval approve(ChangePlan plan) throws OperatorException {
      return ChangeApproval.approve(config, plan, passphrase);
    }

    Authority start() throws OperatorException, InterruptedException {
      return start(false);
    }

    Authority start(boolean isReadOnly) throws OperatorException, InterruptedException {
      authority =
          Authority.start(config, passphrase, isReadOnly, () -> AuthorityFixture.NOW_MICROS);
      return authority;
    }

    Authority authority() {
      return Objects.requireNonNull(authority);
    }

    void await(AuthorityState state, long epoch) {
      Authority running = authority();
      Await.until(
          () -> {
            assertFalse(running.terminated().isDone(), config.name() + " has terminated");
            return running.epoch() == epoch && running.state() == state;
          },
          () -> "%s is %s in epoch %d".formatted(config.name(), running.state(), running.epoch()));
    }

    Message ask(Message.Request request) throws Exception {
      try (RawConnection connection = new RawConnection(config.mesh().port())) {
        byte[] bytes = MessageCodec.encode(request);
        connection.sendFrame(bytes.length, bytes);
        byte[] answer = Objects.requireNonNull(connection.receive());
        return MessageCodec.decode(Buffers.of(answer), 0, answer.length);
      }
    }

    long balance(PublicKey account) throws Exception {
      Message answer = ask(new AccountInfoRequest(1, account));
      return assertInstanceOf(AccountInfoResponse.class, answer)
          .info()
          .balances()
          .getFirst()
          .balance()
          .longValueExact();
    }

    Findings check() throws InterruptedException {
      Findings findings = new Findings();
      AuthorityCheck.run(config, passphrase, () -> AuthorityFixture.NOW_MICROS, findings);
      return findings;
    }

    void stop() {
      Authority running = authority;
      authority = null;
      if (running != null) {
        assertTrue(running.stop(), config.name() + " did not stop cleanly");
      }
    }
  }

  /** Creates the files of a committee with equal voting powers. Nothing runs yet. */
  ChangingCommittee(Path root, int size) throws Exception {
    this.root = root;
    Genesis balances =
        new Genesis(List.of(new OpeningBalance(PAYER.publicKey(), TestCommittee.USD, 1000)));
    int[] ports = FreePorts.onLoopback(size).stream().mapToInt(port -> port).toArray();
    TestCommittee members = TestCommittee.atPorts(ports).openedWith(balances);
    genesis = members.committee();
    current = genesis;
    StringBuilder text = new StringBuilder();
    GenesisJson.write(balances, genesis.tokens(), text);
    for (int index = 0; index < size; index++) {
      Machine machine = newMachine(genesis.members().get(index).name(), ports[index]);
      machine.writeKey(KeyDocument.write(members.memberKey(index)));
      Files.writeString(machine.config.genesis(), text);
    }
    mesh = MeshVertx.open(Vertx.builder(), TransportChoice.AUTO, null);
    network = new MeshNetwork(mesh, 1);
  }

  private Machine newMachine(String name, int port) throws IOException {
    Machine machine = new Machine(root.resolve("machine-" + machines.size()), name, port);
    machine.writeCommittee(current);
    machines.add(machine);
    return machine;
  }

  Machine machine(int index) {
    return machines.get(index);
  }

  Committee current() {
    return current;
  }

  /** Returns a plan that only rotates the keys. */
  ChangePlan rotation() {
    return ChangePlan.unchanged(current, ++serial, COORDINATOR.publicKey());
  }

  ChangePlan plan(List<ChangePlan.Member> members) {
    ChangePlan same = rotation();
    return new ChangePlan(
        same.committeeId(),
        same.epoch(),
        same.serial(),
        same.coordinator(),
        members,
        same.gateways(),
        same.retired(),
        same.tokens());
  }

  /** Returns a plan that replaces a member by a new machine of the same name, which it adds. */
  ChangePlan replacement(int member) throws IOException {
    List<ChangePlan.Member> members = new ArrayList<>(rotation().members());
    SigningKey key = SigningKey.generate();
    int port = FreePorts.onLoopback(1).getFirst();
    String name = members.get(member).name();
    members.set(
        member, new ChangePlan.Member(name, new Endpoint("127.0.0.1", port), 1, key.publicKey()));
    ChangePlan plan = plan(members);
    Machine machine = newMachine(name, port);
    machine.writeKey(KeyDocument.write(key));
    Files.writeString(machine.folder.resolve(Membership.PLAN_FILE), ChangePlanJson.write(plan));
    return plan;
  }

  /** Asks the first machine whether it has approved a plan. */
  boolean servesApproval(ChangePlan plan) throws Exception {
    try (Transport transport = new Transport()) {
      return ChangeCoordinator.status(current, plan, transport, SignatureVerifiers.best())
          .members()
          .getFirst()
          .hasApproved();
    }
  }

  /** Applies an approved plan, and returns when a quorum of the next committee votes. */
  Committee apply(ChangePlan plan) throws Exception {
    return apply(plan, (_, _) -> {});
  }

  Committee apply(ChangePlan plan, ChangeListener listener) throws Exception {
    try (Transport transport = new Transport()) {
      current =
          new ChangeCoordinator(
                  current, plan, transport, SignatureVerifiers.best(), new SecureRandom(), listener)
              .apply(COORDINATOR, Duration.ofSeconds(60))
              .next();
      return current;
    }
  }

  /** Rotates the keys of the running machines, and waits until all of them vote again. */
  Committee rotate(Machine... members) throws Exception {
    ChangePlan plan = rotation();
    for (Machine member : members) {
      var _ = member.approve(plan);
    }
    Committee next = apply(plan);
    for (Machine member : members) {
      member.await(AuthorityState.VOTING, next.epoch());
    }
    return next;
  }

  /** Returns a request for the payer's next payment. */
  TransferRequest nextOrder(long amount) {
    return new TransferRequest(
        1,
        current.epoch(),
        TransferOrder.sign(
            PAYER,
            current.signingContext(),
            new UUID(7, payments),
            PAYEE,
            TestCommittee.USD,
            amount,
            payments,
            AuthorityFixture.NOW_MICROS));
  }

  /** Pays the payee with the votes of these machines, in committee order, and confirms to them. */
  void pay(long amount, Machine... voters) throws Exception {
    TransferRequest request = nextOrder(amount);
    List<SignedLeaf> votes = new ArrayList<>();
    for (Machine voter : voters) {
      votes.add(assertInstanceOf(TransferResponse.class, voter.ask(request)).vote());
    }
    TransferCertificate certificate =
        new TransferCertificate(current.epoch(), request.order(), votes);
    for (Machine voter : voters) {
      assertInstanceOf(
          ConfirmationResponse.class, voter.ask(new ConfirmationRequest(2, certificate)));
    }
    payments++;
  }

  /** Copies a directory tree, with its permissions. */
  static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
  }

  /** Replaces a directory tree by a copy of another. */
  static void restore(Path saved, Path to) throws IOException {
    DirectoryContents.delete(to);
    copy(saved, to);
  }

  private final class Transport implements ChangeNetwork, AutoCloseable {
    private final BlockingQueue<Reply> replies = new LinkedBlockingQueue<>();
    private final MeshSecurity security = MeshSecurity.of(current, null);
    private final MeshDiscovery discovery = MeshDiscovery.of(security, null);
    private final ChangeLinks links =
        new ChangeLinks(
            network,
            security,
            null,
            discovery,
            (from, response) -> replies.add(new Reply(from, response)));

    @Override
    public void send(AuthorityMember to, Message.Request request) {
      links.send(to, request);
    }

    @Override
    public long nowMicros() {
      return ChangeService.nowMicros();
    }

    @Override
    public @Nullable Reply receive(long deadlineMicros) throws InterruptedException {
      return replies.poll(deadlineMicros - nowMicros(), TimeUnit.MICROSECONDS);
    }

    @Override
    public void close() {
      links.close();
      discovery.close();
    }
  }

  @Override
  public void close() {
    machines.forEach(Machine::stop);
    network.close().transform(_ -> mesh.close()).toCompletionStage().toCompletableFuture().join();
  }
}
