package io.meshpay.mesh;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.mesh.transport.MeshTransport;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.meshpay.testing.Await;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests TCP backpressure with peers that send too fast, read too slowly, or get responses from two
 * threads.
 */
@Tag("system")
final class TcpBackpressureTest {
  private static final int MESSAGE_BYTES = 1_000;
  private static final MeshLimits LIMITS = MeshLimits.DEFAULT.withFrameBytesMax(4 * 1024);

  @Test
  void frameThatHoldsSeveralRequestsFillsTheWindowAsTheyWould() throws Exception {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(MeshTransport.NIO)) {
      QueueingReceiver holding = new QueueingReceiver();
      holding.weight = 25;
      MeshServer server =
          Futures.result(
              node.network.listenTcp(
                  LoopbackNetworkFixture.ANY_PORT, holding, LIMITS.withFramesUnderWayMax(100)));
      try (RawTcpClient peer = new RawTcpClient(server.port())) {
        sendInBackground(peer, 10, new AtomicLong()).join();
        Await.until(() -> holding.received.get() >= 4);
        awaitStill(holding.received);
        assertEquals(4, holding.received.get());

        Link link = holding.held.element().link();
        assertEquals(100, link.weightMax());
        link.completed(50);
        Await.until(() -> holding.received.get() == 6);
        link.completed(100);
        Await.until(() -> holding.received.get() == 10);
        link.completed(100);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void stalledReceiverBlocksSenderUntilItResumes(MeshTransport transport) throws Exception {
    int frames = 60_000; // 60 MB: more than the sockets' buffers hold
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport)) {
      QueueingReceiver holding = new QueueingReceiver();
      MeshServer server =
          Futures.result(
              node.network.listenTcp(
                  LoopbackNetworkFixture.ANY_PORT, holding, LIMITS.withFramesUnderWayMax(100)));
      try (RawTcpClient peer = new RawTcpClient(server.port())) {
        AtomicLong written = new AtomicLong();
        Thread sender = sendInBackground(peer, frames, written);
        Await.until(() -> holding.received.get() == 100, () -> holding.received + " received");
        // The sender continues until the socket buffers are full, and then blocks in its write.
        awaitStill(written);
        assertEquals(100, holding.received.get());
        assertTrue(written.get() < frames, "the sender was not stopped");
        // At most one read buffer was consumed beyond the window.
        assertTrue(
            node.network.tcpCounters().bytesIn() < 100 * (MESSAGE_BYTES + 4) + 70_000,
            () -> node.network.tcpCounters().bytesIn() + " bytes were read");

        long number = 0;
        while (number < frames) {
          QueueingReceiver.Held next = holding.held.poll();
          if (next == null) {
            LockSupport.parkNanos(1_000);
            continue;
          }
          assertArrayEquals(TestFrames.message(number, MESSAGE_BYTES), next.bytes());
          number++;
          next.link().completed(1);
        }
        sender.join();
        assertEquals(frames, written.get());
        // Counted at the end of each burst.
        Await.until(
            () -> node.network.tcpCounters().framesIn() == frames,
            () -> node.network.tcpCounters().framesIn() + " counted");
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void sendsBulkMessageAboveTheLimitForRequests(MeshTransport transport) throws Exception {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport)) {
      QueueingReceiver holding = new QueueingReceiver();
      MeshServer server =
          Futures.result(node.network.listenTcp(LoopbackNetworkFixture.ANY_PORT, holding, LIMITS));
      try (RawTcpClient peer = new RawTcpClient(server.port())) {
        peer.send(TestFrames.message(0, MESSAGE_BYTES));
        Await.until(() -> !holding.held.isEmpty(), () -> "no request");
        Link link = holding.held.remove().link();
        assertEquals(64 * 1024, link.bulkBytesMax());
        UnsafeBuffer response = new UnsafeBuffer(TestFrames.message(1, link.bulkBytesMax() + 1));
        assertThrows(
            IllegalArgumentException.class, () -> link.send(response, 0, response.capacity()));

        link.send(response, 0, link.bulkBytesMax());
        link.flush();
        link.completed(1);

        assertArrayEquals(Arrays.copyOf(response.byteArray(), link.bulkBytesMax()), peer.receive());
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void repeatedPauseAndResumeNeverStalls(MeshTransport transport) throws Exception {
    int framesEach = 15_000;
    Random random = Seed.random();
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport)) {
      QueueingReceiver holding = new QueueingReceiver();
      MeshServer server =
          Futures.result(
              node.network.listenTcp(
                  LoopbackNetworkFixture.ANY_PORT, holding, LIMITS.withFramesUnderWayMax(3)));
      AtomicBoolean stopped = new AtomicBoolean();
      Thread answering = answerInBackground(holding, stopped, random);
      Thread[] senders = new Thread[3];
      Thread[] readers = new Thread[3];
      AtomicLong read = new AtomicLong();
      for (int i = 0; i < 3; i++) {
        RawTcpClient peer = new RawTcpClient(server.port());
        senders[i] = sendInBackground(peer, framesEach, new AtomicLong());
        readers[i] =
            Thread.ofPlatform()
                .start(() -> {
                  try (peer) {
                    for (int number = 0; number < framesEach; number++) {
                      assertArrayEquals(TestFrames.message(number, MESSAGE_BYTES), peer.receive());
                      read.incrementAndGet();
                    }
                  } catch (IOException e) {
                    throw new UncheckedIOException("after " + read + " frames", e);
                  }
                });
      }
      for (int i = 0; i < 3; i++) {
        senders[i].join();
        readers[i].join();
      }
      stopped.set(true);
      answering.join();
      assertEquals(3L * framesEach, read.get());
    }
  }

  @ParameterizedTest
  @EnumSource
  void slowReaderIsClosedAndCounted(MeshTransport transport) throws Exception {
    MeshLimits limits = LIMITS.withOutboundBytesMax(200_000).withFramesUnderWayMax(100_000);
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport)) {
      QueueingReceiver holding = new QueueingReceiver();
      EchoReceiver echo = new EchoReceiver();
      MeshServer slow =
          Futures.result(node.network.listenTcp(LoopbackNetworkFixture.ANY_PORT, holding, limits));
      MeshServer other =
          Futures.result(node.network.listenTcp(LoopbackNetworkFixture.ANY_PORT, echo, limits));
      try (RawTcpClient reader = new RawTcpClient(other.port());
          RawTcpClient peer = new RawTcpClient(slow.port(), 4 * 1024)) {
        peer.send(TestFrames.message(1, 8));
        Await.until(() -> holding.received.get() == 1, () -> "the frame");
        Link link = holding.held.remove().link();
        long sent = 0;
        while (node.network.tcpCounters().slowReadersClosed() == 0) {
          link.send(TestFrames.buffer(TestFrames.message(sent, 4_000)), 0, 4_000);
          link.flush();
          sent++;
          assertTrue(sent < 100_000, "400 MB are kept for a peer that doesn't read");
        }
        Await.until(() -> slow.connections() == 0, () -> "still connected");
        assertFalse(((TcpLink) link).isOpen());
        assertEquals(1, node.network.tcpCounters().slowReadersClosed());
        assertEquals(1, holding.closed.get());
        long dropped = node.network.tcpCounters().droppedOut();
        assertTrue(dropped > 0);
        // Further messages to this peer are dropped and counted, without an error.
        link.send(TestFrames.buffer(TestFrames.message(1, 8)), 0, 8);
        link.flush();
        link.completed(1);
        assertEquals(dropped + 1, node.network.tcpCounters().droppedOut());
        reader.send(TestFrames.message(1, 8));
        assertArrayEquals(TestFrames.message(1, 8), reader.receive());
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void readingPausesWhilePeerDoesNotRead(MeshTransport transport) throws Exception {
    int frames = 60_000;
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport)) {
      MeshServer server =
          Futures.result(
              node.network.listenTcp(LoopbackNetworkFixture.ANY_PORT, new EchoReceiver(), LIMITS));
      try (RawTcpClient peer = new RawTcpClient(server.port())) {
        AtomicLong written = new AtomicLong();
        Thread sender = sendInBackground(peer, frames, written);
        awaitStill(written);
        assertTrue(written.get() < frames, "the sender was not stopped");
        for (int number = 0; number < frames; number++) {
          assertArrayEquals(TestFrames.message(number, MESSAGE_BYTES), peer.receive());
        }
        sender.join();
      }
      assertEquals(0, node.network.tcpCounters().slowReadersClosed());
      assertEquals(0, node.network.tcpCounters().droppedOut());
    }
  }

  @ParameterizedTest
  @EnumSource
  void twoThreadsRespondOnOneLink(MeshTransport transport) throws Exception {
    int frames = 40_000;
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport)) {
      QueueingReceiver later = new QueueingReceiver();
      EchoReceiver atOnce = new EchoReceiver();
      FrameReceiver both =
          new FrameReceiver() {
            @Override
            public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
              FrameReceiver one = TestFrames.number(buffer, offset) % 3 == 0 ? atOnce : later;
              one.onFrame(link, buffer, offset, length);
            }

            @Override
            public void onUnframed(Link link, long claimedBytes) {}
          };
      MeshServer server =
          Futures.result(node.network.listenTcp(LoopbackNetworkFixture.ANY_PORT, both, LIMITS));
      AtomicBoolean stopped = new AtomicBoolean();
      Thread answering = answerInBackground(later, stopped, new Random(1));
      try (RawTcpClient peer = new RawTcpClient(server.port())) {
        Thread sender = sendInBackground(peer, frames, new AtomicLong());
        long nextAtOnce = 0;
        long nextLater = 1;
        for (int i = 0; i < frames; i++) {
          byte[] answer = peer.receive();
          long number = TestFrames.number(TestFrames.buffer(answer), 0);
          assertArrayEquals(TestFrames.message(number, MESSAGE_BYTES), answer);
          // Each thread's responses arrive in order.
          if (number % 3 == 0) {
            assertEquals(nextAtOnce, number);
            nextAtOnce += 3;
          } else {
            assertEquals(nextLater, number);
            nextLater += number % 3 == 1 ? 1 : 2;
          }
        }
        sender.join();
      }
      stopped.set(true);
      answering.join();
      assertEquals(frames, node.network.tcpCounters().framesOut());
    }
  }

  /**
   * Completed frames no longer count as in flight, so only their unsent responses show that the
   * peer is behind. These must be written even while the peer's input starves the event loop's
   * tasks.
   */
  @ParameterizedTest
  @EnumSource
  void responsesOfOtherThreadAreWrittenBeforeNextRead(MeshTransport transport) throws Exception {
    int frames = 20_000;
    MeshLimits limits = LIMITS.withOutboundBytesMax(400_000).withFramesUnderWayMax(100);
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport)) {
      QueueingReceiver holding = new QueueingReceiver();
      FrameReceiver answeredMeanwhile =
          new FrameReceiver() {
            @Override
            public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
              holding.onFrame(link, buffer, offset, length);
              Await.until(() -> holding.held.isEmpty());
            }

            @Override
            public void onUnframed(Link link, long claimedBytes) {}
          };
      MeshServer server =
          Futures.result(
              node.network.listenTcp(LoopbackNetworkFixture.ANY_PORT, answeredMeanwhile, limits));
      AtomicBoolean stopped = new AtomicBoolean();
      Thread answering = answerInBackground(holding, stopped, new Random(1));
      try (RawTcpClient peer = new RawTcpClient(server.port())) {
        Thread sender = sendInBackground(peer, frames, new AtomicLong());
        for (int number = 0; number < frames; number++) {
          assertArrayEquals(TestFrames.message(number, MESSAGE_BYTES), peer.receive());
        }
        sender.join();
      } finally {
        stopped.set(true);
        answering.join();
      }
      assertEquals(0, node.network.tcpCounters().slowReadersClosed());
    }
  }

  private static Thread sendInBackground(RawTcpClient peer, int frames, AtomicLong written) {
    return Thread.ofPlatform()
        .start(() -> {
          try {
            for (int number = 0; number < frames; number++) {
              peer.send(TestFrames.message(number, MESSAGE_BYTES));
              written.incrementAndGet();
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  /** Starts a thread that responds in bursts of random size, like a pipeline. */
  private static Thread answerInBackground(
      QueueingReceiver holding, AtomicBoolean stopped, Random random) {
    return Thread.ofPlatform()
        .start(() -> {
          while (!stopped.get()) {
            boolean any = false;
            for (int i = random.nextInt(5); i >= 0; i--) {
              any |= holding.respondToOne();
            }
            if (!any) {
              LockSupport.parkNanos(10_000);
            }
          }
        });
  }

  /** Waits until a count has stopped changing. */
  private static void awaitStill(AtomicLong count) {
    long[] last = {count.get(), System.nanoTime()};
    Await.until(
        () -> {
          long now = count.get();
          if (now != last[0]) {
            last[0] = now;
            last[1] = System.nanoTime();
          }
          return now > 0 && System.nanoTime() - last[1] > 300_000_000;
        },
        () -> "still counting");
  }
}
