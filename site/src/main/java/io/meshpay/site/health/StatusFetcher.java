package io.meshpay.site.health;

import io.meshpay.site.health.SiteServices.Role;
import io.meshpay.site.health.SiteServices.Service;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/** Fetches the {@code /status} pages of a site's services, all at once. Thread-safe. */
public final class StatusFetcher implements AutoCloseable {
  /** Longer than the desk's node waits for its gateway. */
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  private static final int PAGE_BYTES_MAX = 1 << 20;

  /**
   * A status page.
   *
   * @param json a missing node if the service did not answer
   * @param secondsAhead how far its clock is ahead of this machine's; null if unknown
   */
  public record Page(JsonNode json, @Nullable Long secondsAhead) {
    static final Page NONE = new Page(MissingNode.getInstance(), null);
  }

  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .build();

  /**
   * Returns the page of each service. A gateway serves its page only on its own machine, so the
   * desk's page includes it.
   *
   * @param ownPage the desk's page if this is its node; otherwise null
   */
  public Map<Service, Page> fetchAll(
      List<Service> services, @Nullable CompletableFuture<? extends JsonNode> ownPage) {
    Map<Service, CompletableFuture<Page>> requests = new LinkedHashMap<>();
    for (Service each : services) {
      if (each.role() == Role.GATEWAY) {
        requests.put(each, CompletableFuture.completedFuture(Page.NONE));
      } else if (each.role() == Role.DESK && ownPage != null) {
        requests.put(each, ownPage.thenApply(json -> new Page(json, 0L)));
      } else {
        requests.put(each, fetch(each.status(), TIMEOUT));
      }
    }
    Map<Service, Page> pages = new LinkedHashMap<>();
    requests.forEach((service, request) -> pages.put(service, request.join()));
    return pages;
  }

  /** Never fails: whatever is not a status page counts as no answer. */
  CompletableFuture<Page> fetch(URI origin, Duration timeout) {
    var exchange =
        http.sendAsync(
            HttpRequest.newBuilder(origin.resolve("/status")).build(),
            BodyHandlers.limiting(BodyHandlers.ofString(), PAGE_BYTES_MAX));
    return exchange
        .thenApply(StatusFetcher::page)
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(
            _ -> {
              exchange.cancel(true);
              return Page.NONE;
            });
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
