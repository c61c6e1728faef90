package io.meshpay.cluster.net;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cluster.net.MachineCallException.Kind;
import io.meshpay.cluster.net.MachineCalls.Service;
import io.meshpay.mesh.FreePorts;
import io.meshpay.node.http.TlsHandshakeLimit;
import io.meshpay.node.tls.PinnedTls;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.Await;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import io.vertx.core.Vertx;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs machines with real TLS on loopback. */
@Tag("slow")
final class MachineNetworkTest {
  private static final long TIMEOUT_MILLIS = 60_000;
  private static final byte[] REQUEST = {1, 2, 3};
  private static final PublicKey KEY = TestCommittee.key(1).publicKey();
  private static final Handshake.Epoch EPOCH = new Handshake.Epoch(1, 2, KEY);
  private static final PinnedTls TLS = PinnedTls.create();
  private static final Vertx VERTX = Vertx.vertx();

  private final List<MachineAddress> addresses = new ArrayList<>();
  private final List<MachineNetwork> networks = new ArrayList<>();
  private final AtomicInteger handled = new AtomicInteger();

  MachineNetworkTest() throws IOException {
    for (int port : FreePorts.onLoopback(2)) {
      addresses.add(
          new MachineAddress(
              addresses.size(), "m" + addresses.size(), new Endpoint("127.0.0.1", port)));
    }
  }

  @AfterEach
  void closeNetworks() {
    networks.forEach(network -> network.shutdown().join());
  }

  @AfterAll
  static void closeVertx() {
    VERTX.close().await();
  }

  private static Handshake handshake(int machine, Handshake.@Nullable Epoch epoch) {
    return new Handshake("one", "two machines", machine, machine, epoch);
  }

  private MachineNetwork create(Handshake self, PinnedTls tls) {
    MachineNetwork network = new MachineNetwork(VERTX, addresses, self, tls);
    networks.add(network);
    return network;
  }

  private MachineNetwork command(Handshake.@Nullable Epoch epoch) {
    return create(handshake(Handshake.COMMAND, epoch), TLS);
  }

  private MachineNetwork listen(MachineNetwork network, int machine) {
    network
        .listen(
            new InetSocketAddress(
                InetAddress.ofLiteral("127.0.0.1"), addresses.get(machine).endpoint().port()))
        .join();
    return network;
  }

  /** Starts a machine that echoes STATUS and CREDITS, fails ADMIN and never answers TRANSFER. */
  private MachineNetwork start(int machine) {
    MachineNetwork network = create(handshake(machine, EPOCH), TLS);
    MachineCalls.Handler echo =
        request -> {
          handled.incrementAndGet();
          return CompletableFuture.completedFuture(request);
        };
    network.serve(Service.STATUS, echo);
    network.serve(Service.CREDITS, echo);
    network.serve(Service.ADMIN, _ -> CompletableFuture.failedFuture(new IOException("no disk")));
    network.serve(Service.TRANSFER, _ -> new CompletableFuture<>());
    return listen(network, machine);
  }

  private static CompletableFuture<byte[]> call(MachineNetwork from, Service service) {
    return from.call(0, service, REQUEST, TIMEOUT_MILLIS);
  }

  private static void assertFails(Kind kind, String cause, CompletableFuture<byte[]> call) {
    MachineCallException failure =
        Objects.requireNonNull(
            MachineCallException.of(assertThrows(ExecutionException.class, call::get)));
    assertEquals(kind, failure.kind(), failure.getMessage());
    assertTrue(String.valueOf(failure.getMessage()).contains(cause), failure.getMessage());
  }

  @Test
  void unfinishedHandshakesMakeRoomForACommand() throws Exception {
    var _ = start(0);
    List<Socket> held = new ArrayList<>();
    try {
      for (int i = 0; i <= TlsHandshakeLimit.HANDSHAKES_MAX; i++) {
        held.add(
            new Socket(InetAddress.ofLiteral("127.0.0.1"), addresses.getFirst().endpoint().port()));
      }
      held.getFirst().setSoTimeout((int) TIMEOUT_MILLIS);
      var _ = held.getFirst().getInputStream().readAllBytes();
      // The handshake timeout would have closed the others too.
      held.get(1).setSoTimeout(100);
      assertThrows(SocketTimeoutException.class, held.get(1).getInputStream()::read);
      assertArrayEquals(
          REQUEST, command(EPOCH).call(0, Service.STATUS, REQUEST, TIMEOUT_MILLIS).get());
    } finally {
      for (Socket socket : held) {
        socket.close();
      }
    }
  }

