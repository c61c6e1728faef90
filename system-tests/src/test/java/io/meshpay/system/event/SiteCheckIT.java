package io.meshpay.system.event;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.command.Finding;
import io.meshpay.site.setup.check.SiteCheck;
import io.meshpay.site.setup.install.LinuxHost;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.TestSite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Checks a built site whose machines are directories, while they fail one after another. */
final class SiteCheckIT {
  private static final String EVENT =
      """
      version = 1
      cashier = [{name = "cashier-1", limit = 100}]
      stall = [{name = "Tea", feePercent = 5, iban = "cash"}]
      event = {name = "Fair", currency = "EUR", country = "DE", timeZone = "Asia/Tokyo", balanceCap = 150}
      organiser = {name = "Association", iban = "cash", logins = ["organiser-1"]}
      """;

  @TempDir private Path directory;

  @Test
  void itPassesWithoutChangingATotalAndThenNamesEachFailure() throws Exception {
    try (TestSite site = TestSite.event(directory, EVENT, "desk", "north", "east", "south")) {
      site.start();
      // As during an upgrade, the site works without witnesses, and then with three.
      Poll.until(
          () -> problems(console(site, "health")),
          List.of("LEDGER_COPIES_MISSING desk", "BACKUP_MISSING")::equals);
      assertEquals("warning", results(check(0, "north")).get("copies"));
      site.startWitnesses("desk", "north", "east");
      assertEquals(3, check(0, "north").at("/health/ledgerCopies").asInt());
      site.startWitnesses("south");
      checkWhileMachinesFail(site);
    }
  }

  private void checkWhileMachinesFail(TestSite site) throws Exception {
    Poll.until(() -> console(site, "money").path("status").asString(""), "balanced"::equals);
    Poll.until(() -> problems(console(site, "health")), List.of("BACKUP_MISSING")::equals);
    List<String> before = totals(site);
    for (int number = 1; number <= 2; number++) {
      JsonNode passed = check(0, "desk");
      assertTrue(passed.path("checks").toString().contains("(Asia/Tokyo)"), passed.toString());
      assertTrue(
          passed.toString().contains("test payment " + number + " is final"), passed::toString);
      assertEquals(1, passed.at("/health/failuresTolerated").asInt());
    }
    assertEquals(before, totals(site));
    Map<String, String> fromNorth = results(check(0, "north"));
    assertEquals(
        List.of("ok", "ok", "ok", "untried"),
        List.of("ledger", "copies", "links", "payment").stream().map(fromNorth::get).toList());

    site.authority(4).stop();
    site.gateway().stop();
    JsonNode degraded = check(1, "desk");
    List<String> expected =
        List.of("SERVICE_DOWN desk", "MACHINE_DOWN south", "NO_SPARE_MACHINE", "BACKUP_MISSING");
    assertEquals(expected, problems(degraded.path("health")));
    Poll.until(() -> problems(console(site, "health")), expected::equals);
    assertEquals("ok", results(degraded).get("payment"));

    site.authority(3).stop();
    assertEquals("untried", results(check(3, "desk")).get("payment"));
    Path desk = directory.resolve("desk");
    Path report = directory.resolve("report.txt");
    Commands.json(3, "site check", "--dir", desk, "--timeout", 1, "--report", report);
    String reported = Files.readString(report);
    assertTrue(reported.contains("\nerror quorum: "), reported);
    Commands.json(2, "site check", "--dir", desk, "--report", report);
    assertEquals(reported, Files.readString(report));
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

  private JsonNode check(int exitCode, String machine) {
    String timeout = exitCode == 0 ? "30" : "3";
    return Commands.json(
        exitCode, "site check", "--dir", directory.resolve(machine), "--timeout", timeout);
  }

  /** Returns every amount of the console's reports. */
  private List<String> totals(TestSite site) throws Exception {
    StringBuilder reports = new StringBuilder();
    for (String operation : List.of("money", "sales", "drawers", "final-report")) {
      JsonNode report = console(site, operation);
      assertTrue(!report.isEmpty() && !report.has("code"), operation + ": " + report);
      reports.append(report);
    }
    return Pattern.compile("\"\\w*[uU]nits\":\"-?\\d+\"")
        .matcher(reports)
        .results()
        .map(MatchResult::group)
        .toList();
  }

  private static JsonNode console(TestSite site, String operation) throws Exception {
    String login = site.login("organiser/organiser-1", "code");
    return site.web().api().attempt("/console/" + operation, login, Map.of()).json();
  }

  private static List<String> problems(JsonNode health) {
    return health
        .path("problems")
        .valueStream()
        .map(each ->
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
