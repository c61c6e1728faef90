package io.meshpay.system.harness;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.client.committee.CommitteeFile;
import io.meshpay.mesh.CloseableLink;
import io.meshpay.mesh.MeshLimits;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.link.NodeConnector;
import io.meshpay.mesh.security.MeshKeyFile;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.mesh.transport.MeshVertx;
import io.meshpay.mesh.transport.TransportChoice;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.MessageLimits;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/** One TCP connection to an authority's machine, encrypted with its mesh key if it has one. */
public final class NodeConnection implements AutoCloseable {
  /** Shared by all tests of the JVM. */
  private static final MeshNetwork NETWORK =
      new MeshNetwork(
          assertDoesNotThrow(() ->
              MeshVertx.open(
                  Vertx.builder().with(new VertxOptions().setUseDaemonThread(true)),
                  TransportChoice.AUTO,
                  null)),
          1);

  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final CloseableLink link;

  /**
   * Connects, or throws a {@link java.util.concurrent.CompletionException}.
   *
   * @param responses called on an event loop
   */
  public NodeConnection(Target target, Consumer<Message> responses) {
    FrameReceiver receiver =
        new FrameReceiver() {
          @Override
          public void onFrame(Link from, DirectBuffer buffer, int offset, int length) {
            try {
              responses.accept(MessageCodec.decode(buffer, offset, length));
            } catch (MalformedMessageException e) {
              ended.completeExceptionally(new AssertionError("a malformed response", e));
            }
            from.completed(1);
          }

          @Override
          public void onUnframed(Link from, long claimedBytes) {
            ended.completeExceptionally(new AssertionError("a frame of " + claimedBytes));
          }

          @Override
          public void onClosed(Link from) {
            ended.complete(null);
          }
        };
    link =
        target
            .connector()
            .connectTcp(MeshSecurity.ANY_NODE, target.address(), receiver)
            .toCompletionStage()
            .toCompletableFuture()
            .join();
  }

  /** Where and how to connect. */
  public record Target(InetSocketAddress address, NodeConnector connector) {
    public static Target of(AuthorityConfig config) throws IOException {
      Committee committee = CommitteeFile.read(config.committee());
      MeshSecurity security =
          MeshSecurity.of(committee, MeshKeyFile.readBeside(config.committee()));
      MeshLimits limits =
          MeshLimits.DEFAULT.withFrameBytesMax(MessageLimits.of(committee).messageBytesMax());
      return new Target(
          new InetSocketAddress(config.mesh().host(), config.mesh().port()),
          new NodeConnector(NETWORK, limits, security.forInterface(null)));
    }
  }

  static Message ask(AuthorityConfig config, Message request, int timeoutSeconds)
      throws IOException {
    CompletableFuture<Message> response = new CompletableFuture<>();
    try (var connection = new NodeConnection(Target.of(config), response::complete)) {
      var _ =
          connection.ended.whenComplete((_, failure) ->
              response.completeExceptionally(new IOException("the connection ended", failure)));
      connection.send(request);
      return response.orTimeout(timeoutSeconds, TimeUnit.SECONDS).join();
    }
  }

  public void send(Message message) {
    byte[] frame = MessageCodec.encode(message);
    link.send(Buffers.of(frame), 0, frame.length);
    link.flush();
  }

  /** Completes when the connection closes, and fails on a malformed response. */
  public CompletableFuture<Void> ended() {
    return ended;
  }

  @Override
  public void close() {
    var _ = link.close();
  }
}
