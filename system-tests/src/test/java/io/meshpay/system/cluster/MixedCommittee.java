package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.meshpay.authority.Authority;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.client.MeshPay;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.committee.local.LocalAuthority;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ChainRequest;
import io.meshpay.protocol.message.ChainResponse;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.message.WithdrawalRequest;
import io.meshpay.protocol.message.WithdrawalResponse;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.testing.TestCommittee;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A committee of four inside the test JVM, whose first members are clusters. Its payers talk only
 * to the members that a test names, so any other member must learn of a payment from its peers.
 */
final class MixedCommittee implements AutoCloseable {
  private static final int TOKEN = 1;

  final CommitteeFixture files;
  final Committee committee;

  /** Payer k is in shard k mod S for S = 2, 3 and 6. */
  final List<SigningKey> payers = new ArrayList<>();

  private final List<List<LocalAuthority>> members = new ArrayList<>();
  private final Map<LocalAuthority, Authority> running = new ConcurrentHashMap<>();
  private final long[] numbers = new long[6];
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  MixedCommittee(Path folder, ClusterShape... clusters) throws IOException {
    files = CommitteeFixture.create(folder, 1, 1);
    for (LocalAuthority member : files.members()) {
      members.add(
          members.size() < clusters.length
              ? clusters[members.size()].convert(member, CommitteeFixture.SILENT)
              : List.of(member));
    }
    committee = files.committee();
    ShardMap map = ShardMap.of(committee, numbers.length);
    for (int number = 10; payers.size() < numbers.length; number++) {
      if (map.shardOf(TestCommittee.key(number).publicKey()) == payers.size()) {
        payers.add(TestCommittee.key(number));
      }
    }
  }

  /** Starts every member, and funds the payers. */
  void startAndFund() throws Exception {
    start(0, 1, 2, 3);
    Path file = files.files().committee();
    try (MeshPay wallet = MeshPay.open(file.resolveSibling("wallets/0001.wallet"), file)) {
      for (SigningKey payer : payers) {
        var _ = wallet.pay(Address.format(payer.publicKey()), "100 USD");
      }
    }
    awaitEqualDigests();
  }

  List<LocalAuthority> machines(int member) {
    return members.get(member);
  }

  /** Starts members, and waits until they vote. */
  void start(int... wanted) throws Exception {
    for (int member : wanted) {
      start(machines(member));
    }
    for (int member : wanted) {
      awaitState(member, AuthorityState.VOTING);
    }
  }

  void start(List<LocalAuthority> processes) throws Exception {
    for (LocalAuthority process : processes) {
      running.put(process, EmbeddedCluster.start(AuthorityConfig.read(process.config()), false));
    }
  }

  void stop(List<LocalAuthority> processes) {
    List<CompletableFuture<Boolean>> stops =
        processes.stream()
            .map(process -> Objects.requireNonNull(running.remove(process)))
            .map(each -> CompletableFuture.supplyAsync(each::stop, Thread::startVirtualThread))
            .toList();
    assertEquals(0, stops.stream().filter(stop -> !stop.join()).count(), "unclean stops");
  }

  void awaitState(int member, AuthorityState state) throws Exception {
    for (LocalAuthority process : machines(member)) {
      awaitStatus(process, "state", state.name());
    }
  }

  void awaitStatus(LocalAuthority process, String field, String value) throws Exception {
    EmbeddedCluster.await(
        () -> {
          JsonNode found = status(process, "").path(field);
          return (found.isArray() ? found.toString() : found.asString("")).equals(value);
        },
        () -> field + " is not " + value + " in " + status(process, ""));
  }

