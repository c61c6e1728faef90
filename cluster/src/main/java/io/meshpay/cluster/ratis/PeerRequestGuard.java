package io.meshpay.cluster.ratis;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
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
 * Adds two checks that Raft's safety needs to the requests between Ratis servers.
 *
 * <ul>
 *   <li><b>A request must be addressed to this peer.</b> {@code ServerImplUtils.assertGroup} checks
 *       only the group, and {@code GrpcLogAppender} credits a reply to the peer that it called. A
 *       replacement at its predecessor's address would acknowledge entries in the predecessor's
 *       name, without knowing the terms in which the predecessor voted.
 *   <li><b>A vote is durable before it is sent.</b> {@code AtomicFileOutputStream.close} fsyncs and
 *       renames the file with the term and vote, but does not fsync its directory.
 * </ul>
 */
final class PeerRequestGuard implements ServerInterceptor {
  /** Fsyncs the directory of a group's Raft storage. */
  interface StorageSync {
    void sync(RaftGroupId group) throws IOException;
  }

  private final RaftPeerId self;
  private final StorageSync storage;

  PeerRequestGuard(RaftPeerId self, StorageSync storage) {
    this.self = self;
    this.storage = storage;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    ServerCall<Q, R> syncing =
        new SimpleForwardingServerCall<>(call) {
          @Override
          public void sendMessage(R reply) {
            if (reply instanceof RequestVoteReplyProto vote && vote.getServerReply().getSuccess()) {
              sync(ProtoUtils.toRaftGroupId(vote.getServerReply().getRaftGroupId()));
            }
            super.sendMessage(reply);
          }
        };
    return new SimpleForwardingServerCallListener<>(next.startCall(syncing, headers)) {
      private boolean refused;

      @Override
      public void onMessage(Q request) {
        if (refused) {
          return;
        }
        RaftRpcRequestProto header = headerOf(request);
        if (header != null && header.getReplyId().equals(self.toByteString())) {
          super.onMessage(request);
        } else {
          refused = true;
          call.close(
              Status.FAILED_PRECONDITION.withDescription(
                  "this is the Raft peer " + self + ", and the request is not addressed to it"),
              new Metadata());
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

  private void sync(RaftGroupId group) {
    try {
      storage.sync(group);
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
