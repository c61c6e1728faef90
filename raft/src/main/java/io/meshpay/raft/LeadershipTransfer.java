package io.meshpay.raft;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.io.IOException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Asks Ratis to make another peer the leader, and gives that peer its full time. Ratis does not
 * cancel the timer of a finished transfer, and that timer fails whichever transfer is pending when
 * it fires (TransferLeadership.start). The election may still succeed after such a timeout.
 *
 * <p>A transfer that fails at once gets no timer, and stays pending until the next election. The
 * leader would refuse all proposals while its heartbeats prevent that election (RATIS-2834), so it
 * steps down.
 */
final class LeadershipTransfer {
  static final long DURATION_MILLIS_MAX = 5_000;
  private static final long POLL_MILLIS = 10;

  private final RaftServer.Division division;
  private final RaftPeerId target;
  private final long deadlineNanos = System.nanoTime() + MILLISECONDS.toNanos(DURATION_MILLIS_MAX);

  LeadershipTransfer(RaftServer.Division division, RaftPeerId target) {
    this.division = division;
    this.target = target;
  }

  /** TransferLeadership.PendingRequest.complete reports its result only in the message. */
  static boolean isTimeout(@Nullable Throwable failure) {
    return failure instanceof TransferLeadershipException
        && String.valueOf(failure.getMessage()).contains("TIMED_OUT");
  }

  /** Blocks until the transfer has succeeded or failed. */
  RaftClientReply run() throws IOException {
    RaftClientReply reply = transfer();
    return isTimeout(reply.getException()) ? retryUntilElected(reply) : reply;
  }

  private RaftClientReply retryUntilElected(RaftClientReply timeout) throws IOException {
    while (!target.equals(division.getInfo().getLeaderId())) {
      if (remainingNanos() <= 0) {
        return timeout;
      }
      if (division.getInfo().isLeader()) {
        // NotLeaderException is no refusal: the election may have just begun.
        RaftClientReply reply = transfer();
        if (reply.getException() instanceof TransferLeadershipException refusal
            && !isTimeout(refusal)) {
          return reply;
        }
      }
      LockSupport.parkNanos(MILLISECONDS.toNanos(POLL_MILLIS));
    }
    return RaftClientReply.newBuilder().setRequest(request(target)).setSuccess().build();
  }

  private RaftClientReply transfer() throws IOException {
    RaftClientReply reply;
    try {
      reply = send(request(target));
    } catch (CompletionException e) {
      // TransferLeadership.start throws while the peer's LogAppender is being restarted.
      stepDown();
      throw new IOException("the leader could not start the election, and has stepped down", e);
    }
    if (reply.getException() instanceof TransferLeadershipException refusal
        && String.valueOf(refusal.getMessage()).contains("COMPLETED_EXCEPTIONALLY")) {
      stepDown();
    }
    return reply;
  }

  private void stepDown() throws IOException {
    var _ = send(request(null));
  }

  private RaftClientReply send(TransferLeadershipRequest request) throws IOException {
    return division.getRaftServer().transferLeadershipAsync(request).join();
  }

  /** Without a new leader, the request is to step down. */
  private TransferLeadershipRequest request(@Nullable RaftPeerId newLeader) {
    // Zero would select the default timeout of Ratis.
    long timeoutMillis = Math.max(1, NANOSECONDS.toMillis(remainingNanos()));
    return new TransferLeadershipRequest(
        ClientId.randomId(),
        division.getId(),
        division.getMemberId().getGroupId(),
        0,
        newLeader,
        timeoutMillis);
  }

  private long remainingNanos() {
    return deadlineNanos - System.nanoTime();
  }
}
