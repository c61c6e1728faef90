package io.meshpay.system.released;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.gateway.replication.LogPresence;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.node.file.FormatLevelFile;
import io.meshpay.site.setup.bundle.Bundle;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.install.LinuxHost;
import io.meshpay.site.setup.install.SiteRestore;
import io.meshpay.site.setup.install.SiteUpgrade;
import io.meshpay.site.witness.LogSurvey;
import io.meshpay.site.witness.LogWitness;
import io.meshpay.site.witness.WitnessClient;
import io.meshpay.site.witness.WitnessGroup;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.FileTrees;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.ReleasedData;
import io.meshpay.system.harness.Response;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/**
 * Runs an event that a release left under way, and compares it with its {@code facts.json}. The
 * README next to the data describes the event.
 */
abstract class ReleasedEventFixture {
  static final String ORGANISER = "organiser/olga";
  private static final String CASHIER = "cashier/anna";
  static final String TILL = "till/tea/1";
  private static final String BAR_TILL = "till/bar/1";
  static final String[] WITNESSES = {"m1", "m2", "m3", "m4"};

  /** Their responses do not say that they are repeats, so only the figures show it. */
  private static final Set<String> UNMARKED_REPEATS =
      Set.of(
          "console/move-cash",
          "console/fund-crew",
          "console/import-statement",
          "console/book-entries",
          "console/count-safe",
          "console/write-off",
          "console/undo-write-off",
          "till/basket",
          "till/sold-out");

  /** The fields that depend on the time of the request. */
  private static final Set<String> CLOCK_FIELDS =
      Set.of("ageMillis", "quorumAgeMillis", "atMillis");

  /** A transfer of a pain.001 file: its end-to-end id, its amount and the payee's IBAN. */
  private static final Pattern TRANSFER =
      Pattern.compile("(?s)<EndToEndId>(.*?)<.*?<InstdAmt[^>]*>(.*?)<.*?<IBAN>(.*?)<");

  @TempDir Path folder;
  final Facts outputs = new Facts();
  JsonNode recorded = MissingNode.getInstance();

  void assertReplacementDeskGetsEverything(boolean hasBackup) throws Exception {
    FileTrees.delete(folder.resolve("desk/gateway-1"));
    Path spare = hasBackup ? unpackBackup() : unpackBundle();
    try (TestSite event = startAuthorities()) {
      // The authorities see the copies, although no witness runs.
      assertEquals(LogPresence.POSSIBLE, LogSurvey.ask(MachineManifest.read(spare), spare));
      event.launchWitnesses(WITNESSES);
      // A restore waits only six seconds for the witnesses' election.
      WitnessClient log = new WitnessClient(Objects.requireNonNull(WitnessGroup.read(spare)));
      Poll.until(() -> log.copies().stream().allMatch(each -> each.problem().isEmpty()));
      assertEquals("log", restore(event, spare).path("source").asString());
      assertFigures(event);
      assertRequestsAreRepeats(event);
      event.awaitLedgerCopies();
      assertRecordedLevel(
          Commands.json(0, "gateway status", "--config", spare.resolve("gateway-1/gateway.toml")));
    }
    for (String each : WITNESSES) {
      Path discarded =
          folder.resolve(each).resolve(LogWitness.DIRECTORY).resolve(each + ".discarded");
      assertFalse(Files.exists(discarded), each + " could not open its copy");
    }
  }

  void finalizeUpgrade(TestSite event) throws Exception {
    Poll.until(() ->
        event
            .gateway()
            .json(1, "gateway finalize")
            .path("code")
            .asString()
            .equals("LEDGER_IN_USE"));
    assertLevelIsKept(event);
    assertTrue(Commands.run("site check", "--dir", file("m1")).out().contains("site finalize"));

    event.gateway().stop();
    for (String machine : List.of("desk", "m1", "m2", "m3", "m4", "desk", "m1")) {
      finalizeMachine(machine);
    }
    event.start();

    assertFinalized(event);
    Poll.until(() -> post(event, "console/money", ORGANISER, Map.of()).status() == 200);
    assertFigures(event);
  }

