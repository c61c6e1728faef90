package io.meshpay.raft;

import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/**
 * Adds these checks to the requests between Ratis servers.
 *
 * <ul>
 *   <li><b>A request must be addressed to this peer.</b> {@code ServerImplUtils.assertGroup} checks
 *       only the group, and {@code GrpcLogAppender} credits a reply to the peer that it called. A
 *       replacement at its predecessor's address would acknowledge entries in the predecessor's
 *       name, without knowing the terms in which the predecessor voted.
 *   <li><b>A vote is durable before it is sent.</b> {@code AtomicFileOutputStream.close} fsyncs and
 *       renames the file with the term and vote, but does not fsync its directory.
 *   <li><b>A group gets requests only once it has started.</b> {@code
 *       RaftServerProxy.groupAddAsync} publishes it earlier, and a snapshot notification then makes
 *       {@code RaftServerImpl.start} fail.
 *   <li><b>An entry is durable before it is acknowledged.</b> {@code SegmentedRaftLog.appendImpl}
 *       skips an entry that it already has, without waiting for that entry's fsync. Ratis's flush
 *       index alone does not show it; see {@link PendingTruncations}.
 *   <li><b>An entry is acknowledged only in the term in which it was sent.</b> {@code
 *       RaftServerImpl.appendEntriesAsync} checks the term before it appends, and can meanwhile
 *       vote for a candidate that lacks the entry. The old leader would commit it, and the new one
 *       overwrite it (RATIS-2644).
 *   <li><b>A group appends one request at a time.</b> {@code RaftLogSequentialOps.Runner} throws if
 *       the requests of an old and a new stream overlap.
 *   <li><b>A heartbeat repeats a lost acknowledgement.</b> After a broken stream, {@code
 *       GrpcLogAppender.resetClient} resends nothing, and {@code RaftServerImpl.appendEntriesAsync}
 *       answers heartbeats without a match index. The leader would learn of a stored entry only by
 *       appending another, but it waits for the commit first. A successful heartbeat shows that the
 *       logs match up to its previous entry (Raft paper, section 5.3), so its reply says so.
 *   <li><b>The vote of an empty log counts.</b> {@code LeaderElection.waitForResults} ignores it,
 *       in case the voter has lost its disk (RATIS-1995), so a replica that has never run could not
 *       complete a majority. Here a replica that has lost data does not start. The reply therefore
 *       omits the last entry, which {@code LeaderElection.nonEmptyLog} accepts.
 *   <li><b>A replica learns of every snapshot notification.</b> See {@link
 *       ListenerAdapter#onSnapshotNotification}.
 * </ul>
 */
final class PeerRequestGuard implements ServerInterceptor {
  private static final long FLUSH_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long NO_TERM = -1;

  /** This machine's replicas. */
  interface Replicas {
    /** Makes a group's term and vote durable. */
    void sync(RaftGroupId group) throws IOException;

    /** Returns the index of a group's last fsynced entry, and fails if the group has stopped. */
    long durableIndex(RaftGroupId group) throws IOException;

    /** Returns a group's term after any vote in progress, and fails if the group has stopped. */
    long term(RaftGroupId group) throws IOException;

    /** Reports that a leader asks a group's replica to install a snapshot. */
    void onSnapshotNotification(RaftGroupId group, long leadersTerm, long leadersFirstIndex);
  }

  private final RaftPeerId self;
  private final Set<RaftGroupId> started;
  private final Replicas replicas;
  private final Map<RaftGroupId, Object> appendLocks = new ConcurrentHashMap<>();

  PeerRequestGuard(RaftPeerId self, Set<RaftGroupId> started, Replicas replicas) {
    this.started = started;
    this.self = self;
    this.replicas = replicas;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    GuardedCall<Q, R> guarded = new GuardedCall<>(call);
    return new SimpleForwardingServerCallListener<>(next.startCall(guarded, headers)) {
      private boolean refused;

      @Override
      public void onMessage(Q request) {
        if (refused) {
          return;
        }
        if (request instanceof AppendEntriesRequestProto first && guarded.leadersTerm == NO_TERM) {
          guarded.leadersTerm = first.getLeaderTerm();
        }
        Status verdict = check(headerOf(request));
        if (!verdict.isOk()) {
          refused = true;
          guarded.close(verdict, new Metadata());
        } else if (request instanceof AppendEntriesRequestProto append
            && append.getEntriesCount() > 0) {
          RaftGroupId group = ProtoUtils.toRaftGroupId(append.getServerRequest().getRaftGroupId());
          synchronized (appendLocks.computeIfAbsent(group, _ -> new Object())) {
            super.onMessage(request);
          }
        } else {
          if (request instanceof AppendEntriesRequestProto heartbeat) {
            guarded.lastHeartbeat = heartbeat;
          } else if (request instanceof InstallSnapshotRequestProto install) {
            replicas.onSnapshotNotification(
                ProtoUtils.toRaftGroupId(install.getServerRequest().getRaftGroupId()),
                install.getLeaderTerm(),
                install.getNotification().getFirstAvailableTermIndex().getIndex());
          }
          super.onMessage(request);
        }
      }

      @Override
      public void onHalfClose() {
        if (!refused) {
          super.onHalfClose();
        }
      }
    };
  }

