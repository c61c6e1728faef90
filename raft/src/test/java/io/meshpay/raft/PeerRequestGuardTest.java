package io.meshpay.raft;

import static org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult.INCONSISTENCY;
import static org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult.SUCCESS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

final class PeerRequestGuardTest {
  private static final RaftGroupId GROUP = RaftGroupId.randomId();
  private static final RaftGroupIdProto GROUP_ID =
      RaftGroupIdProto.newBuilder().setId(GROUP.toByteString()).build();
  private static final RaftPeerId SELF = RaftPeerId.valueOf("self");
  private static final long NO_INDEX = -1;

  private static final long LEADERS_TERM = 3;

  private final List<String> events = new ArrayList<>();

  /** The replica's term once it has reported a flush index. */
  private long termAfterFlush = LEADERS_TERM;

  @Test
  void nothingIsAcknowledgedOnceTheTermHasChanged() {
    termAfterFlush = LEADERS_TERM + 1;
    acknowledge(7, List.of(7L));
    assertEquals(List.of("flushed 7", "NOT_LEADER in term 4"), events);
    assertEquals(NO_INDEX, new Stream(guard(List.of(9L))).beat(7, SUCCESS));
  }

  @Test
  void anAcknowledgementWaitsForTheFsync() {
    acknowledge(7, List.of(5L, 6L, 7L));
    assertEquals(List.of("flushed 5", "flushed 6", "flushed 7", "sent"), events);
  }

  @Test
  void aReplicaThatStopsBeforeTheFsyncAcknowledgesNothing() {
    acknowledge(7, List.of(6L));
    assertEquals(List.of("flushed 6", "UNAVAILABLE"), events);
  }

  @Test
  void aHeartbeatAcknowledgesOnlyWhatMatchesAndIsDurable() {
    Stream heartbeats = new Stream(guard(List.of(9L, 5L)));
    assertEquals(7, heartbeats.beat(7, SUCCESS));
    assertEquals(5, heartbeats.beat(7, SUCCESS));
    assertEquals(NO_INDEX, heartbeats.beat(7, INCONSISTENCY));
    assertEquals(NO_INDEX, heartbeats.beat(7, SUCCESS), "the group has stopped");
  }

  @Test
  void aLateReplyDoesNotAcknowledgeALaterHeartbeat() {
    Stream heartbeats = new Stream(guard(List.of(9L)));
    heartbeats.listener.onMessage(request(1, 5).build());
    heartbeats.listener.onMessage(request(2, 7).build());
    assertEquals(NO_INDEX, heartbeats.reply(1, SUCCESS, NO_INDEX));
  }

  private void acknowledge(long index, List<Long> flushIndexes) {
    Stream appends = new Stream(guard(flushIndexes));
    appends.listener.onMessage(request(0, index - 1).build());
    appends.reply(0, SUCCESS, index);
  }

  /** The group stops after it has reported the given flush indexes. */
  private PeerRequestGuard guard(List<Long> flushIndexes) {
    Iterator<Long> flushed = flushIndexes.iterator();
    PeerRequestGuard.Replicas replicas =
        new PeerRequestGuard.Replicas() {
          @Override
          public void sync(RaftGroupId group) {}

          @Override
          public long durableIndex(RaftGroupId group) throws IOException {
            if (!flushed.hasNext()) {
              throw new IOException("stopped");
            }
            long next = flushed.next();
            events.add("flushed " + next);
            return next;
          }

          @Override
          public long term(RaftGroupId group) {
            return events.isEmpty() ? LEADERS_TERM : termAfterFlush;
          }

          @Override
          public void onSnapshotNotification(RaftGroupId group, long term, long firstIndex) {}
        };
    return new PeerRequestGuard(SELF, Set.of(GROUP), replicas);
  }

  private static AppendEntriesRequestProto.Builder request(long callId, long previousIndex) {
    return AppendEntriesRequestProto.newBuilder()
        .setServerRequest(
            RaftRpcRequestProto.newBuilder()
                .setReplyId(SELF.toByteString())
                .setRaftGroupId(GROUP_ID)
                .setCallId(callId))
        .setLeaderTerm(LEADERS_TERM)
        .setPreviousLog(TermIndexProto.newBuilder().setIndex(previousIndex));
  }

  /** A call through the guard, in which the test plays both the leader and Ratis's server. */
  private final class Stream {
    final RecordedCall wire = new RecordedCall();
    final ServerCall.Listener<Object> listener;
    ServerCall<Object, Object> call = wire;

    Stream(PeerRequestGuard guard) {
      listener =
          guard.interceptCall(
              wire,
              new Metadata(),
              (guarded, _) -> {
                call = guarded;
                return new ServerCall.Listener<>() {};
              });
    }

    /** Returns the match index that the leader gets for a heartbeat. */
    long beat(long previousIndex, AppendResult result) {
      listener.onMessage(request(1, previousIndex).build());
      return reply(1, result, NO_INDEX);
    }

    long reply(long callId, AppendResult result, long matchIndex) {
      call.sendMessage(
          AppendEntriesReplyProto.newBuilder()
              .setServerReply(
                  RaftRpcReplyProto.newBuilder().setRaftGroupId(GROUP_ID).setCallId(callId))
              .setResult(result)
              .setIsHearbeat(matchIndex == NO_INDEX)
              .setMatchIndex(matchIndex)
              .build());
      return wire.matchIndex;
    }
  }

  private final class RecordedCall extends ServerCall<Object, Object> {
    long matchIndex;

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(Object message) {
      var reply = (AppendEntriesReplyProto) message;
      events.add(
          reply.getResult() == SUCCESS
              ? "sent"
              : reply.getResult() + " in term " + reply.getTerm());
      matchIndex = reply.getMatchIndex();
    }

    @Override
    public void close(Status status, Metadata trailers) {
      events.add(status.getCode().name());
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public MethodDescriptor<Object, Object> getMethodDescriptor() {
      throw new UnsupportedOperationException();
    }
  }
}