  private void assertFinalized(TestSite event) {
    assertEquals(1, event.gateway().metric("meshpay_upgrade_finalized"));
    event.authorities().forEach(each -> each.awaitStatus("finalized", true));
    assertFalse(Commands.run("site check", "--dir", file("m1")).out().contains("site finalize"));
  }

  void assertLevelIsKept(TestSite event) throws Exception {
    assertRecordedLevel(event.gateway().json(0, "gateway status"));
    for (Server each : event.authorities()) {
      assertEquals(recordedLevel().isFinalized(), each.metric("meshpay_upgrade_finalized") == 1);
      FormatLevelFile stored = new FormatLevelFile(each.file("data"));
      assertEquals(hasLevel2(), stored.exists());
      assertEquals(recordedLevel(), stored.read());
    }
  }

  private void assertRecordedLevel(JsonNode status) {
    assertEquals(recordedLevel().isFinalized(), status.required("finalized").asBoolean());
    assertEquals(recordedLevel().number(), status.required("formatLevel").asInt());
  }

  FormatLevel recordedLevel() {
    if (recorded.has("write-offs")) {
      return FormatLevel.V1_3;
    }
    return hasLevel2() ? FormatLevel.V1_2 : FormatLevel.V1_1;
  }

  /** Does what {@code site finalize} does, with its child commands in this JVM. */
  void finalizeMachine(String machine) throws Exception {
    Path data = folder.resolve(machine);
    LinuxHost.Programs commands =
        words -> {
          CommandRun run = Commands.run(words.get(1), words.subList(2, words.size()));
          return new LinuxHost.Exit(run.exitCode(), run.out());
        };
    var _ =
        new SiteUpgrade(new LinuxHost(data, data, data, System.getProperty("user.name"), commands))
            .finalizeMachine(false);
  }

  void unpack(String version) throws IOException {
    unpackArchive(version + "/site.zip");
  }

  void unpackArchive(String archive) throws IOException {
    ReleasedData.unpack(archive, folder);
    recorded = JsonMapper.shared().readTree(folder.resolve("facts.json"));
  }

  /** Returns whether the event was built at format level 2 or higher. */
  boolean hasLevel2() {
    return recorded.has("crew");
  }

  /** Returns whether the event is that of {@code reconciled-site.zip}, which has no bar. */
  private boolean isReconciled() {
    return hasLevel2() && !recorded.has("itemisedSale");
  }

  /** Verifies the backup, and returns the directory of a spare machine that has its files. */
  Path unpackBackup() throws IOException {
    // "site restore" verifies a backup before it asks whether this machine is a replacement.
    Path backups = folder.resolve("backups");
    Path root = Files.createDirectory(folder.resolve("root"));
    LinuxHost host =
        new LinuxHost(
            root, root, root, System.getProperty("user.name"), _ -> new LinuxHost.Exit(0, ""));
    SiteRestore restore = new SiteRestore(host, _ -> {});
    assertEquals(
        "NOT_THE_GATEWAY",
        assertThrows(CommandFailure.class, () -> restore.run(backups, null, null, false)).code());

    // Its further steps need root and systemd, so the test takes them itself.
    Path spare = folder.resolve("spare");
    ReleasedData.unzip(Files.newInputStream(FileTrees.walk(backups).getLast()), spare);
    return spare;
  }

  /** Returns the directory of a spare machine that has only the desk's bundle. */
  private Path unpackBundle() throws IOException {
    FileTrees.delete(folder.resolve("backups"));
    Path spare = folder.resolve("spare");
    Bundle.read(folder.resolve("bundles/desk.zip")).unpack(spare);
    return spare;
  }

  /** Starts a spare in the place of the desk's machine, and returns the restore's output. */
  static JsonNode restore(TestSite event, Path spare) throws Exception {
    Path ledger = spare.resolve("ledger");
    List<Object> options = Files.exists(ledger) ? List.of("--from", ledger) : List.of();
    JsonNode restored =
        event.add(spare.resolve("gateway-1/gateway.toml")).json(0, "gateway restore", options);
    event.add(spare.resolve("web-1/web.toml"));
    event.start();
    return restored;
  }

  /** Each authority rebuilds its account map, in a size that suits a test. */
  TestSite startAuthorities() throws Exception {
    TestSite event = ReleasedData.open(folder);
    for (Server each : event.authorities()) {
      each.set("accountsMax", 1_000);
    }
    return event.start(event.authorities());
  }

