package io.meshpay.system.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * An HTTP response.
 *
 * @param status 0 if there was none; the body then has the reason
 */
public record Response(URI uri, int status, String body) {
  static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** Long, because the first scrape of a server under load waits for class loading. */
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  public static Response get(String url) {
    return exchange(HttpRequest.newBuilder(URI.create(url)));
  }

  static Response get(String url, @Nullable String token) {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url));
    return exchange(token == null ? request : request.header("Authorization", "Bearer " + token));
  }

  /** HttpClient.sendAsync would complete in the common pool, which other tests may occupy. */
  public static CompletableFuture<Response> send(HttpRequest.Builder builder) {
    return CompletableFuture.supplyAsync(
        () -> exchange(builder), Thread.ofPlatform().daemon()::start);
  }

  private static Response exchange(HttpRequest.Builder builder) {
    HttpRequest request = builder.timeout(TIMEOUT).build();
    try {
      HttpResponse<String> response = CLIENT.send(request, BodyHandlers.ofString());
      return new Response(request.uri(), response.statusCode(), response.body());
    } catch (IOException e) {
      return new Response(request.uri(), 0, e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted during " + request, e);
    }
  }

  /** Asserts the status 200. */
  public Response ok() {
    assertEquals(200, status, this::toString);
    return this;
  }

  /** Returns the body, or an empty object if the body is no JSON object. */
  public JsonNode json() {
    return JsonMapper.shared().readTree(body.startsWith("{") ? body : "{}");
  }

  /** Returns the code of a refusal; empty otherwise. */
  public String code() {
    return json().path("code").asString("");
  }
}
