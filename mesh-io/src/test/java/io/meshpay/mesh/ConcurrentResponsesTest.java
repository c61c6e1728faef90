package io.meshpay.mesh;

import static io.meshpay.mesh.Futures.result;
import static io.meshpay.mesh.LoopbackNetworkFixture.ANY_PORT;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.mesh.transport.MeshTransport;
import io.meshpay.protocol.transport.Link;
import io.meshpay.testing.Await;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Checks links on which several threads respond at once, as the shards of a cluster do. */
final class ConcurrentResponsesTest {
  private static final int THREADS = 4;

  private final QueueingReceiver server = new QueueingReceiver();
  private final QueueingReceiver client = new QueueingReceiver();

  /**
   * Answers one request with many numbered messages from each thread, and checks that all arrive.
   */
  private void check(Link link, int messagesPerThread) throws InterruptedException {
    link.send(new UnsafeBuffer(new byte[1_000]), 0, 1_000);
    link.flush();
    Await.until(() -> !server.held.isEmpty());
    Link shared = server.held.remove().link();
    shared.allowConcurrentResponses();
    List<Thread> threads = new ArrayList<>();
    for (int thread = 0; thread < THREADS; thread++) {
      long first = (long) thread * messagesPerThread;
      threads.add(Thread.ofPlatform().start(() -> send(shared, first, messagesPerThread)));
    }
    Set<Long> seen = new HashSet<>();
    while (seen.size() < THREADS * messagesPerThread) {
      Await.until(() -> !client.held.isEmpty());
      QueueingReceiver.Held next = client.held.remove();
      assertTrue(seen.add(next.message().getLong(0)));
      next.link().completed(1);
    }
    for (Thread thread : threads) {
      thread.join();
    }
    shared.completed(1);
  }

  private static void send(Link link, long first, int count) {
    UnsafeBuffer message = new UnsafeBuffer(new byte[Long.BYTES]);
    for (long number = first; number < first + count; number++) {
      message.putLong(0, number);
      link.send(message, 0, Long.BYTES);
      link.flush();
    }
  }

  @Test
  void noResponseIsLostOrRepeatedOnTcp() throws InterruptedException {
    try (LoopbackNetworkFixture fixture = LoopbackNetworkFixture.on(MeshTransport.NIO)) {
      int port = result(fixture.network.listenTcp(ANY_PORT, server, MeshLimits.DEFAULT)).port();
      InetSocketAddress address = new InetSocketAddress(ANY_PORT.getAddress(), port);
      check(result(fixture.network.connectTcp(address, client, MeshLimits.DEFAULT)), 5_000);
    }
  }

  @Test
  void noResponseIsLostOrRepeatedOnUdp() throws InterruptedException {
    try (LoopbackNetworkFixture fixture = LoopbackNetworkFixture.on(MeshTransport.NIO)) {
      int port = result(fixture.network.bindUdp(ANY_PORT, server, MeshLimits.DEFAULT)).port();
      InetSocketAddress address = new InetSocketAddress(ANY_PORT.getAddress(), port);
      // Few enough for the socket's buffer and the amplification limit.
      check(result(fixture.network.connectUdp(address, client, MeshLimits.DEFAULT)), 20);
    }
  }
}
