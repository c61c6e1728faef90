package io.meshpay.node.http;

import io.meshpay.mesh.transport.BootstrapHook;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.vertx.core.Vertx;
import java.util.function.Consumer;

/**
 * Lets Vert.x servers report each channel as soon as it is accepted. Vert.x itself reports a
 * connection only after its TLS handshake.
 */
public final class AcceptHook {
  private AcceptHook() {}

  /**
   * Returns a view of Vert.x whose new servers report their channels.
   *
   * @param onAccept called on the channel's event loop, before Vert.x has added any handler. It may
   *     close the channel
   */
  public static Vertx wrap(Vertx vertx, Consumer<Channel> onAccept) {
    return new BootstrapHook(
        vertx,
        server -> server.childHandler(before(server.config().childHandler(), onAccept)),
        _ -> {});
  }

  private static ChannelHandler before(ChannelHandler initializer, Consumer<Channel> onAccept) {
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(Channel channel) {
        onAccept.accept(channel);
        if (channel.isOpen()) {
          channel.pipeline().addLast(initializer);
        }
      }
    };
  }
}