  /** A call that both this class and Ratis's threads may close. */
  private final class GuardedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    volatile @Nullable AppendEntriesRequestProto lastHeartbeat;

    /**
     * The term of the stream's first request; a leader opens new streams in each term. A reply has
     * only the replica's term from before the request, which is lower if the leader is new.
     */
    volatile long leadersTerm = NO_TERM;

    private boolean closed;

    GuardedCall(ServerCall<Q, R> call) {
      super(call);
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
      if (!closed) {
        super.sendHeaders(headers);
      }
    }

    @Override
    @SuppressWarnings("unchecked") // A reply is replaced by one of the same class.
    public void sendMessage(R reply) {
      R sent = reply;
      if (reply instanceof RequestVoteReplyProto vote && vote.getServerReply().getSuccess()) {
        sync(ProtoUtils.toRaftGroupId(vote.getServerReply().getRaftGroupId()));
        sent = (R) vote.toBuilder().clearLastEntry().build();
      } else if (reply instanceof AppendEntriesReplyProto append
          && append.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS) {
        try {
          sent =
              (R)
                  unlessDeposed(
                      append.getIsHearbeat() ? withMatchIndex(append) : awaitFlush(append));
        } catch (IOException e) {
          close(Status.UNAVAILABLE.withDescription(e.getMessage()), new Metadata());
        }
      }
      synchronized (this) {
        if (!closed) {
          super.sendMessage(sent);
        }
      }
    }

    /** Adds the last entry that both matches and is durable to the reply to a heartbeat. */
    private AppendEntriesReplyProto withMatchIndex(AppendEntriesReplyProto reply) {
      AppendEntriesRequestProto heartbeat = lastHeartbeat;
      RaftGroupId group = ProtoUtils.toRaftGroupId(reply.getServerReply().getRaftGroupId());
      if (heartbeat == null
          || heartbeat.getServerRequest().getCallId() != reply.getServerReply().getCallId()
          || !heartbeat.hasPreviousLog()) {
        return reply;
      }
      try {
        long index = Math.min(heartbeat.getPreviousLog().getIndex(), replicas.durableIndex(group));
        return reply.toBuilder().setMatchIndex(index).build();
      } catch (IOException stopped) {
        return reply;
      }
    }

    /** Returns the reply once its entries are durable. */
    private AppendEntriesReplyProto awaitFlush(AppendEntriesReplyProto reply) throws IOException {
      RaftGroupId group = ProtoUtils.toRaftGroupId(reply.getServerReply().getRaftGroupId());
      while (replicas.durableIndex(group) < reply.getMatchIndex()) {
        if (isCancelled()) {
          throw new IOException("the leader has cancelled the call");
        }
        LockSupport.parkNanos(FLUSH_POLL_NANOS);
      }
      return reply;
    }

    /**
     * Turns an acknowledgement into a refusal if the term has changed. This check comes last,
     * because in a later term the durable index may count another leader's entries.
     */
    private AppendEntriesReplyProto unlessDeposed(AppendEntriesReplyProto reply)
        throws IOException {
      long term = replicas.term(ProtoUtils.toRaftGroupId(reply.getServerReply().getRaftGroupId()));
      return term == leadersTerm
          ? reply
          : reply.toBuilder()
              .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
              .setResult(AppendEntriesReplyProto.AppendResult.NOT_LEADER)
              .setTerm(term)
              .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
              .build();
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
      if (!closed) {
        closed = true;
        super.close(status, trailers);
      }
    }
  }

  private Status check(@Nullable RaftRpcRequestProto header) {
    if (header == null || !header.getReplyId().equals(self.toByteString())) {
      return Status.FAILED_PRECONDITION.withDescription(
          "this is the Raft peer " + self + ", and the request is not addressed to it");
    }
    RaftGroupId group = ProtoUtils.toRaftGroupId(header.getRaftGroupId());
    if (group.equals(PeerProbes.GROUP)) {
      return Status.NOT_FOUND;
    }
    return started.contains(group)
        ? Status.OK
        : Status.UNAVAILABLE.withDescription("this replica is not running");
  }

  private void sync(RaftGroupId group) {
    try {
      replicas.sync(group);
    } catch (IOException e) {
      throw Status.INTERNAL
          .withDescription("cannot fsync the vote")
          .withCause(e)
          .asRuntimeException();
    }
  }

  /** Returns null for the requests of Ratis's remote clients, which a cluster does not use. */
  private static @Nullable RaftRpcRequestProto headerOf(Object request) {
    return switch (request) {
      case AppendEntriesRequestProto append -> append.getServerRequest();
      case RequestVoteRequestProto vote -> vote.getServerRequest();
      case InstallSnapshotRequestProto install -> install.getServerRequest();
      case StartLeaderElectionRequestProto election -> election.getServerRequest();
      default -> null;
    };
  }
}
