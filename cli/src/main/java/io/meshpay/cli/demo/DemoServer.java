package io.meshpay.cli.demo;

import io.meshpay.committee.command.CommandVertx;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.VertxFutures;
import io.meshpay.web.config.WebConfig;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The one origin of the demo. It serves the demo's page and {@link DemoApi} under {@code /demo},
 * and passes everything else to the real web node. Sharing an origin lets the page set up the
 * wallet and read the till's code, so neither they nor the web node need to know of it.
 */
final class DemoServer implements AutoCloseable {
  static final String PAGE = "/demo";

  private static final String RESOURCES = "/io/meshpay/web/demo";
  private static final Pattern FILE = Pattern.compile("/demo/[\\w-]+\\.(js|css|svg)");
  private static final Map<String, String> TYPES =
      Map.of("js", "text/javascript", "css", "text/css", "svg", "image/svg+xml");
  private static final String POLICY =
      "default-src 'self'; object-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  private final Vertx vertx = Vertx.vertx(CommandVertx.options());
  private final String origin;
  private volatile Handler<HttpServerRequest> handler =
      request -> refuse(request, 503, "The demo is starting. Wait until it prints its link.");

  /** Binds the port, and refuses requests until {@link #serve} is called. */
  DemoServer(WebConfig.Listener listener) throws OperatorException, InterruptedException {
    HttpServer server =
        vertx
            .createHttpServer(new HttpServerOptions().setHttp2ClearTextEnabled(false))
            .requestHandler(request -> handler.handle(request));
    try {
      var _ =
          VertxFutures.bound(
              server.listen(listener.port(), listener.host()),
              listener.host() + ":" + listener.port());
    } catch (OperatorException e) {
      close();
      throw OperatorException.refused(e.getMessage() + "; choose another --port or --host");
    }
    origin = listener.origin("http", server.actualPort());
  }

  String origin() {
    return origin;
  }

  void serve(DemoApi api, WebConfig.Listener webNode) {
    WebNodeProxy proxy = new WebNodeProxy(vertx, webNode);
    handler =
        request -> {
          String path = String.valueOf(request.path());
          Matcher file = FILE.matcher(path);
          if (path.startsWith(DemoApi.PREFIX)) {
            api.serve(vertx, request);
          } else if (path.equals(PAGE)) {
            serveFile(request, "/demo.html", "text/html");
          } else if (file.matches()) {
            serveFile(request, path, TYPES.getOrDefault(file.group(1), ""));
          } else {
            proxy.forward(request);
          }
        };
  }

  private static void serveFile(HttpServerRequest request, String name, String type) {
    try (InputStream in = DemoServer.class.getResourceAsStream(RESOURCES + name)) {
      if (in == null) {
        refuse(request, 404, "The demo has no such file. Load its page again.");
        return;
      }
      var _ =
          request
              .response()
              .putHeader("Content-Type", type + "; charset=utf-8")
              .putHeader("Content-Security-Policy", POLICY)
              .putHeader("Cache-Control", "no-store")
              .end(Buffer.buffer(in.readAllBytes()));
    } catch (IOException e) {
      refuse(request, 500, "Cannot read " + name + ". Start the demo again.");
    }
  }

  static void refuse(HttpServerRequest request, int status, String advice) {
    var _ =
        request
            .response()
            .setStatusCode(status)
            .putHeader("Content-Type", "text/plain; charset=utf-8")
            .end(advice + "\n");
  }

  @Override
  public void close() {
    var _ = vertx.close();
  }
}
