package io.meshpay.system.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.ArrivalRequest;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConflictRequest;
import io.meshpay.protocol.message.HistoryRequest;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.RecertifyRequest;
import io.meshpay.protocol.message.SettlementRequest;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.system.harness.Launcher;
import io.meshpay.system.harness.RelayPhone;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * One phone, on a loopback address of its own, that keeps the test's web node busy in four ways at
 * once: a flood of every message, input that never ends, a cent that moves along fresh keys, and a
 * cent that is withdrawn and cancelled.
 */
final class MisbehavingPhone implements AutoCloseable {
  private static final InetAddress ADDRESS = InetAddress.ofLiteral("127.0.0.2");

  /** More than a WebSocket may send at once. */
  private static final int FLOOD_FRAMES = 1_500;

  private static final String UPGRADE =
      """
      GET /relay HTTP/1.1\r
      Host: a\r
      Upgrade: websocket\r
      Connection: Upgrade\r
      Sec-WebSocket-Version: 13\r
      Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r
      \r
      """;
  private static final String DESK = "POST /api/desk/top-up HTTP/1.1\r\nHost: a\r\n";

  /** What the phone writes on connections that it never reads. */
  private static final List<String> RAW_INPUT =
      List.of(
          "",
          "GET / HTTP/1.1\r\nHost: a\r\nX: " + "x".repeat(4_000),
          "GET / HTTP/1.1\r\nHost: a\r\n\r\n".repeat(20),
          "GET /site.json HTTP/1.1\r\nHost: a\r\n\r\nGET /stalls.json HTTP/1.1\r\nHost: a\r\n\r\n",
          "DELETE /nothing HTTP/1.1\r\nHost: a\r\n\r\n\0\0\0",
          DESK + "Authorization: Bearer wrong\r\nContent-Length: 2\r\n\r\n{}",
          DESK + "Content-Length: 100\r\n\r\n{",
          DESK + "Content-Length: 1000000000\r\n\r\n" + "x".repeat(8_000),
          UPGRADE,
          UPGRADE,
          UPGRADE,
          UPGRADE,
          // RFC 6455 frames with a mask of zeros: text, a first fragment, pings, and a long header.
          UPGRADE + frames("81810000000078"),
          UPGRADE + frames("02810000000078"),
          UPGRADE + frames("898000000000".repeat(200)),
          UPGRADE + frames("82ff000000004000000000000000"));

  final AtomicInteger accountsCreated = new AtomicInteger();
  final AtomicInteger withdrawalsCancelled = new AtomicInteger();

  private final HttpClient http = HttpClient.newBuilder().localAddress(ADDRESS).build();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Future<?>> activities = new ArrayList<>();
  private final List<byte[]> messages = new CopyOnWriteArrayList<>();
  private final String origin;
  private final Committee committee;
  private final long seed;
  private final RelayPhone chainPhone;
  private final RelayPhone withdrawalPhone;

  @FunctionalInterface
  private interface Activity {
    void run() throws IOException, InterruptedException;
  }

