package io.meshpay.committee.local;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * HTTP client for an authority's {@code /ready}, {@code /status} and {@code /metrics} endpoints.
 */
public final class AuthorityHttpClient implements AutoCloseable {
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

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final JsonMapper json = JsonMapper.builder().build();
  private final String root;

  public AuthorityHttpClient(String host, int port) {
    root = "http://" + host + ":" + port;
  }

  /** Returns whether the authority reports that it is ready; false if it is not listening yet. */
  public boolean isReady() throws InterruptedException {
    try {
      return get("/ready", TIMEOUT).statusCode() == 200;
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
    var response = get("/status", timeout);
    if (response.statusCode() != 200) {
      throw new IOException(root + "/status returned HTTP " + response.statusCode());
    }
    try {
      return json.readTree(response.body());
    } catch (JacksonException e) {
      throw new IOException(root + "/status returned invalid JSON", e);
    }
  }

  /** Fetches {@code /metrics}. */
  public String metrics() throws IOException, InterruptedException {
    return metrics(TIMEOUT);
  }

  /** Fetches {@code /metrics} with another timeout. */
  public String metrics(Duration timeout) throws IOException, InterruptedException {
    var response = get("/metrics", timeout);
    if (response.statusCode() != 200) {
      throw new IOException(root + "/metrics returned HTTP " + response.statusCode());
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
            HttpRequest.newBuilder(URI.create(root + path)).timeout(Duration.ofNanos(left)).build(),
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

  @Override
  public void close() {
    http.close();
  }
}
