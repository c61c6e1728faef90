package io.meshpay.node.http;

import io.meshpay.protocol.file.FailureText;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Serves the manual's static site, which {@code docs/build.sh} builds, under {@code /docs/}. Never
 * add it to the listener of the wallets: its third-party scripts could read their keys.
 */
public final class Manual {
  public static final String BASE = "/docs/";
  public static final String NOT_BUILT =
      "The manual is not installed. In a source checkout, run docs/build.sh; the packages include"
          + " it.";

  /** The path is never decoded, and no segment starts with a dot, so it cannot leave the site. */
  private static final Pattern SAFE_PATH = Pattern.compile("/docs(/[\\w@-][\\w.-]{0,127}){0,8}/?");

  /** The highlighted code has style attributes, and the theme's icons are data URLs. */
  private static final String POLICY =
      "default-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:;"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  private static final String TEXT = "text/plain; charset=utf-8";
  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "json", "application/json",
          "png", "image/png",
          "svg", "image/svg+xml");

  /** A browser opens six connections to a server. */
  private static final int READS_PER_SOURCE_MAX = 12;

  private static final int READS_MAX = 24;

  private record Reply(int code, String type, Buffer body) {
    static Reply text(int code, String text) {
      return new Reply(code, TEXT, Buffer.buffer(text + "\n"));
    }
  }

  private final Path directory;

  /** Bounds the memory of files being read. The server's own limit applies to unsent output. */
  private final SourceQuota reads = new SourceQuota(READS_PER_SOURCE_MAX, READS_MAX);

  private Manual(Path directory) {
    this.directory = directory;
  }

  /** Returns the manual in the launcher's directory. */
  public static Manual installed() {
    return in(Path.of(System.getProperty("meshpay.home", "")));
  }

  /** Returns the manual of a package, which has its own Java runtime, or of a source checkout. */
  public static Manual in(Path home) {
    boolean isPackage = Files.isDirectory(home.resolve("runtime"));
    return new Manual(home.resolve(isPackage ? "manual" : "target/manual"));
  }

  static boolean has(@Nullable String path) {
    return path != null && (path.startsWith(BASE) || path.equals("/docs"));
  }

  /** Returns the file for a URL's path, or null if there is none. It blocks. */
  public @Nullable Path find(String path) {
    if (!path.startsWith(BASE) || !SAFE_PATH.matcher(path).matches()) {
      return null;
    }
    Path file = directory.resolve(path.substring(BASE.length()));
    file = path.endsWith("/") ? file.resolve("index.html") : file;
    return Files.isRegularFile(file) ? file : null;
  }

  /** Responds to a request. Runs on an event loop. */
  public void serve(HttpServerRequest request) {
    String path = String.valueOf(request.path());
    String source = NodeHttpServer.source(request);
    HttpServerResponse response = request.response();
    if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
      response.putHeader("Allow", "GET, HEAD").putHeader("Connection", "close");
      send(response, path, Reply.text(405, "Use GET or HEAD."));
    } else if (!path.startsWith(BASE)) {
      send(response.putHeader("Location", BASE), path, Reply.text(302, "See " + BASE));
    } else if (!reads.tryAcquire(source)) {
      send(response, path, Reply.text(503, "Too many pages are being read. Try again."));
    } else {
      // A hung database can occupy all worker threads just when an operator needs the runbook.
      var reply = CompletableFuture.supplyAsync(() -> read(path), Thread::startVirtualThread);
      var _ =
          Future.fromCompletionStage(reply, Vertx.currentContext())
              .andThen(_ -> reads.release(source))
              .onSuccess(result -> send(response, path, result))
              .onFailure(_ -> response.reset());
    }
  }

  private Reply read(String path) {
    Path found = find(path);
    Path file = found == null ? find(BASE + "404.html") : found;
    if (file == null) {
      return Reply.text(404, NOT_BUILT);
    }
    String name = file.toString();
    String type = TYPES.getOrDefault(name.substring(name.lastIndexOf('.') + 1), TEXT);
    try {
      return new Reply(found == null ? 404 : 200, type, Buffer.buffer(Files.readAllBytes(file)));
    } catch (IOException e) {
      return Reply.text(500, "Cannot read the manual: " + FailureText.describe(e));
    }
  }

  private static void send(HttpServerResponse response, String path, Reply reply) {
    if (response.closed()) {
      return;
    }
    // An asset's name contains a hash of its contents.
    boolean isImmutable = reply.code() == 200 && path.startsWith(BASE + "assets/");
    var _ =
        response
            .setStatusCode(reply.code())
            .putHeader("Content-Type", reply.type())
            .putHeader("Content-Security-Policy", POLICY)
            .putHeader("X-Content-Type-Options", "nosniff")
            .putHeader("Cache-Control", isImmutable ? "max-age=31536000, immutable" : "no-cache")
            .end(reply.body());
  }
}