  MisbehavingPhone(String origin, Committee committee, long seed) throws IOException {
    this.origin = origin;
    this.committee = committee;
    this.seed = seed;
    chainPhone = new RelayPhone(http, origin, committee);
    withdrawalPhone = new RelayPhone(http, origin, committee);
    // Every message type has a golden file.
    Path golden = Launcher.ROOT.resolve("protocol/src/test/resources/golden");
    try (Stream<Path> files = Files.list(golden)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".hex")).sorted().toList()) {
        messages.add(HexFormat.of().parseHex(Files.readString(file).replaceAll("\\s", "")));
      }
    }
  }

  private static String frames(String hex) {
    return new String(HexFormat.of().parseHex(hex), ISO_8859_1);
  }

  /**
   * Starts all activities.
   *
   * @param traveller holds the cent that moves along fresh keys
   * @param withdrawer holds the other cent
   * @param connections how many unread connections to open at a time
   */
  void start(SigningKey traveller, SigningKey withdrawer, int connections) {
    Random floodRandom = new Random(seed);
    Random inputRandom = new Random(seed + 1);
    repeat(() -> flood(withdrawer, floodRandom));
    repeat(() -> holdConnections(connections, inputRandom));
    repeat(() -> passOn(traveller));
    repeat(() -> withdrawAndCancel(withdrawer));
  }

  private void repeat(Activity activity) {
    activities.add(
        threads.submit(() -> {
          while (!threads.isShutdown()) {
            try {
              activity.run();
            } catch (IOException _) {
              // The web node has closed or refused a connection.
            }
          }
          return null;
        }));
  }

  /** Sends every message, its own reads, proofs and mutants to any node, until it is cut off. */
  private void flood(SigningKey owner, Random random) throws IOException, InterruptedException {
    try (RelayPhone phone = new RelayPhone(http, origin, committee)) {
      List<byte[]> all = new ArrayList<>(messages);
      all.add(phone.prove(owner));
      PublicKey own = owner.publicKey();
      Stream.of(
              new AccountInfoRequest(0, own),
              new ConflictRequest(0, own),
              new SettlementRequest(0, own, 0),
              new SyncRequest(0, own, 0, 65_535),
              new HistoryRequest(0, own, HistoryRoles.BOTH, 0, 65_535),
              new ArrivalRequest(0, own, 0, 30_000))
          .map(MessageCodec::encode)
          .forEach(read -> all.addAll(List.of(read, read, read)));
      for (int i = 0; i < FLOOD_FRAMES; i++) {
        byte[] message = all.get(random.nextInt(all.size())).clone();
        if (random.nextInt(4) == 0) {
          message[random.nextInt(message.length)] = (byte) random.nextInt();
        }
        var _ = phone.send(random.nextInt(committee.members().size() + 2), message);
      }
    }
  }

  private void holdConnections(int count, Random random) throws IOException {
    InetSocketAddress node =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), URI.create(origin).getPort());
    // Mixed input mostly reaches the limit of HTTP connections before that of WebSockets.
    boolean fillsRelay = random.nextBoolean();
    List<Socket> held = new ArrayList<>();
    try {
      while (held.size() < count) {
        Socket socket = new Socket();
        held.add(socket);
        socket.setSoLinger(true, 0); // A reset leaves no port in TIME_WAIT.
        socket.bind(new InetSocketAddress(ADDRESS, 0));
        socket.connect(node);
        String input = fillsRelay ? UPGRADE : RAW_INPUT.get(random.nextInt(RAW_INPUT.size()));
        socket.getOutputStream().write(input.getBytes(ISO_8859_1));
        if (fillsRelay) {
          var _ = socket.getInputStream().read();
        }
      }
      // Keeps them open for as long as the node takes to serve a page.
      awaitPage(node);
    } finally {
      for (Socket socket : held) {
        socket.close();
      }
    }
  }

  private static void awaitPage(InetSocketAddress node) throws IOException {
    try (Socket socket = new Socket(node.getAddress(), node.getPort(), ADDRESS, 0)) {
      socket.getOutputStream().write("GET / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(ISO_8859_1));
      var _ = socket.getInputStream().read();
    }
  }

  private void passOn(SigningKey first) throws InterruptedException {
    for (SigningKey holder = first; ; accountsCreated.incrementAndGet()) {
      SigningKey next = SigningKey.generate();
      Certificate certificate = chainPhone.pay(holder, 0, next.publicKey(), 1);
      if (holder.equals(first)) {
        messages.add(MessageCodec.encode(new ConfirmationRequest(0, certificate)));
        messages.add(MessageCodec.encode(new RecertifyRequest(0, certificate)));
      }
      holder = next;
    }
  }

  private void withdrawAndCancel(SigningKey owner) throws InterruptedException {
    withdrawalPhone.withdraw(owner, withdrawalsCancelled.get(), 1, "cash", /* cancels= */ true);
    withdrawalsCancelled.incrementAndGet();
  }

  /** Returns whether the authorities have begun to defer the travelling cent. */
  boolean hasUsedUpItsQuota() {
    return chainPhone.deferrals.get() > 0;
  }

  /** Stops the phone, and fails if one of its activities had ended by itself. */
  @Override
  public void close() {
    List<Throwable> failures =
        activities.stream().filter(Future::isDone).map(Future::exceptionNow).toList();
    threads.shutdownNow();
    threads.close();
    http.shutdownNow();
    if (!failures.isEmpty()) {
      throw new AssertionError("the misbehaving phone stopped early", failures.getFirst());
    }
  }
}
