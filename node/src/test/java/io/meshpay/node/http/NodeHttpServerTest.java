package io.meshpay.node.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.node.run.VertxFutures;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.internal.VertxInternal;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NodeHttpServerTest {
  private static final int TIMEOUT_MILLIS = 20_000;

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void startsAndServesWhileTheOtherEventLoopIsBlocked(int contextsInBetween) throws Exception {
    VertxInternal vertx = (VertxInternal) Vertx.vertx(new VertxOptions().setEventLoopPoolSize(2));
    Semaphore release = new Semaphore(0);
    try {
      Context busy = vertx.createEventLoopContext();
      busy.runOnContext(_ -> release.acquireUninterruptibly());
      for (int i = 0; i < contextsInBetween; i++) {
        var _ = vertx.createEventLoopContext();
      }

      int port =
          new NodeHttpServer(
                  vertx, NodeHttpServer.Limits.STATUS_ONLY, request -> request.response().end("up"))
              .listenApartFrom(busy, "127.0.0.1", 0);

      URLConnection page =
          URI.create("http://127.0.0.1:" + port).toURL().openConnection(Proxy.NO_PROXY);
      page.setReadTimeout(TIMEOUT_MILLIS);
      try (InputStream body = page.getInputStream()) {
        assertEquals("up", new String(body.readAllBytes(), StandardCharsets.UTF_8));
      }
    } finally {
      release.release();
      VertxFutures.await(vertx.close(), TIMEOUT_MILLIS);
    }
  }
}