  JsonNode status(LocalAuthority process, String query) throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + process.httpPort() + "/status" + query);
    return JsonMapper.shared()
        .readTree(
            http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                .body());
  }

  /** Waits until all running processes report one state digest, and returns it. */
  String awaitEqualDigests() throws Exception {
    Map<String, String> digests = new TreeMap<>();
    EmbeddedCluster.await(
        () -> {
          for (LocalAuthority process : running.keySet()) {
            digests.put(
                process.name(), status(process, "").path("stateDigest").asString(process.name()));
          }
          return Set.copyOf(digests.values()).size() == 1;
        },
        () -> "digests " + digests);
    return digests.values().iterator().next();
  }

  /** Returns a payer's next order, which pays the following payer. */
  TransferOrder order(int payer, long amount) {
    return TransferOrder.sign(
        payers.get(payer),
        committee.signingContext(),
        UUID.randomUUID(),
        payers.get((payer + 1) % payers.size()).publicKey(),
        TOKEN,
        amount,
        numbers[payer],
        InstantSource.system().millis() * 1_000);
  }

  /** Pays once from each payer, through these members only. */
  void payRound(int... quorum) throws Exception {
    for (int payer = 0; payer < payers.size(); payer++) {
      TransferOrder order = order(payer, payer + 1);
      List<SignedLeaf> votes = new ArrayList<>();
      for (int member : quorum) {
        votes.add(
            await(member, new TransferRequest(1, committee.epoch(), order), TransferResponse.class)
                .vote());
      }
      confirm(new ConfirmationRequest(2, Certificate.of(committee, order, votes, 0)), quorum);
      numbers[payer]++;
    }
  }

  /** Withdraws from payers 1 and 2. The gateway settles the first and voids the second. */
  void withdrawRound(int... quorum) throws Exception {
    SigningKey gateway;
    try (Wallet wallet = Wallet.open(new DiskWalletStorage(files.files().gatewayWallet(1)))) {
      gateway = wallet.unlock(null);
    }
    for (int payer = 1; payer <= 2; payer++) {
      WithdrawalRequest request = withdrawal(payer, 50);
      List<SignedLeaf> votes = new ArrayList<>();
      for (int member : quorum) {
        votes.add(await(member, request, WithdrawalResponse.class).vote());
      }
      WithdrawalCertificate certificate =
          (WithdrawalCertificate) Certificate.of(committee, request.order(), votes, 0);
      confirm(new ConfirmationRequest(2, certificate), quorum);
      Outcome outcome = payer == 1 ? Outcome.SETTLED : Outcome.VOIDED;
      confirm(
          Settlement.sign(gateway, committee.signingContext(), 0, outcome, certificate, 1), quorum);
      numbers[payer]++;
    }
  }

  private void confirm(Message.Request request, int... quorum) throws Exception {
    for (int member : quorum) {
      var _ = await(member, request, ConfirmationResponse.class);
    }
  }

  /** Pays once from each payer, by a chain that starts at a member. */
  void payRoundByChain(int member) throws Exception {
    for (int payer = 0; payer < payers.size(); payer++) {
      ChainRequest request = new ChainRequest(3, committee.epoch(), order(payer, 1), List.of());
      assertEquals(3, await(member, request, ChainResponse.class).acknowledgements().size());
      numbers[payer]++;
    }
  }

  /** Waits until a member refuses a payer's withdrawal, which is too large to get a vote. */
  void awaitWithdrawalRefusal(int member, int payer, ErrorCode code) throws Exception {
    awaitRefusal(member, withdrawal(payer, 1_000_000), code);
  }

  private WithdrawalRequest withdrawal(int payer, long amount) {
    long nowMicros = InstantSource.system().millis() * 1_000;
    WithdrawalOrder order =
        WithdrawalOrder.sign(
            payers.get(payer),
            committee.signingContext(),
            UUID.randomUUID(),
            TOKEN,
            amount,
            numbers[payer],
            nowMicros,
            nowMicros + TimeUnit.HOURS.toMicros(1),
            "DE00");
    return new WithdrawalRequest(4, committee.epoch(), order);
  }

  void awaitRefusal(int member, Message.Request request, ErrorCode code) throws Exception {
    EmbeddedCluster.await(
        () -> assertInstanceOf(ErrorMessage.class, ask(member, request)).code() == code,
        () -> "expected " + code + ", but got " + ask(member, request));
  }

  /** Repeats a request until it succeeds. */
  <T> T await(int member, Message.Request request, Class<T> type) throws Exception {
    Message[] last = new Message[1];
    EmbeddedCluster.await(
        () -> {
          last[0] = ask(member, request);
          return type.isInstance(last[0]);
        },
        () -> "member " + member + " answers " + last[0]);
    return type.cast(last[0]);
  }

  /** Sends a request to the first machine of a member that is running. */
  private Message ask(int member, Message.Request request) throws Exception {
    Authority machine =
        machines(member).stream()
            .map(running::get)
            .filter(Objects::nonNull)
            .findFirst()
            .orElseThrow();
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), machine.meshPort())) {
      socket.setSoTimeout(20_000);
      byte[] bytes = MessageCodec.encode(request);
      socket
          .getOutputStream()
          .write(
              ByteBuffer.allocate(Integer.BYTES + bytes.length)
                  .order(ByteOrder.LITTLE_ENDIAN)
                  .putInt(bytes.length)
                  .put(bytes)
                  .array());
      DataInputStream in = new DataInputStream(socket.getInputStream());
      byte[] answer = in.readNBytes(Integer.reverseBytes(in.readInt()));
      return MessageCodec.decode(new UnsafeBuffer(answer), 0, answer.length);
    }
  }

  @Override
  public void close() {
    http.shutdownNow();
    stop(List.copyOf(running.keySet()));
  }
}
