package io.meshpay.system.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.meshpay.node.file.FormatLevel;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Launcher;
import io.meshpay.system.harness.ReleasedData;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.IntNode;

/**
 * Tests that scripts get the same results from this build as from each release. With {@code
 * -Dmeshpay.release=CHECKOUT}, it records that release instead.
 */
final class ReleasedBehaviourIT {
  static final Path FILES = Launcher.ROOT.resolve("system-tests/src/test/resources/behaviour");
  private static final Set<String> LEVEL_FIELDS = Set.of("formatLevel", "formatLevelMax");
  private static final JsonNode LATEST_LEVEL = IntNode.valueOf(FormatLevel.LATEST.number());

  @TempDir private Path folder;

  @Test
  void walletsGatewaysAndClientsBehaveAsReleased() throws Exception {
    assumeTrue(Files.exists(ProductUnderTest.BUNDLER), "the TypeScript client needs Node.js");
    check("committee");
  }

  @Test
  void aSiteBehavesAsReleased() throws Exception {
    check("site");
  }

  @ParameterizedTest
  @CsvSource({"1.0.0, separate", "1.1.0, shared", "1.2.0, separate", "1.3.0, separate"})
  void anUpgradedLedgerKeepsItsRuleForCreditIds(String version, String ids) throws Exception {
    ReleasedData.unpack(version + "/committee.zip", folder);
    Path config = folder.resolve("net/gateway-1/gateway.toml");

    Commands.expect(2, "gateway credit-ids", "--config", config, "--set", "both");
    Commands.expect(
        ids.equals("shared") ? 1 : 0,
        "gateway credit-ids",
        "--config",
        config,
        "--set",
        "separate");

    assertEquals(
        ids, Commands.json(0, "gateway credit-ids", "--config", config).path("status").asString());
  }

  @Test
  void anUnknownLogFormatOnlyCausesAWarning() throws Exception {
    ProcessBuilder builder = Commands.process("gateway run", "--help").redirectErrorStream(true);
    builder.environment().put("MESHPAY_LOG_FORMAT", "plain");
    Process process = builder.start();

    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertEquals(0, process.waitFor(), output);
    assertTrue(output.contains("warning: ignoring MESHPAY_LOG_FORMAT=plain"), output);
  }

  private void check(String script) throws Exception {
    String release = System.getProperty("meshpay.release");
    try (ProductUnderTest product =
        new ProductUnderTest(folder, release == null ? null : Path.of(release))) {
      Map<String, JsonNode> results =
          new BehaviourScript(folder, product).run(FILES.resolve(script + ".script"));
      if (release == null) {
        compare(script, results);
      } else {
        Files.write(
            Files.createDirectories(FILES.resolve(product.releaseVersion()))
                .resolve(script + ".txt"),
            results.entrySet().stream()
                .map(each -> each.getKey() + ": " + each.getValue())
                .toList());
      }
    }
  }

  private static void compare(String script, Map<String, JsonNode> results) throws IOException {
    Set<String> corrections = entries(FILES.resolve("corrections.txt")).keySet();
    corrections.removeIf(each -> !each.contains(" " + script + " "));
    List<String> problems = new ArrayList<>();
    for (String version : versions()) {
      Map<String, String> recorded = entries(FILES.resolve(version).resolve(script + ".txt"));
      assertEquals(recorded.keySet(), results.keySet(), "record " + version + " again");
      results.forEach((step, actual) -> {
        JsonNode released = JsonMapper.shared().readTree(recorded.get(step));
        String name = String.join(" ", version, script, step);
        boolean applies = !step.contains("@") || step.endsWith("@" + version);
        if (applies && !isKept(released, actual) && !corrections.remove(name)) {
          problems.add("%s%n  was %s%n  is  %s".formatted(name, released, actual));
        }
      });
    }
    corrections.forEach(each -> problems.add(each + " does not differ; delete its correction"));
    assertEquals(
        "",
        String.join("\n", problems),
        "restore the released behaviour, unless it was a wrong result");
  }

  private static List<String> versions() throws IOException {
    try (Stream<Path> files = Files.list(FILES)) {
      List<String> versions =
          files
              .filter(Files::isDirectory)
              .map(each -> String.valueOf(each.getFileName()))
              .sorted()
              .toList();
      assertFalse(versions.isEmpty(), "no release is recorded");
      return versions;
    }
  }

  /** Reads lines of the form {@code NAME: TEXT}. */
  private static Map<String, String> entries(Path file) throws IOException {
    Map<String, String> entries = new LinkedHashMap<>();
    for (String line : Files.readAllLines(file)) {
      if (!line.isBlank() && !line.startsWith("#")) {
        String[] parts = line.strip().split(": ", 2);
        assertEquals(2, parts.length, () -> file + " has no text after " + line);
        entries.put(parts[0], parts[1]);
      }
    }
    return entries;
  }

  /** An object may gain fields, and a new installation has this build's format level. */
  private static boolean isKept(JsonNode released, JsonNode actual) {
    if (released.isObject() && actual.isObject()) {
      return released.properties().stream()
          .allMatch(each ->
              LEVEL_FIELDS.contains(each.getKey())
                  ? actual.path(each.getKey()).equals(LATEST_LEVEL)
                  : isKept(each.getValue(), actual.path(each.getKey())));
    }
    if (released.isArray() && actual.isArray()) {
      return released.size() == actual.size()
          && IntStream.range(0, released.size())
              .allMatch(i -> isKept(released.get(i), actual.get(i)));
    }
    return released.equals(actual);
  }
}
