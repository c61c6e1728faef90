package io.meshpay.load.monitor;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Shows dashboards with Grafana's own front-end code; see grafana/test/render/README.md. */
final class DashboardRenderer implements AutoCloseable {
  private static final Path SCREENSHOTS = GrafanaConfigFiles.ROOT.resolve("target/dashboards");
  private static final Path PROGRAM =
      GrafanaConfigFiles.GRAFANA.resolve("test/render/target/renderer.mjs");

  /** What a dashboard shows, as {@code DashboardReport} in the renderer's protocol.ts. */
  record Page(JsonNode report) {
    List<JsonNode> panels() {
      return report.path("panels").valueStream().toList();
    }

    JsonNode panel(String title) {
      return panels().stream()
          .filter(each -> each.path("title").asString().equals(title))
          .findFirst()
          .orElseThrow(() -> new AssertionError("no panel has the title " + title));
    }

    /** Returns each tile of a panel by its name, as text and colour, such as "Down, red". */
    Map<String, String> tiles(String title) {
      Map<String, String> tiles = new TreeMap<>();
      for (JsonNode tile : panel(title).path("tiles")) {
        String shown = tile.path("text").asString() + ", " + tile.path("colour").asString();
        tiles.merge(tile.path("name").asString(), shown, (one, other) -> one + " and " + other);
      }
      return tiles;
    }

    /** Returns the titles of the panels that have a tile or a cell of some colour. */
    List<String> panelsWith(String colour) {
      return panels().stream()
          .filter(each -> each.findValuesAsString("colour").contains(colour))
          .map(each -> each.path("title").asString())
          .toList();
    }
  }

  private final Process process;

  DashboardRenderer(URI prometheus) throws IOException {
    assertTrue(Files.exists(PROGRAM), PROGRAM + " is missing: run .ci/run dashboards");
    Files.createDirectories(SCREENSHOTS);
    process =
        new ProcessBuilder("node", PROGRAM.toString(), prometheus.toString())
            .redirectError(Redirect.INHERIT)
            .start();
  }

  /** Shows the first screen at some time, and saves it in target/dashboards. */
  Page firstScreen(String file, String committee, Instant time, String screenshot)
      throws IOException {
    return render(file, committee, time, screenshot, /* expandRows= */ false, /* hasMenu= */ false);
  }

  /** Like {@link #firstScreen}, beside Grafana's menu, which is open until the user closes it. */
  Page besideMenu(String file, String committee, Instant time, String screenshot)
      throws IOException {
    return render(file, committee, time, screenshot, /* expandRows= */ false, /* hasMenu= */ true);
  }

  /** Shows a dashboard with all its rows open, and saves it in target/dashboards. */
  Page whole(String file, String committee, Instant time, String screenshot) throws IOException {
    return render(file, committee, time, screenshot, /* expandRows= */ true, /* hasMenu= */ false);
  }

  private Page render(
      String file,
      String committee,
      Instant time,
      String screenshot,
      boolean expandRows,
      boolean hasMenu)
      throws IOException {
    Path dashboard = GrafanaConfigFiles.GRAFANA.resolve("dashboards").resolve(file);
    Map<String, ?> request =
        Map.of(
            "dashboard", dashboard.toAbsolutePath().toString(),
            "variables", Map.of("committee", committee),
            "toMillis", time.toEpochMilli(),
            "rangeSeconds", 300,
            "expandRows", expandRows,
            "dockMenu", hasMenu,
            "screenshot", SCREENSHOTS.resolve(screenshot + ".png").toAbsolutePath().toString());
    process.outputWriter().append(JsonMapper.shared().writeValueAsString(request) + "\n").flush();
    String line = process.inputReader().readLine();
    assertNotNull(line, "the renderer has ended");
    JsonNode report = JsonMapper.shared().readTree(line);
    assertFalse(report.has("error"), line);
    return new Page(report);
  }

  @Override
  public void close() throws IOException {
    process.outputWriter().close();
    process.onExit().join();
  }
}