  @Tag("system")
  @Test
  void callsArriveInOrderAndMayHaveTheMaximumSize() {
    MachineNetwork machine = start(0);
    List<Byte> order = new CopyOnWriteArrayList<>();
    machine.serve(
        Service.LEDGER,
        request -> {
          order.add(request[0]);
          return CompletableFuture.completedFuture(new byte[0]);
        });
    for (MachineNetwork caller : List.of(machine, start(1))) {
      order.clear();
      List<Byte> numbers = IntStream.range(0, 100).mapToObj(i -> (byte) i).toList();
      numbers.stream()
          .map(number -> caller.call(0, Service.LEDGER, new byte[] {number}, TIMEOUT_MILLIS))
          .toList()
          .forEach(CompletableFuture::join);
      assertEquals(numbers, order);
      byte[] largest = new byte[MachineCalls.MESSAGE_BYTES_MAX];
      Seed.splittable().nextBytes(largest);
      assertArrayEquals(largest, caller.call(0, Service.CREDITS, largest, TIMEOUT_MILLIS).join());
    }
  }

  @Test
  void failuresNameTheirCause() {
    start(0);
    MachineNetwork caller = command(EPOCH);
    assertFails(Kind.FAILED, "m0: no disk", call(caller, Service.ADMIN));
    assertFails(Kind.FAILED, "CHANGE is not running", call(caller, Service.CHANGE));
    assertFails(Kind.TIMEOUT, "in 20 ms", caller.call(0, Service.TRANSFER, REQUEST, 20));
    assertFails(
        Kind.UNREACHABLE,
        "cannot reach m1",
        caller.call(1, Service.STATUS, REQUEST, TIMEOUT_MILLIS));
    byte[] tooLarge = new byte[MachineCalls.MESSAGE_BYTES_MAX + 1];
    assertFails(Kind.FAILED, "too large", caller.call(0, Service.STATUS, tooLarge, 1));
    caller.shutdown().join();
    assertFails(Kind.UNREACHABLE, "closed", call(caller, Service.STATUS));
  }

  @Test
  void anotherClusterLayoutMachineOrCertificateIsRefused() {
    start(0);
    Handshake otherId =
        new Handshake("other", "two machines", Handshake.COMMAND, Handshake.COMMAND, EPOCH);
    assertFails(
        Kind.MISMATCH, "belongs to cluster one", call(create(otherId, TLS), Service.STATUS));
    Handshake otherLayout =
        new Handshake("one", "three machines", Handshake.COMMAND, Handshake.COMMAND, EPOCH);
    assertFails(Kind.MISMATCH, "its layout", call(create(otherLayout, TLS), Service.STATUS));
    MachineNetwork stranger = create(handshake(Handshake.COMMAND, EPOCH), PinnedTls.create());
    assertFails(Kind.MISMATCH, "same TLS file", call(stranger, Service.STATUS));
    addresses.set(1, new MachineAddress(1, "m1", addresses.getFirst().endpoint()));
    assertFails(
        Kind.MISMATCH,
        "runs as machine number 1",
        command(EPOCH).call(1, Service.STATUS, REQUEST, TIMEOUT_MILLIS));
    assertEquals(0, handled.get());
  }

  @Test
  void anotherLayoutIsRefusedOnlyWithinOneEpoch() {
    start(0);
    MachineAddress first = addresses.getFirst();
    Handshake.Epoch later = new Handshake.Epoch(EPOCH.number() + 1, 1, EPOCH.memberKey());
    MachineNetwork ofLaterEpoch = create(new Handshake("one", "others", 1, 99, later), TLS);
    assertDoesNotThrow(
        () -> ofLaterEpoch.call(first, Service.STATUS, REQUEST, TIMEOUT_MILLIS).join());
    MachineAddress namesake = new MachineAddress(77, first.name(), first.endpoint());
    assertFails(
        Kind.MISMATCH,
        "is not this m0",
        ofLaterEpoch.call(namesake, Service.STATUS, REQUEST, TIMEOUT_MILLIS));
    MachineNetwork ofSameEpoch = create(new Handshake("one", "others", 1, 99, EPOCH), TLS);
    assertFails(Kind.MISMATCH, "its layout", call(ofSameEpoch, Service.STATUS));
  }

