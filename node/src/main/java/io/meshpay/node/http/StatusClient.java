package io.meshpay.node.http;

import io.meshpay.mesh.security.MeshKeyFile;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.mesh.security.StatusTokens;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/**
 * The HTTP client for the {@link StatusPages} of any node. It uses no proxy. Thread-safe.
 *
 * <p>The blocking methods serve a caller that needs the answer, and throw if there is none. The
 * {@code poll} methods serve health reports, for which no answer is a result.
 */
public final class StatusClient implements AutoCloseable {
  /**
   * The timeout for a request whose failure would end a load test. On an overloaded machine, the
   * first scrape waits for class loading and competes with the JIT compiler.
   */
  public static final Duration UNDER_LOAD_TIMEOUT = Duration.ofMinutes(2);

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * A request that fails after waiting this long is repeated, because a node closes a connection as
   * idle even while its response is overdue.
   */
  private static final Duration RETRIED_WAIT_MIN = Duration.ofSeconds(1);

  private static final int POLLED_BYTES_MAX = 1 << 20;

  /**
   * The result of a poll.
   *
   * @param json a missing node if the node did not answer
   * @param secondsAhead how far its clock is ahead of this machine's; null if unknown
   */
  public record Page(JsonNode json, @Nullable Long secondsAhead) {
    public static final Page NONE = new Page(MissingNode.getInstance(), null);
  }

  /**
   * What a client needs for a protected status port.
   *
   * @param token null to send none
   * @param trust null for the JDK's roots
   */
  public record Credentials(@Nullable String token, @Nullable SSLContext trust) {
    public static final Credentials NONE = new Credentials(null, null);

    /** Adds the default token of a committee's status ports, unless there is a token already. */
    public Credentials orTokenOf(@Nullable MeshKeys meshKeys) {
      return token == null ? new Credentials(StatusTokens.toSend(meshKeys), trust) : this;
    }

    /** Like {@link #orTokenOf}, with the mesh key beside a committee file if it is readable. */
    public Credentials orTokenBeside(Path committee) {
      try {
        return orTokenOf(MeshKeyFile.readBeside(committee));
      } catch (IOException _) {
        return this;
      }
    }

    private HttpClient newHttpClient() {
      HttpClient.Builder client =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .proxy(HttpClient.Builder.NO_PROXY);
      return (trust == null ? client : client.sslContext(trust)).build();
    }

    private HttpRequest.Builder request(URI uri) {
      HttpRequest.Builder request = HttpRequest.newBuilder(uri);
      return token == null ? request : request.header("Authorization", "Bearer " + token);
    }

    @Override
    public String toString() {
      return "Credentials";
    }
  }

  private final HttpClient http;
  private final String root;
  private final Credentials credentials;

  public StatusClient(String host, int port) {
    this(origin("http", host, port));
  }

  public StatusClient(String origin) {
    this(origin, Credentials.NONE);
  }

  public StatusClient(String origin, Credentials credentials) {
    root = origin;
    this.credentials = credentials;
    http = credentials.newHttpClient();
  }

  public static String origin(String scheme, String host, int port) {
    return scheme
        + "://"
        + (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host)
        + ":"
        + port;
  }

  /** Returns whether the node reports that it is ready; false if it is not listening yet. */
  public boolean isReady() throws InterruptedException {
    return isReady("/ready");
  }

  /** Like {@link #isReady()}, for a server whose readiness probe has another path. */
  public boolean isReady(String path) throws InterruptedException {
    try {
      return get(path, TIMEOUT).statusCode() == 200;
    } catch (IOException notListening) {
      return false;
    }
  }

  /** Fetches {@code /status}. */
  public JsonNode status() throws IOException, InterruptedException {
    return status(TIMEOUT);
  }

  /** Fetches {@code /status} with another timeout. */
  public JsonNode status(Duration timeout) throws IOException, InterruptedException {
    return json("/status", timeout);
  }

  /** Fetches any JSON document. */
  public JsonNode json(String path) throws IOException, InterruptedException {
    return json(path, TIMEOUT);
  }

  private JsonNode json(String path, Duration timeout) throws IOException, InterruptedException {
    try {
      return JsonMapper.shared().readTree(body(path, timeout));
    } catch (JacksonException e) {
      throw new IOException(root + path + " returned invalid JSON", e);
    }
  }

  /** Fetches {@code /metrics}. */
  public String metrics() throws IOException, InterruptedException {
    return metrics(TIMEOUT);
  }

  /** Fetches {@code /metrics} with another timeout. */
  public String metrics(Duration timeout) throws IOException, InterruptedException {
    return body("/metrics", timeout);
  }

  private String body(String path, Duration timeout) throws IOException, InterruptedException {
    var response = get(path, timeout);
    if (response.statusCode() != 200) {
      throw new IOException(root + path + " returned HTTP " + response.statusCode());
    }
    return response.body();
  }

  /** The timeout includes connecting; see {@link HttpRequest.Builder#timeout}. */
  private HttpResponse<String> get(String path, Duration timeout)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    for (long left = timeout.toNanos(); left > 0; left = deadline - System.nanoTime()) {
      long started = System.nanoTime();
      try {
        return http.send(
            credentials.request(URI.create(root + path)).timeout(Duration.ofNanos(left)).build(),
            BodyHandlers.ofString());
      } catch (HttpTimeoutException expired) {
        break;
      } catch (IOException e) {
        if (System.nanoTime() - started < RETRIED_WAIT_MIN.toNanos()) {
          throw e;
        }
      }
    }
    throw new HttpTimeoutException(
        ("%s%s did not respond within %d s, so its process is overloaded or stuck. Check its"
                + " log and the machine's load, stop other programs, and try again")
            .formatted(root, path, timeout.toSeconds()));
  }

  /** Polls {@code /status} of several nodes at once, and returns their pages in the same order. */
  public static CompletableFuture<List<Page>> pollAll(
      List<String> origins, Credentials credentials, Duration timeout) {
    HttpClient http = credentials.newHttpClient();
    var pages =
        origins.stream().map(each -> poll(http, credentials, each, "/status", timeout)).toList();
    return CompletableFuture.allOf(pages.toArray(CompletableFuture<?>[]::new))
        .thenRun(http::shutdownNow)
        .thenApply(_ -> pages.stream().map(CompletableFuture::join).toList());
  }

  /** Never fails: whatever is not a status page counts as no answer. */
  public CompletableFuture<Page> poll(String path, Duration timeout) {
    return poll(http, credentials, root, path, timeout);
  }

  private static CompletableFuture<Page> poll(
      HttpClient http, Credentials credentials, String origin, String path, Duration timeout) {
    try {
      var exchange =
          http.sendAsync(
              credentials.request(URI.create(origin).resolve(path)).build(),
              BodyHandlers.limiting(BodyHandlers.ofString(), POLLED_BYTES_MAX));
      return exchange
          .thenApply(StatusClient::page)
          .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
          .exceptionally(_ -> {
            exchange.cancel(true);
            return Page.NONE;
          });
    } catch (IllegalArgumentException invalidOrigin) {
      return CompletableFuture.completedFuture(Page.NONE);
    }
  }

  private static Page page(HttpResponse<String> response) {
    JsonNode json = JsonMapper.shared().readTree(response.body());
    if (!json.path("state").isString()) {
      return Page.NONE;
    }
    try {
      String date = response.headers().firstValue("Date").orElse("");
      Instant there = DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from);
      return new Page(json, Duration.between(Instant.now(), there).toSeconds());
    } catch (DateTimeException _) {
      return new Page(json, null);
    }
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
