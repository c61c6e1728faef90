package io.meshpay.cli.demo;

import io.meshpay.web.config.WebConfig;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.net.NetSocket;
import java.util.Set;

/**
 * Passes requests and WebSockets to the demo's web node with their Host and Origin, so that its
 * origin check still applies. Its only change to a response is that this origin, and no other, may
 * frame the wallet and the till.
 */
final class WebNodeProxy {
  private static final Set<String> FRAMED = Set.of("/", "/till");
  private static final String POLICY = "Content-Security-Policy";
  private static final int SWITCHING_PROTOCOLS = 101;
  private static final int CONNECTIONS_MAX = 256;

  private final HttpClient client;
  private final WebConfig.Listener node;

  WebNodeProxy(Vertx vertx, WebConfig.Listener node) {
    client = vertx.createHttpClient(new PoolOptions().setHttp1MaxSize(CONNECTIONS_MAX));
    this.node = node;
  }

  void forward(HttpServerRequest request) {
    request.pause();
    client
        .request(request.method(), node.port(), node.host(), request.uri())
        .compose(upstream -> send(request, upstream))
        .compose(answer -> reply(request, answer))
        // The pages treat a lost connection as an unknown outcome, which it is.
        .onFailure(_ -> request.connection().close());
  }

  private static Future<HttpClientResponse> send(
      HttpServerRequest request, HttpClientRequest upstream) {
    // The futures report failures. Without a handler, Vert.x logs every WebSocket that closes.
    upstream.exceptionHandler(_ -> {}).headers().setAll(request.headers());
    if (request.headers().contains("Content-Length")
        || request.headers().contains("Transfer-Encoding")) {
      return upstream.send(request);
    }
    request.resume();
    return request.headers().contains("Upgrade", "websocket", /* caseInsensitive= */ true)
        ? upstream.connect()
        : upstream.send();
  }

  private static Future<Void> reply(HttpServerRequest request, HttpClientResponse answer) {
    HttpServerResponse response = request.response().setStatusCode(answer.statusCode());
    response.headers().setAll(answer.headers());
    if (answer.statusCode() == SWITCHING_PROTOCOLS) {
      NetSocket node = answer.netSocket().pause();
      return request
          .toNetSocket()
          .compose(browser -> Future.join(browser.pipeTo(node), node.pipeTo(browser)))
          .onFailure(_ -> node.close())
          .mapEmpty();
    }
    String policy = answer.getHeader(POLICY);
    if (policy != null && FRAMED.contains(String.valueOf(request.path()))) {
      response
          .putHeader(POLICY, policy.replace("frame-ancestors 'none'", "frame-ancestors 'self'"))
          .putHeader("X-Frame-Options", "SAMEORIGIN");
    }
    // A pipe would log an exception if the browser leaves during the response.
    return answer.body().compose(response::end);
  }
}