  @Test
  void clientWithoutACertificateGetsNoHandshake() throws Exception {
    start(0);
    SSLContext anonymous = SSLContext.getInstance(PinnedTls.PROTOCOL);
    anonymous.init(null, new TrustManager[] {TLS.trustManager()}, null);
    try (Socket socket =
        anonymous
            .getSocketFactory()
            .createSocket("127.0.0.1", addresses.getFirst().endpoint().port())) {
      assertThrows(IOException.class, () -> new DataInputStream(socket.getInputStream()).readInt());
    }
  }

  @Test
  void epochBoundServicesNeedTheSameEpochShardsAndKey() {
    start(0);
    Map.of(
            "it is in epoch 1", command(new Handshake.Epoch(2, 2, KEY)),
            "its shard count is 2", command(new Handshake.Epoch(1, 4, KEY)),
            "its member key", command(new Handshake.Epoch(1, 2, TestCommittee.key(2).publicKey())),
            "does not take part", command(null))
        .forEach((cause, caller) -> {
          assertFails(Kind.MISMATCH, cause, call(caller, Service.CREDITS));
          assertArrayEquals(REQUEST, call(caller, Service.STATUS).join());
          assertTrue(String.valueOf(caller.problem(0)).contains(cause));
        });
    assertEquals(4, handled.get());
  }

  @Test
  void openCallsAreBoundedAndFailWithTheirMachineWhichIsReconnected() {
    MachineNetwork machine = start(0);
    MachineNetwork caller = start(1);
    List<CompletableFuture<byte[]>> open =
        Stream.generate(() -> call(caller, Service.TRANSFER)).limit(CallClient.CALLS_MAX).toList();
    assertFails(Kind.OVERLOADED, "too many calls", call(caller, Service.STATUS));
    machine.shutdown().join();
    open.forEach(call -> assertFails(Kind.UNREACHABLE, "m0", call));
    assertFalse(caller.isConnected(0));

    start(0);
    Await.until(() -> caller.isConnected(0));
    assertArrayEquals(REQUEST, call(caller, Service.CREDITS).join());
    assertNull(caller.problem(0));
  }

  /** Records the streams of a machine, and why the outgoing ones close. */
  private static final class Streams implements MachineStreams.Listener {
    final List<MachineStreams.Stream> outgoing = new CopyOnWriteArrayList<>();
    final List<String> reasons = new CopyOnWriteArrayList<>();
    final CompletableFuture<Void> resumed = new CompletableFuture<>();

    @Override
    public MachineStreams.Receiver onConnected(int machine, MachineStreams.Stream stream) {
      outgoing.add(stream);
      return receiver(reasons::add);
    }

    @Override
    public MachineStreams.Receiver onAccepted(int machine, MachineStreams.Stream stream) {
      return receiver(_ -> {});
    }

    /** Any message pauses the machine's event loop until it is resumed. */
    private MachineStreams.Receiver receiver(Consumer<String> onClosed) {
      return new MachineStreams.Receiver() {
        @Override
        public void onMessage(DirectBuffer buffer, int offset, int length) {
          resumed.join();
        }

        @Override
        public void onClosed(String reason) {
          onClosed.accept(reason);
        }
      };
    }
  }

  @Test
  void streamToAPausedMachineIsBoundedClosedAndReplaced() {
    List<Streams> streams = List.of(new Streams(), new Streams());
    for (int machine = 0; machine < 2; machine++) {
      MachineNetwork network = create(handshake(machine, EPOCH), TLS);
      network.onStreams(streams.get(machine));
      listen(network, machine);
    }
    Streams sender = streams.getFirst();
    try {
      Await.until(() -> !sender.outgoing.isEmpty());
      MachineStreams.Stream stream = sender.outgoing.getFirst();
      UnsafeBuffer bytes = new UnsafeBuffer(new byte[1_000]);
      assertFalse(stream.send(bytes, 0, bytes, 0, 1_000, 1_000));
      assertTrue(stream.send(bytes, 0, bytes, 0, 1_000, 2_000));
      stream.flush();
      Await.until(() -> !sender.reasons.isEmpty());
      assertTrue(sender.reasons.getFirst().contains("paused"), sender.reasons::toString);
      assertFalse(stream.send(bytes, 0, bytes, 0, 1, 2_000));
    } finally {
      streams.getLast().resumed.complete(null);
    }
    Await.until(() -> sender.outgoing.size() > 1);
  }
}
