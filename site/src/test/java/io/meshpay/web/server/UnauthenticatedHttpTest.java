package io.meshpay.web.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.web.SecurityDocument;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests every HTTP route in docs/reference/exposure.md without a login. */
@Tag("system")
final class UnauthenticatedHttpTest {
  @TempDir private Path folder;

  private static List<String> found(String pattern, String text) {
    List<String> all =
        Pattern.compile(pattern).matcher(text).results().map(each -> each.group(1)).toList();
    assertTrue(all.size() > 1, pattern);
    return all;
  }

  @Test
  void everyRouteIsListedAndAnswersAsListed() throws Exception {
    Map<String, List<String>> listed = SecurityDocument.table("HTTP routes");
    Map<String, List<String>> routes = new TreeMap<>(listed);
    String settings =
        "[privacy]\nreads = 'owner'\n" + TestWebNode.desk(folder) + TestWebNode.tills(folder);
    try (TestWebNode site = TestWebNode.start(folder, settings)) {
      // A row such as /api/desk/* stands for every operation that has a counter.
      List<String> operations =
          found(
                  "meshpay_web_(\\w+_requests_total\\{operation=\"[a-z-]+)",
                  site.statusPage("/metrics").body())
              .stream()
              .map(series -> "/api/" + series.replaceFirst("_.*\"", "/"))
              .toList();
      for (String path : operations) {
        routes.computeIfAbsent(path, _ -> listed.get(path.replaceFirst("[^/]+$", "*")));
      }
      for (Map.Entry<String, List<String>> route : routes.entrySet()) {
        // The test site lacks some pages, which are served in the same way as the till page.
        String path =
            route
                .getKey()
                .replace("/api/card/*", "/api/card/history")
                .replace("/api/wallet/*", "/api/wallet/withdrawals")
                .replaceFirst("^(/api/.*)\\*", "$1login")
                .replace("*", "wallet-1a2b.js")
                .replaceFirst("^/(desk|console|check)$", "/till");
        List<String> statuses =
            List.of(
                String.valueOf(site.send("GET", path).statusCode()),
                String.valueOf(site.send("POST", path).statusCode()));
        assertEquals(route.getValue().subList(0, 2), statuses, path);
      }
      assertTrue(site.text("/site.json").contains("\"reads\":\"owner\""));

      Path source = Path.of("web/src/main/java/io/meshpay/web/server/SiteRoutes.java");
      List<String> routed =
          found("\"(/[^\"]*[^/\"])\"", Files.readString(SecurityDocument.ROOT.resolve(source)));
      assertEquals(
          List.of(),
          Stream.concat(operations.stream(), routed.stream())
              .filter(path -> !routes.containsKey(path))
              .toList(),
          "routes that docs/reference/exposure.md does not list");
    }
  }
}
