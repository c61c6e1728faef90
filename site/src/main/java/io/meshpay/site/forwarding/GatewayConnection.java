package io.meshpay.site.forwarding;

import io.meshpay.node.run.OperatorException;
import io.meshpay.node.tls.PinnedTls;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.web.config.WebConfig;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Sends blocking requests with an API token to a gateway ({@code docs/reference/gateway-api.yaml}).
 * Thread-safe.
 *
 * <p>After an {@link IOException}, a request may or may not have taken effect, so repeat it with
 * the same idempotency key. The message names addresses, and is meant for the operator.
 */
public final class GatewayConnection implements AutoCloseable {
  /** Shorter than the pages' timeouts, so that a page learns what failed. */
  public static final Duration TIMEOUT = Duration.ofSeconds(8);

  private static final int RESPONSE_BYTES_MAX = 32 << 20;

  /** An HTTP status code and the JSON text of the body, in UTF-8. */
  @SuppressWarnings("ArrayRecordComponent") // An export is forwarded without a copy.
  public record Reply(int status, byte[] body) {
    /** Parses the body. */
    public JsonNode json() throws IOException {
      try {
        return JsonMapper.shared().readTree(body);
      } catch (JacksonException e) {
        throw new IOException(
            "the gateway's response is not JSON; check that web.toml has the gateway's HTTP address",
            e);
      }
    }
  }

  private final URI origin;
  private final Path tokenFile;

  /** Null at the desk's node, where each request has the login of its caller instead. */
  private final @Nullable String authorization;

  private final HttpClient http;

  private GatewayConnection(
      WebConfig.Gateway settings, @Nullable String apiToken, HttpClient http) {
    origin = settings.url();
    tokenFile = settings.tokenFile();
    authorization = apiToken == null ? null : "Bearer " + apiToken;
    this.http = http;
  }

  /** Reads the API token and the certificate. Does not contact the gateway. */
  public static GatewayConnection open(WebConfig.Gateway settings) throws OperatorException {
    return open(settings, readToken(settings.tokenFile()));
  }

  /** Opens a connection to the desk's node instead, which has the gateway's certificate. */
  public static GatewayConnection openToDesk(WebConfig.Gateway settings, URI desk)
      throws OperatorException {
    return open(new WebConfig.Gateway(desk, settings.tokenFile(), settings.certificate()), null);
  }

  private static GatewayConnection open(WebConfig.Gateway settings, @Nullable String apiToken)
      throws OperatorException {
    HttpClient.Builder http =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .connectTimeout(TIMEOUT);
    Path certificate = settings.certificate();
    if (certificate != null) {
      try {
        http.sslContext(PinnedTls.clientContext(certificate));
      } catch (IOException e) {
        throw OperatorException.configuration("gateway.certificate: " + FailureText.describe(e));
      }
    }
    return new GatewayConnection(settings, apiToken, http.build());
  }

  public static String readToken(Path file) throws OperatorException {
    String apiToken;
    try {
      apiToken = SavedText.withoutMark(Files.readString(file)).lines().findFirst().orElse("");
    } catch (IOException e) {
      throw OperatorException.configuration(
          FailureText.unreadable(file, "the gateway's API token", e));
    }
    // The JDK quotes an invalid header value in its exception, which would put it in the log.
    if (!apiToken.matches("[ -~]+")) {
      throw OperatorException.configuration(
          "the first line of "
              + file
              + " is not an API token; copy the file that http.tokenFile or [scopes] names in"
              + " gateway.toml");
    }
    return apiToken;
  }

  /**
   * Calls a site operation.
   *
   * @param path such as {@code /console/sales}
   * @param caller the till's login code or the organiser's name; empty for none
   * @return the result, or the operation's own error with a {@code code} and a {@code message}
   * @throws IOException also if the gateway rejects the API token, which a page must not mistake
   *     for the rejection of its login
   */
  public Reply call(String path, String caller, String json, Duration timeout) throws IOException {
    String encoded = URLEncoder.encode(caller, StandardCharsets.UTF_8).replace("+", "%20");
    HttpRequest.Builder request = postRequest(path, json);
    Reply reply =
        send(
            authorization == null
                ? request.header("Authorization", "Bearer " + encoded)
                : request.header("X-Caller", encoded),
            timeout);
    if (reply.status() != 200 && !reply.json().has("code")) {
      throw unexpected(reply);
    }
    return reply;
  }

  /** Sends a GET request, and returns whatever the gateway responds. */
  public Reply get(String path) throws IOException {
    return send(request(path), TIMEOUT);
  }

  /** Sends a POST request, and returns whatever the gateway responds. */
  public Reply post(String path, String json) throws IOException {
    return send(postRequest(path, json), TIMEOUT);
  }

  /** Explains a response that the caller cannot use. */
  public IOException unexpected(Reply reply) throws IOException {
    JsonNode body = reply.json();
    String reason =
        reply.status() == 401
            ? "it rejects the API token; check " + tokenFile
            : body.path("error").asString(body.path("message").asString(""));
    return new IOException(
        "%s responded with HTTP %d: %s".formatted(peer(), reply.status(), reason));
  }

  private HttpRequest.Builder request(String path) {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(origin + path));
    return authorization == null ? request : request.header("Authorization", authorization);
  }

  private HttpRequest.Builder postRequest(String path, String json) {
    return request(path)
        .header("Content-Type", "application/json")
        .POST(HttpRequest.BodyPublishers.ofString(json));
  }

  private Reply send(HttpRequest.Builder request, Duration timeout) throws IOException {
    // One deadline for the whole exchange, including the response body.
    var exchange =
        http.sendAsync(
            request.build(), BodyHandlers.limiting(BodyHandlers.ofByteArray(), RESPONSE_BYTES_MAX));
    try {
      HttpResponse<byte[]> response = exchange.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      return new Reply(response.statusCode(), response.body());
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException(explain(e), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for " + peer(), e);
    } finally {
      exchange.cancel(true);
    }
  }

  private String peer() {
    return (authorization == null ? "the desk's web node at " : "the gateway at ") + origin;
  }

  private String explain(Exception failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateException) {
        return "the server at "
            + origin
            + " has an untrusted certificate; check the address, and that gateway.certificate is"
            + " the certificate in the gateway's tls.identity";
      }
    }
    return "no response from "
        + peer()
        + "; check that it is running and that web.toml has its HTTP address";
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
