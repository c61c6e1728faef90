package io.meshpay.committee.command;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/** Fetches the status pages of a committee's authorities, from every machine of a cluster. */
final class StatusPageClient implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final int STATUS_BYTES_MAX = 1 << 20;
  private static final JsonNode MISSING = MissingNode.getInstance();

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Committee committee;

  StatusPageClient(Committee committee) {
    this.committee = committee;
  }

  /**
   * Fetches an authority's page. Completes with a missing node if no machine serves the page of
   * this authority.
   *
   * @param httpPort the HTTP port at the authority's endpoint; a cluster's machines are also asked
   *     at their client port + 1
   */
  CompletableFuture<JsonNode> fetch(int authority, int httpPort) {
    Set<String> addresses = new LinkedHashSet<>();
    Endpoint endpoint = committee.members().get(authority).endpoint();
    if (!endpoint.isAnywhere()) {
      addresses.add(address(endpoint, httpPort));
    }
    committee.machines(authority).forEach(each -> addresses.add(address(each, each.port() + 1)));
    String name = committee.members().get(authority).name();
    List<CompletableFuture<JsonNode>> pages =
        addresses.stream().map(address -> fetch(address, name)).toList();
    return pages.stream()
        .reduce(
            CompletableFuture.completedFuture(MISSING),
            (first, second) -> first.thenCombine(second, StatusPageClient::preferVoting));
  }

  private CompletableFuture<JsonNode> fetch(String address, String name) {
    return CompletableFuture.completedFuture("http://" + address + "/status")
        .thenApply(uri -> HttpRequest.newBuilder(URI.create(uri)).build())
        .thenCompose(
            request ->
                http.sendAsync(
                    request, BodyHandlers.limiting(BodyHandlers.ofString(), STATUS_BYTES_MAX)))
        .thenApply(response -> JsonMapper.shared().readTree(response.body()))
        .thenApply(
            page ->
                page.path("committeeId").asString("").equals(committee.id().toHex())
                        && page.path("name").asString("").equals(name)
                    ? page
                    : MISSING)
        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(unreachable -> MISSING);
  }

  /**
   * Builds text instead of an {@link Endpoint}, because port 65535 + 1 must only fail to connect.
   */
  private static String address(Endpoint endpoint, int port) {
    String text = endpoint.toString();
    return text.substring(0, text.lastIndexOf(':') + 1) + port;
  }

  /** A machine that is starting or cut off says nothing about a cluster that votes without it. */
  private static JsonNode preferVoting(JsonNode first, JsonNode second) {
    return first.isMissingNode() || (!isVoting(first) && isVoting(second)) ? second : first;
  }

  private static boolean isVoting(JsonNode page) {
    return page.path("state").asString("").equals("VOTING");
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
