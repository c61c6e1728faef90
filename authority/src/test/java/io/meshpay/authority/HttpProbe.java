package io.meshpay.authority;

import io.meshpay.node.http.JsonTrees;
import io.meshpay.testing.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import tools.jackson.databind.JsonNode;

/** An HTTP client for an authority's health, status and metrics endpoints, for tests. */
public final class HttpProbe implements AutoCloseable {
  private final HttpClient client = HttpClient.newHttpClient();
  private final int port;

  public HttpProbe(int port) {
    this.port = port;
  }

  public HttpResponse<String> get(String path) throws IOException, InterruptedException {
    return send("GET", path);
  }

  public JsonNode json(String path) throws IOException, InterruptedException {
    return JsonTrees.parse(get(path).body());
  }

  public HttpResponse<String> send(String method, String path)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .timeout(Duration.ofSeconds(20))
            .method(method, BodyPublishers.noBody())
            .build();
    return client.send(request, BodyHandlers.ofString());
  }

  /** Polls until the metrics contain this line. */
  void awaitMetric(String line) throws Exception {
    Await.until(() -> get("/metrics").body().lines().anyMatch(line::equals), () -> "no " + line);
  }

  public HttpResponse<byte[]> getAccepting(String path, String accept)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .timeout(Duration.ofSeconds(20))
            .header("Accept", accept)
            .build();
    return client.send(request, BodyHandlers.ofByteArray());
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