  /** Posts with a printed login, such as {@code till/tea/1}. */
  static Response post(TestSite event, String operation, String login, Object body)
      throws Exception {
    return event.web().api().attempt("/" + operation, event.login(login, "code"), body);
  }

  void assertRequestsAreRepeats(TestSite event) throws Exception {
    for (JsonNode request : recorded.required("requests")) {
      String operation = request.path("path").asString();
      String usual =
          switch (operation.substring(0, operation.indexOf('/'))) {
            case "console" -> ORGANISER;
            case "desk" -> CASHIER;
            default -> TILL;
          };
      JsonNode login = request.path("login");
      JsonNode response =
          call(event, operation, login.isNull() ? usual : login.asString(), request.path("body"));
      if (!UNMARKED_REPEATS.contains(operation)) {
        String field = operation.matches("(till|card)/.*") ? "repeated" : "repeat";
        assertTrue(response.path(field).asBoolean(false), operation + ": " + response);
      }
    }
  }

  /** Waits for the gateway, which compares its ledger with the authorities in the background. */
  static JsonNode awaitBalanced(TestSite event) throws Exception {
    return Poll.until(
        () -> post(event, "console/money", ORGANISER, Map.of()).ok().json(),
        money -> money.path("status").asString().equals("balanced"));
  }

  /**
   * Compares a response of the console with the recorded one.
   *
   * @param part a JSON pointer into {@code facts.json}, which starts with the operation's name
   */
  void assertAsRecorded(TestSite event, String part) throws Exception {
    String operation = part.split("/")[1];
    JsonNode response = call(event, "console/" + operation, ORGANISER, Map.of());
    JsonNode actual = response.at(part.substring(1 + operation.length()));
    assertEquals(List.of(), differences(recorded.requiredAt(part), actual), part);
  }

  void assertBalances(TestSite event) throws Exception {
    Response blocked = post(event, "till/card-pay", TILL, sale("c"));
    assertEquals("409 CARD_BLOCKED", blocked.status() + " " + blocked.code());
    assertCard(event, "a", "active", "0");
    assertCard(event, "b", "active", isReconciled() ? "4600" : "3500");
    assertCard(event, "c", "blocked", "3000");
    JsonNode wallet =
        CommandRun.runJson(
            0,
            "wallet",
            "balance",
            "--wallet",
            file("visitor.wallet"),
            "--committee",
            file("keys/committee.json"));
    assertEquals("18.00", wallet.at("/balances/0/amount").asString());
  }

  void assertFigures(TestSite event) throws Exception {
    var _ = awaitBalanced(event);
    for (String part : List.of("/money", "/drawers", "/final-report")) {
      assertAsRecorded(event, part);
    }
    assertBalances(event);
    if (hasLevel2()) {
      for (String part : List.of("/crew", "/products", "/bank-entries")) {
        assertAsRecorded(event, part);
      }
      if (!isReconciled()) {
        assertBarsFigures(event);
        assertBarsTill(event);
      }
    }

    if (recordedLevel().allows(FormatLevel.V1_3)) {
      assertAsRecorded(event, "/write-offs");
      assertEquals(
          List.of("safe, 50, A lost coin"),
          rows(recorded.requiredAt("/write-offs/made"), "holding", "units", "reason"));
      assertFigure("/bank-entries/balance/ledgerUnits", "-250");
    }

    Map<String, String> order = Map.of("order", recorded.required("bankOrder").asString());
    String bankFile =
        call(event, "console/bank-file", ORGANISER, order).at("/file/text").asString();
    List<List<String>> transfers =
        TRANSFER
            .matcher(bankFile)
            .results()
            .map(each -> List.of(each.group(1), each.group(2), each.group(3)))
            .toList();
    assertEquals(recorded.required("transfers"), JsonMapper.shared().valueToTree(transfers));
  }

