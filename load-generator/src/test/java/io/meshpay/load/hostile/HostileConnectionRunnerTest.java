package io.meshpay.load.hostile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.load.report.HostileConnectionTotals;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests each kind of hostile connection against correct and faulty servers, on a virtual clock. */
final class HostileConnectionRunnerTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000_000_000;
  private static final byte[] REQUEST = request();
  private static final int FRAME_BYTES = Integer.BYTES + REQUEST.length;

  private final HostileConnectionCounters counts = new HostileConnectionCounters();
  private final List<Socket> accepted = Collections.synchronizedList(new ArrayList<>());
  private ServerSocket server;
  private List<InetSocketAddress> targets;
  private long now = 7;

  /** The test server's behavior on each connection. */
  @FunctionalInterface
  private interface ConnectionHandler {
    void serve(Socket socket) throws IOException;
  }

  private static byte[] request() {
    return ByteBuffer.allocate(48).order(ByteOrder.LITTLE_ENDIAN).putLong(0).putLong(1).array();
  }

  @BeforeEach
  void listen() throws IOException {
    server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    targets = List.of((InetSocketAddress) server.getLocalSocketAddress());
  }

  @AfterEach
  void close() throws IOException {
    server.close();
    for (Socket socket : List.copyOf(accepted)) {
      socket.close();
    }
  }

  private void serve(ConnectionHandler handler) {
    Thread.ofVirtual()
        .start(() -> {
          while (!server.isClosed()) {
            try {
              Socket socket = server.accept();
              accepted.add(socket);
              Thread.ofVirtual().start(() -> serve(handler, socket));
            } catch (IOException closed) {
              return;
            }
          }
        });
  }

  private static void serve(ConnectionHandler handler, Socket socket) {
    try {
      handler.serve(socket);
    } catch (IOException gone) {
      // The client may disconnect at any time.
    }
  }

  private static void readAll(Socket socket) throws IOException {
    byte[] bytes = new byte[65_536];
    while (socket.getInputStream().read(bytes) >= 0) {
      // Discards the requests without responding.
    }
  }

  /** Runs turns, advancing the clock by {@code stepNanos} each, until a condition holds. */
  private void turnUntil(ConnectionScenario intruder, long stepNanos, BooleanSupplier condition)
      throws IOException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (!condition.getAsBoolean()) {
      now += stepNanos;
      intruder.turn(now);
      assertTrue(System.nanoTime() < deadline, counts.read()::toString);
    }
  }

  private HostileConnectionTotals of(HostileConnectionKind kind) {
    return counts.read().getOrDefault(kind.text(), HostileConnectionTotals.NONE);
  }

  private SlowReaders slowReaders(int count, long takenBytesMax) {
    return new SlowReaders(count, takenBytesMax, targets, null, REQUEST, counts, now);
  }

  /** Opens slow readers and waits for them to connect, without advancing the clock. */
  private SlowReaders openSlowReaders(int count, long takenBytesMax) throws IOException {
    SlowReaders slow = slowReaders(count, takenBytesMax);
    turnUntil(slow, 0, () -> of(HostileConnectionKind.SLOW_READER).opened() == count);
    return slow;
  }

  @Test
  void aSlowReaderThatIsNotReadFromIsHeldBack() throws IOException {
    serve(socket -> {});
    SlowReaders slow = openSlowReaders(3, Long.MAX_VALUE);
    turnUntil(slow, 2 * MILLI, () -> of(HostileConnectionKind.SLOW_READER).heldBack() == 3);
    slow.end(now);
    assertEquals(new HostileConnectionTotals(3, 0, 3, 0, 0), of(HostileConnectionKind.SLOW_READER));
  }

  @Test
  void aSlowReaderThatIsClosedIsCountedOnce() throws IOException {
    serve(Socket::close);
    SlowReaders slow = openSlowReaders(2, Long.MAX_VALUE);
    turnUntil(slow, MILLI, () -> of(HostileConnectionKind.SLOW_READER).closedByTarget() == 2);
    slow.end(now);
    assertEquals(2, of(HostileConnectionKind.SLOW_READER).opened());
    assertEquals(2, of(HostileConnectionKind.SLOW_READER).closedByTarget());
    assertEquals(0, of(HostileConnectionKind.SLOW_READER).wrong());
  }

  @Test
  void targetWithoutBackpressureCountsAsWrong() throws IOException {
    serve(HostileConnectionRunnerTest::readAll);
    SlowReaders slow = openSlowReaders(1, 100_000);
    turnUntil(slow, MILLI, () -> of(HostileConnectionKind.SLOW_READER).wrong() == 1);
    slow.end(now);
    assertEquals(1, of(HostileConnectionKind.SLOW_READER).opened());
    assertEquals(0, of(HostileConnectionKind.SLOW_READER).closedByTarget());
  }

  @Test
  void slowReadersDoNotExceedTheirRate() throws IOException {
    long[] read = {0};
    serve(socket -> {
      byte[] bytes = new byte[65_536];
      for (int got = 0; got >= 0; got = socket.getInputStream().read(bytes)) {
        synchronized (read) {
          read[0] += got;
        }
      }
    });
    SlowReaders slow = openSlowReaders(4, Long.MAX_VALUE);
    long bytesPerMilli = SlowReaders.REQUESTS_PER_SECOND / 1_000 * (long) FRAME_BYTES;
    for (int milli = 1; milli <= 100; milli++) {
      now += MILLI;
      long due = milli * bytesPerMilli;
      turnUntil(
          slow,
          0,
          () -> {
            synchronized (read) {
              assertTrue(read[0] <= due, "faster");
              return read[0] == due;
            }
          });
    }
    slow.end(now);
  }

  @Test
  void churnOpensAtItsRate() throws IOException {
    serve(socket -> {});
    ConnectionChurn churn =
        new ConnectionChurn(100, new SplittableRandom(1), targets, REQUEST, counts, now);
    turnUntil(churn, 10 * MILLI, () -> now >= SECOND);
    turnUntil(churn, 0, () -> of(HostileConnectionKind.CHURN).opened() >= 99);
    churn.end(now);
    assertEquals(0, of(HostileConnectionKind.CHURN).wrong());
    assertTrue(of(HostileConnectionKind.CHURN).opened() <= 101, counts.read()::toString);
  }

  @Test
  void targetRefusingConnectionsCountsAsWrong() throws IOException {
    server.close();
    ConnectionChurn churn =
        new ConnectionChurn(100, new SplittableRandom(1), targets, REQUEST, counts, now);
    turnUntil(churn, 10 * MILLI, () -> of(HostileConnectionKind.CHURN).wrong() >= 5);
    churn.end(now);
    SlowReaders slow = slowReaders(2, Long.MAX_VALUE);
    turnUntil(slow, MILLI, () -> of(HostileConnectionKind.SLOW_READER).wrong() == 2);
    NewClientProbe newcomers = new NewClientProbe(targets, null, REQUEST, counts, now);
    turnUntil(newcomers, 10 * MILLI, () -> of(HostileConnectionKind.NEWCOMER).wrong() >= 2);
    newcomers.end(now);
    assertEquals(
        0, of(HostileConnectionKind.CHURN).opened() + of(HostileConnectionKind.NEWCOMER).opened());
  }

  @Test
  void probeCountsResponses() throws IOException {
    serve(socket -> {
      byte[] asked = socket.getInputStream().readNBytes(FRAME_BYTES);
      socket.getOutputStream().write(asked);
    });
    NewClientProbe newcomers = new NewClientProbe(targets, null, REQUEST, counts, now);
    for (int came = 1; came <= 3; came++) {
      int all = came;
      now += SECOND;
      turnUntil(newcomers, 0, () -> of(HostileConnectionKind.NEWCOMER).answered() == all);
    }
    newcomers.end(now);
    assertEquals(new HostileConnectionTotals(3, 0, 0, 3, 0), of(HostileConnectionKind.NEWCOMER));
  }

  @Test
  void probeTimeoutCountsAsWrong() throws IOException {
    serve(HostileConnectionRunnerTest::readAll);
    NewClientProbe newcomers = new NewClientProbe(targets, null, REQUEST, counts, now);
    now += SECOND;
    turnUntil(newcomers, 0, () -> of(HostileConnectionKind.NEWCOMER).opened() == 1);
    now += 9 * SECOND;
    newcomers.turn(now);
    assertEquals(0, of(HostileConnectionKind.NEWCOMER).wrong());
    now += 2 * SECOND;
    newcomers.turn(now);
    assertEquals(1, of(HostileConnectionKind.NEWCOMER).wrong());
    newcomers.end(now);
    assertEquals(0, of(HostileConnectionKind.NEWCOMER).answered());
  }
}
