package io.meshpay.system.event;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.command.Finding;
import io.meshpay.committee.local.JavaCommand;
import io.meshpay.committee.setup.AuthorityPorts;
import io.meshpay.mesh.FreePorts;
import io.meshpay.site.setup.bundle.Bundle;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.check.SiteCheck;
import io.meshpay.site.setup.install.LinuxHost;
import io.meshpay.system.cluster.LauncherEnvironment;
import io.meshpay.testing.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Checks a built site whose machines are directories, while they fail one after another. */
final class SiteCheckIT {
  private static final String SITE =
      """
      version = 1
      machine = [
        {name = "desk", roles = ["authority", "gateway", "desk", "access-point"]},
        {name = "north", roles = ["authority"]},
        {name = "east", roles = ["authority"]},
        {name = "south", roles = ["authority"]},
      ]
      cashier = [{name = "cashier-1", limit = 100}]
      stall = [{name = "Tea", feePercent = 5, iban = "cash"}]
      event = {name = "Fair", currency = "EUR", country = "DE", timeZone = "Asia/Tokyo", balanceCap = 150}
      organiser = {name = "Association", iban = "cash", logins = ["organiser-1"]}
      web = {domain = "localhost"}
      [network]
      link = "loopback"
      """;

  private final Map<String, Process> processes = new HashMap<>();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @TempDir private Path directory;

  @AfterEach
  void stop() {
    processes.values().forEach(Process::destroyForcibly);
    processes.values().forEach(each -> each.onExit().join());
    http.close();
  }

  @Test
  void itPassesWithoutChangingATotalAndThenNamesEachFailure() throws Exception {
    startSite();
    Await.until(() -> paced(console("money").path("status").asString("").equals("balanced")));
    Await.until(() -> paced(problems(console("health")).equals(List.of("BACKUP_MISSING"))));
    List<String> before = totals();
    for (int number = 1; number <= 2; number++) {
      JsonNode passed = check(0, "desk");
      assertTrue(passed.path("checks").toString().contains("(Asia/Tokyo)"), passed.toString());
      assertTrue(
          passed.toString().contains("test payment " + number + " is final"), passed::toString);
      assertEquals(1, passed.at("/health/failuresTolerated").asInt());
    }
    assertEquals(before, totals());
    Map<String, String> fromNorth = results(check(0, "north"));
    assertEquals(
        List.of("ok", "ok", "untried"),
        List.of("ledger", "links", "payment").stream().map(fromNorth::get).toList());

    kill("south/authority");
    kill("desk/gateway");
    JsonNode degraded = check(1, "desk");
    List<String> expected =
        List.of("SERVICE_DOWN desk", "MACHINE_DOWN south", "NO_SPARE_MACHINE", "BACKUP_MISSING");
    assertEquals(expected, problems(degraded.path("health")));
    Await.until(() -> paced(problems(console("health")).equals(expected)));
    assertEquals("ok", results(degraded).get("payment"));

    kill("east/authority");
    assertEquals("untried", results(check(3, "desk")).get("payment"));
    Path desk = directory.resolve("desk");
    LinuxHost.Programs systemctl =
        command -> new LinuxHost.Exit(command.getLast().contains("gateway") ? 3 : 0, "");
    Finding units =
        new SiteCheck(new LinuxHost(desk, desk, desk, "", systemctl), Duration.ofMillis(100))
            .run(true, null)
            .findings()
            .getFirst();
    assertTrue(
        units.text().startsWith("not active: meshpay-gateway@gateway-1.service;"), units.text());
  }

  @Test
  void aDirectoryWithoutASiteIsAUsageError() {
    assertEquals("USAGE", check(2, "nothing").path("code").asString());
  }

  private void startSite() throws IOException {
    LauncherEnvironment.emulate();
    Files.writeString(
        directory.resolve("site.toml"),
        SITE + "firstPort = " + FreePorts.consecutiveOnLoopback(4 * AuthorityPorts.STRIDE));
    CommandRun.runJson(0, "site", "build", "--dir", directory.toString());
    for (String name : List.of("north", "east", "south", "desk")) {
      Path machine = directory.resolve(name);
      Bundle.read(directory.resolve("bundles/" + name + ".zip")).unpack(machine);
      for (MachineManifest.Service each : MachineManifest.read(machine).machine().services()) {
        String settings = machine.resolve(each.settingsFile()).toString();
        processes.put(
            name + "/" + each.command(),
            new ProcessBuilder(JavaCommand.of(List.of(each.command(), "run", "--config", settings)))
                .redirectErrorStream(true)
                .redirectOutput(machine.resolve(each.directory() + ".log").toFile())
                .start());
      }
    }
  }

  private void kill(String service) throws InterruptedException {
    Objects.requireNonNull(processes.get(service)).destroyForcibly().waitFor();
  }

  private JsonNode check(int exitCode, String machine) {
    String timeout = exitCode == 0 ? "30" : "3";
    return CommandRun.runJson(
        exitCode,
        "site",
        "check",
        "--dir",
        directory.resolve(machine).toString(),
        "--timeout",
        timeout);
  }

  /** Returns every amount of the console's reports. */
  private List<String> totals() throws Exception {
    StringBuilder reports = new StringBuilder();
    for (String operation : List.of("money", "sales", "drawers", "final-report")) {
      JsonNode report = console(operation);
      assertTrue(report.isObject() && !report.has("code"), operation + ": " + report);
      reports.append(report);
    }
    return Pattern.compile("\"\\w*[uU]nits\":\"-?\\d+\"")
        .matcher(reports)
        .results()
        .map(MatchResult::group)
        .toList();
  }

  /** Returns a missing node while the web node does not answer. */
  private JsonNode console(String operation) throws Exception {
    String code =
        JsonMapper.shared()
            .readTree(directory.resolve("keys/logins.json"))
            .path("logins")
            .valueStream()
            .filter(each -> each.path("name").asString().equals("organiser/organiser-1"))
            .findFirst()
            .orElseThrow()
            .path("code")
            .asString();
    String url = MachineManifest.read(directory.resolve("desk")).site().url();
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url + "/api/console/" + operation))
            .header("Authorization", "Bearer " + code)
            .POST(BodyPublishers.ofString("{}"))
            .build();
    try {
      return JsonMapper.shared().readTree(http.send(request, BodyHandlers.ofString()).body());
    } catch (IOException _) {
      return JsonMapper.shared().missingNode();
    }
  }

  /** Keeps a poll from taking the processor from the starting servers. */
  private static boolean paced(boolean holds) {
    LockSupport.parkNanos(holds ? 0 : Duration.ofMillis(200).toNanos());
    return holds;
  }

  private static List<String> problems(JsonNode health) {
    return health
        .path("problems")
        .valueStream()
        .map(
            each ->
                (each.path("code").asString() + " " + each.path("machine").asString("")).strip())
        .toList();
  }

  private static Map<String, String> results(JsonNode report) {
    return report
        .path("checks")
        .valueStream()
        .collect(
            Collectors.toMap(
                each -> each.path("check").asString(),
                each -> each.path("result").asString(),
                (first, _) -> first));
  }
}
