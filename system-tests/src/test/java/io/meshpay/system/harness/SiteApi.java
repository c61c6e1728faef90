package io.meshpay.system.harness;

import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Calls the operations of docs/reference/site-api.md, such as {@code /till/refund}. At a web node,
 * the caller is a login code. At a gateway, it is what the web node would pass on.
 */
public final class SiteApi {
  private static final Set<Integer> OUTCOME_UNKNOWN = Set.of(0, 429, 503);

  private final String base;

  /** Null for a web node. */
  private final @Nullable String apiToken;

  SiteApi(String base, @Nullable String apiToken) {
    this.base = base;
    this.apiToken = apiToken;
  }

  /** Returns a new idempotency key. */
  public static String newKey() {
    return UUID.randomUUID().toString().replace("-", "");
  }

  /** Returns the recipient of a withdrawal that is collected at the desk with this secret. */
  public static String cashRecipient(String secret) throws NoSuchAlgorithmException {
    byte[] hash = MessageDigest.getInstance("SHA-256").digest(HexFormat.of().parseHex(secret));
    return "cash:" + HexFormat.of().formatHex(hash, 0, 16);
  }

  /** Sends a request once. The body is a map or a JSON tree. */
  public CompletableFuture<Response> send(String path, String caller, Object body) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(base + path))
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(JsonMapper.shared().writeValueAsString(body)));
    return Response.send(
        apiToken == null
            ? request.header("Authorization", "Bearer " + caller)
            : request.headers("Authorization", "Bearer " + apiToken, "X-Caller", caller));
  }

  /** Repeats a request while its outcome is unknown, as the pages do. */
  public Response attempt(String path, String caller, Object body) {
    return Poll.until(
        () -> send(path, caller, body).join(),
        response -> !OUTCOME_UNKNOWN.contains(response.status()));
  }

  /** Like {@link #attempt}, for a request that must succeed. */
  public JsonNode call(String path, String caller, Object body) {
    return attempt(path, caller, body).ok().json();
  }
}