  /** The literal amounts follow from the history in the README. */
  private void assertBarsFigures(TestSite event) throws Exception {
    assertCard(event, "d", "active", "1700");
    assertCard(event, "e", "active", "0");
    assertCard(event, "crew", "active", "1500");
    assertFigure("/crew/fundedUnits", "2000");
    assertFigure("/money/donatedUnits", "300");
    assertFigure("/money/stallDepositsUnits", "400");
    assertFigure("/money/held/terminal/netUnits", "2900");
    assertFigure("/final-report/stalls/2/balanceUnits", "1700");
    assertEquals(
        List.of("Beer, 2", "Wine, 1"),
        rows(recorded.requiredAt("/products/products"), "name", "quantity"));
    assertEquals(
        List.of("700, Membership fee"),
        rows(recorded.requiredAt("/bank-entries/waiting"), "units", "text"));
  }

  /** Checks a value of {@code facts.json}, with which the console's response has been compared. */
  private void assertFigure(String pointer, String units) {
    assertEquals(units, recorded.requiredAt(pointer).asString(), pointer);
  }

  private void assertBarsTill(TestSite event) throws Exception {
    JsonNode session = call(event, "till/login", BAR_TILL, Map.of());
    assertEquals(
        List.of("Beer, On tap, yellow", "Wine, Bottles, red"),
        rows(session.at("/priceList/products"), "name", "category", "colour"));
    assertEquals("[\"Wine\"]", session.path("soldOut").toString());

    // One of its three beers has been refunded.
    Map<String, String> sale =
        Map.of("orderId", recorded.required("itemisedSale").asString(), "units", "1800");
    JsonNode refundable = call(event, "till/refundable-items", BAR_TILL, sale);
    assertEquals(List.of("Beer, 2"), rows(refundable.path("lines"), "name", "quantity"));
  }

  /** Joins some fields of each element of an array. */
  static List<String> rows(JsonNode array, String... fields) {
    return array
        .valueStream()
        .map(row -> Stream.of(fields).map(each -> row.path(each).asString()).collect(joining(", ")))
        .toList();
  }

  void assertCard(TestSite event, String name, String state, String units) throws Exception {
    Map<String, String> proof = Map.of("card", card(name, "code"), "stubCode", card(name, "stub"));
    JsonNode card = call(event, "desk/card", CASHIER, proof);
    assertEquals(card(name, "serial"), card.path("serial").asString());
    assertEquals(card(name, "address"), card.path("address").asString());
    assertEquals(state, card.path("state").asString(), name);
    assertEquals(units, card.path("balanceUnits").asString(), name);
  }

  /** Returns the recorded values that are missing or different. Objects may have gained fields. */
  static List<String> differences(JsonNode expected, JsonNode actual) {
    List<String> found = new ArrayList<>();
    compare("", expected, actual, found);
    return found;
  }

  private static void compare(String path, JsonNode expected, JsonNode actual, List<String> found) {
    if (expected.isObject()) {
      for (Map.Entry<String, JsonNode> field : expected.properties()) {
        String name = field.getKey();
        if (!CLOCK_FIELDS.contains(name)) {
          compare(path + "/" + name, field.getValue(), actual.path(name), found);
        }
      }
    } else if (expected.isArray() && actual.isArray() && expected.size() == actual.size()) {
      for (int i = 0; i < expected.size(); i++) {
        compare(path + "/" + i, expected.path(i), actual.path(i), found);
      }
    } else if (path.equals("/file/text")) {
      // The closing sections follow the released rows.
      assertTrue(actual.asString().startsWith(expected.asString()), actual.asString());
    } else if (!expected.equals(actual)) {
      found.add("%s was %s, and is %s".formatted(path, expected, actual));
    }
  }

  /** Returns a new sale of 1.00 to a card. */
  Map<String, String> sale(String name) {
    return Map.of(
        "card", card(name, "code"), "orderId", UUID.randomUUID().toString(), "units", "100");
  }

  String card(String name, String field) {
    return recorded.requiredAt("/cards/" + name + "/" + field).asString();
  }

  /** Makes a request that must succeed, and records the fields of its response. */
  JsonNode call(TestSite event, String operation, String login, Object body) throws Exception {
    JsonNode response = post(event, operation, login, body).ok().json();
    JsonFields.add("POST /api/" + operation, response, outputs);
    return response;
  }

  /** Runs a command that must succeed, and records the fields of its output. */
  void run(String command, String... options) {
    JsonFields.add(command, Commands.json(0, command, List.of(options)), outputs);
  }

  String file(String name) {
    return folder.resolve(name).toString();
  }
}
