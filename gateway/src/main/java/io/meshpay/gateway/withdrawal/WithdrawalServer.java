package io.meshpay.gateway.withdrawal;

import io.meshpay.gateway.status.GatewayMetrics;
import io.meshpay.mesh.MeshLimits;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.fair.FairQueue;
import io.meshpay.mesh.fair.Sender;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeChain;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.MessageLimits;
import io.meshpay.protocol.message.PayoutRequest;
import io.meshpay.protocol.message.SettlementResponse;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.vertx.core.Future;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The gateway's TCP server for withdrawal requests from the mesh. Requests wait in a fair queue for
 * a pool of workers, which block on the ledger and the authorities. For backpressure, a source that
 * exceeds its share of the queue gets OVERLOADED.
 */
public final class WithdrawalServer implements FrameReceiver, AutoCloseable {
  static final int WAITING_MAX = 1_000;
  static final int WORKERS = 16;

  /** Closes a connection that completes no frame, as an authority does by default. */
  private static final long IDLE_MILLIS = 120_000;

  private static final long CLOSE_SECONDS = 5;

  private final Function<Message.Request, Message.Response> service;
  private final GatewayMetrics metrics;

  /** Null until the server listens. */
  private volatile @Nullable CommitteeChain chain;

  /** Guarded by itself. Authorities send nothing to a gateway, so members have no reserve. */
  private final FairQueue<Runnable> waiting = new FairQueue<>(WAITING_MAX, 0);

  /** Has one task for each waiting request; the fair queue decides which request a task serves. */
  private final ExecutorService worker =
      Executors.newFixedThreadPool(WORKERS, Thread.ofPlatform().name("withdrawals-", 1).factory());

  /**
   * @param service called by several threads at once
   */
  public WithdrawalServer(
      Function<Message.Request, Message.Response> service, GatewayMetrics metrics) {
    this.service = service;
    this.metrics = metrics;
    metrics.addQueue(this::waitingCount);
  }

  private int waitingCount() {
    synchronized (waiting) {
      return waiting.size();
    }
  }

  /**
   * Listens on TCP.
   *
   * @param security wraps this receiver and decrypts incoming frames
   * @return the bound port
   */
  public Future<Integer> listen(
      MeshNetwork network,
      InetSocketAddress address,
      Committee committee,
      UnaryOperator<FrameReceiver> security) {
    chain = committee.chain();
    int bytesMax = MessageLimits.of(committee).messageBytesMax() + PayoutDetails.SEALED_BYTES;
    MeshLimits limits =
        MeshSecurity.withEncryptionOverhead(
                MeshLimits.DEFAULT.withFrameBytesMax(
                    Math.max(MeshLimits.DEFAULT.frameBytesMax(), bytesMax)))
            .withIdleTimeoutMillis(IDLE_MILLIS);
    return network
        .listenTcp(address, security.apply(this), limits)
        .map(server -> server.address().getPort());
  }

  @Override
  public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
    long arrivedNanos = System.nanoTime();
    Message message;
    try {
      message = MessageCodec.decode(buffer, offset, length);
    } catch (MalformedMessageException e) {
      answer(link, new ErrorMessage(0, ErrorCode.MALFORMED, 0, 0));
      return;
    }
    if (!(message instanceof Message.Request request)) {
      link.completed(1); // Not a request, so it needs no response.
      return;
    }
    CommitteeChain served = chain;
    if (served != null && request instanceof LinkRequest wanted) {
      synchronized (link) {
        answer(link, LinkResponse.of(served, wanted));
      }
      return;
    }
    if (!offer(Sender.ofLink(link), () -> serve(link, request, arrivedNanos))) {
      answer(link, WithdrawalDecider.refused(request, ErrorCode.OVERLOADED, 0));
    }
  }

  private boolean offer(Sender sender, Runnable request) {
    synchronized (waiting) {
      if (worker.isShutdown() || !waiting.offer(sender, request)) {
        return false;
      }
      worker.execute(() -> next().run());
      return true;
    }
  }

  private Runnable next() {
    synchronized (waiting) {
      return Objects.requireNonNull(waiting.poll(), "every task must have a queued request");
    }
  }

  private void serve(Link link, Message.Request request, long arrivedNanos) {
    Message.Response response = WithdrawalDecider.refused(request, ErrorCode.NOT_VOTING, 0);
    try {
      response = service.apply(request);
    } finally {
      synchronized (link) { // A link allows one answering thread beside its event loop.
        answer(link, response);
      }
    }
    if (response instanceof SettlementResponse
        && (request instanceof ConfirmationRequest || request instanceof PayoutRequest)) {
      metrics.receiptSent(System.nanoTime() - arrivedNanos);
    }
  }

  private void answer(Link link, Message.Response response) {
    if (response instanceof ErrorMessage refusal) {
      metrics.refused(refusal.code());
    }
    send(link, response);
    link.completed(1);
  }

  @Override
  public void onUnframed(Link link, long claimedBytes) {
    send(link, new ErrorMessage(0, ErrorCode.MALFORMED, 0, 0));
  }

  private static void send(Link link, Message.Response response) {
    MutableDirectBuffer bytes = Buffers.expandable();
    int length = MessageCodec.encode(response, bytes, 0);
    link.send(bytes, 0, length);
    link.flush();
  }

  /** Stops the workers after the requests in flight have finished. */
  @Override
  public void close() {
    synchronized (waiting) {
      worker.shutdown();
    }
    try {
      if (!worker.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
        worker.shutdownNow();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
