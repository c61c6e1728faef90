package io.meshpay.raft;

import java.io.IOException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends proposals to the local replica's log, in order, and never retries one.
 *
 * <p>RaftServerImpl.submitClientRequestAsync appends before it returns, so calls from one thread
 * keep their order. It can block on the server's lock, under which Ratis also notifies the
 * listener, so that thread cannot be the caller's. RaftServerProxy's method of the same name would
 * only add a second handoff.
 */
final class ProposalQueue {
  private static final Logger LOG = LoggerFactory.getLogger(ProposalQueue.class);

  private final RaftServer.Division division;
  private final BooleanSupplier stopped;
  private final ThreadPoolExecutor appender;
  private final AtomicLong queuedBytes = new AtomicLong();

  /** RetryCacheImpl.queryCache drops a request whose client id and call id it has seen. */
  private final ClientId client = ClientId.randomId();

  private long nextCallId;

  ProposalQueue(RaftServer.Division division, int shard, BooleanSupplier stopped) {
    this.stopped = stopped;
    this.division = division;
    appender =
        new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(RatisProperties.PENDING_ENTRIES_MAX),
            Thread.ofPlatform().daemon().name("raft-propose-" + shard).factory());
  }

  void propose(byte[] entry, Runnable onFailure) {
    if (queuedBytes.addAndGet(entry.length) > RatisProperties.PENDING_BYTES_MAX
        || !enqueue(entry, onFailure)) {
      queuedBytes.addAndGet(-entry.length);
      onFailure.run();
    }
  }

  private boolean enqueue(byte[] entry, Runnable onFailure) {
    try {
      appender.execute(() -> append(entry, onFailure));
      return true;
    } catch (RejectedExecutionException fullOrClosed) {
      return false;
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The callback handles failures.
  private void append(byte[] entry, Runnable onFailure) {
    queuedBytes.addAndGet(-entry.length);
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(client)
            .setServerId(division.getId())
            .setGroupId(division.getMemberId().getGroupId())
            .setCallId(nextCallId++)
            .setType(RaftClientRequest.writeRequestType())
            .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(entry)))
            .build();
    try {
      // A deposed leader fails its pending requests in LeaderStateImpl.stop.
      ((RaftClientAsynchronousProtocol) division)
          .submitClientRequestAsync(request)
          .whenComplete((reply, failure) -> {
            // A replica that is stopping skips the entries that it commits.
            if (failure != null || !reply.isSuccess() || stopped.getAsBoolean()) {
              LOG.debug("A proposal failed: {}", failure != null ? failure : reply);
              onFailure.run();
            }
          });
    } catch (IOException | RuntimeException e) {
      LOG.debug("A proposal failed", e);
      onFailure.run();
    }
  }

  /** Refuses new proposals. Queued ones fail once the group is closed. */
  void close() {
    appender.shutdown();
  }
}
