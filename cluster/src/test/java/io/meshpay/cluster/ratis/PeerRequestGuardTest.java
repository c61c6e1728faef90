package io.meshpay.cluster.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

final class PeerRequestGuardTest {
  private static final RaftGroupId GROUP = RaftGroupId.randomId();

  private final List<String> events = new ArrayList<>();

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

  /** The group stops after it has reported the given flush indexes. */
  private void acknowledge(long index, List<Long> flushIndexes) {
    Iterator<Long> flushed = flushIndexes.iterator();
    PeerRequestGuard.Storage storage =
        new PeerRequestGuard.Storage() {
          @Override
          public void sync(RaftGroupId group) {}

          @Override
          public long flushIndex(RaftGroupId group) throws IOException {
            if (!flushed.hasNext()) {
              throw new IOException("stopped");
            }
            long next = flushed.next();
            events.add("flushed " + next);
            return next;
          }
        };
    AppendEntriesReplyProto reply =
        AppendEntriesReplyProto.newBuilder()
            .setServerReply(
                RaftRpcReplyProto.newBuilder()
                    .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(GROUP.toByteString())))
            .setResult(AppendEntriesReplyProto.AppendResult.SUCCESS)
            .setMatchIndex(index)
            .build();
    var _ =
        new PeerRequestGuard(RaftPeerId.valueOf("self"), Set.of(GROUP), storage)
            .interceptCall(
                new RecordedCall(),
                new Metadata(),
                (call, _) -> {
                  call.sendMessage(reply);
                  return new ServerCall.Listener<>() {};
                });
  }

  private final class RecordedCall extends ServerCall<Object, Object> {
    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(Object message) {
      events.add("sent");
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
