package io.meshpay.system.event;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.client.request.QrCode;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.contract.AidRequest;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Follows docs/event/cards.md from a list to the second month, through a kill and a restore. */
final class AidIT {
  private static final String JANUARY = "2027-01";
  private static final String FEBRUARY = "2027-02";

  /** More than one request holds. */
  private static final int OTHERS = AidRequest.Aid.LINES_MAX + 1;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  @AutoClose private TestSite site;
  private CustodialKeys keys;
  private Server gateway;

  @BeforeEach
  void startSite() throws Exception {
    String event =
        """
        [event]
        name = "Camp"
        currency = "EUR"
        country = "DE"
        timeZone = "UTC"
        balanceCap = 100
        [organiser]
        name = "Relief"
        logins = ["organiser-1"]
        [[stall]]
        name = "Bakery"
        feePercent = 0
        """;
    site = TestSite.event(directory, event, "north");
    keys = CustodialKeys.read(directory.resolve("keys/site.secret"));
    gateway = site.gateway();
    start();
  }

  @Test
  void creditsEachRecipientOnceInEachMonth() throws Exception {
    list("id,name,amount", "007,Household A,40", "8,Household B,60", "9,<b>أسرة</b>,30");
    JsonNode preview = cards(0, JANUARY);
    assertEquals("130.00", preview.path("total").asString());
    assertEquals("[]", call("/console/aid-periods", Map.of()).path("periods").toString());

    JsonNode january = cards(0, JANUARY, "--pay", "--csv=" + directory.resolve("report.csv"));
    List<String> serials = january.path("recipients").findValuesAsString("serial");
    CardCode first = CardCode.of(keys, serials.get(0));
    Path sheet = Path.of(january.at("/sheets/0").asString());
    assertPrinted(sheet, serials.stream().map(each -> CardCode.of(keys, each)).toList());
    assertTrue(Files.readString(sheet).contains("&lt;b&gt;أسرة"));
    assertFalse(Files.readString(directory.resolve("report.csv")).contains(first.stubCode()));
    Map<String, ?> sale =
        Map.of("card", first.digits(), "orderId", UUID.randomUUID().toString(), "units", "1500");
    JsonNode paid =
        site.web().api().call("/till/card-pay", site.login("till/bakery/1", "code"), sale);
    assertEquals("2500", paid.path("balanceUnits").asString());

    assertUnconfirmed("2072-01", "a misspelling of " + JANUARY);
    assertEquals("[]", cards(1, "2072-01", "--new-period").path("doubts").toString());
    aListIsSavedAgainAndCorrected(sheet);
    assertBalances(serials, 2_500, 6_000, 3_000);

    Path backup = directory.resolve("january.books");
    gateway.json(0, "gateway backup", "--to", backup);

    // The second month: one card is lost, one would exceed the cap, and one recipient is new.
    call("/desk/card-block", Map.of("key", "1".repeat(32), "serial", first.serial()));
    list("id,name,amount", "7,Household A,40", "8,Household B,60", "9,<b>أسرة</b>,30", "10,D,5");
    JsonNode february = cards(1, FEBRUARY, "--pay");
    assertEquals(List.of("blocked", "over_cap", "credited", "credited"), results(february));
    String newcomer = february.at("/recipients/3/serial").asString();
    assertPrinted(
        Path.of(february.at("/sheets/0").asString()), List.of(CardCode.of(keys, newcomer)));
    CardCode spare = CardCode.random(keys);
    call(
        "/desk/card-replace",
        Map.of("key", "2".repeat(32), "serial", first.serial(), "newCard", spare.digits()));
    list("id,name,amount", "7,Household A,40", "8,Household B,40", "9,<b>أسرة</b>,30", "10,D,5");
    assertEquals("80.00", cards(0, FEBRUARY, "--pay").path("total").asString());
    List<String> current = List.of(spare.serial(), serials.get(1), serials.get(2), newcomer);
    assertBalances(current, 6_500, 10_000, 6_000, 500);

    theLedgerIsRestored(backup);
    assertPrinted(
        Path.of(cards(0, FEBRUARY, "--reprint").at("/sheets/0").asString()),
        current.stream()
            .map(each -> each.equals(spare.serial()) ? spare : CardCode.of(keys, each))
            .toList());
    assertBalances(current, 6_500, 10_000, 6_000, 500);
    theGatewayIsKilledDuringALongList();

    assertEquals(1, report().exitCode(), "the safe has not been counted since the restore");
    call("/console/count-safe", Map.of("key", "5a".repeat(16), "units", "0", "ownUnits", "0"));
    Poll.until(() -> report().exitCode() == 0);
    JsonNode cameIn = JsonMapper.shared().readTree(report().out()).at("/sections/0");
    for (JsonNode row : cameIn.path("rows")) {
      long cents = row.path("id").asString().equals("aid") ? 13_000 + 11_500 + 100 * OTHERS : 0;
      assertEquals(cents, row.path("units").asLong(), row::toString);
    }
    assertEquals(13_000 + 11_500 + 100 * OTHERS, cameIn.path("units").asLong());

    theOrganiserActsWithoutADesk(spare.serial());
    twoIdsGiveOneSerial();
    aLegacyIdKeepsItsCard();
    aRepeatPaysNoSubtotalUnasked();
  }

  private void aRepeatPaysNoSubtotalUnasked() throws Exception {
    list("id,amount", "tent-a,1", "tent-b,2");
    cards(0, "2027-11", "--pay");
    list("id,amount", "tent-a,1", "tent-b,2", "tents,3");
    assertUnconfirmed("2027-11", "line 4 is the sum");
    assertEquals("3.00", cards(0, "2027-11", "--pay", "--additional").path("total").asString());
  }

  /** Version 1.0.0 sent the gateway 0001.101 for a workbook's 1.101. */
  private void aLegacyIdKeepsItsCard() throws Exception {
    list("id,amount", "0001.101,1", "0001.102,2", "1102,4");
    List<String> serials =
        cards(0, "2027-06", "--pay", confirmation("2027-06"))
            .path("recipients")
            .findValuesAsString("serial");
    list("id,amount", "1.101,1");
    assertEquals(List.of("already_credited"), results(cards(0, "2027-06", "--pay")));
    assertEquals(List.of("credited"), results(cards(0, "2027-07", "--pay")));
    assertEquals(serials.getFirst(), card(0, "--recipient=1.101").path("serial").asString());
    list("id,amount", "1.102,2");
    assertUnconfirmed("2027-08", "\"1 102\" for card " + serials.getLast());
    list("id,amount", "1 102,4");
    assertEquals(List.of("already_credited"), results(cards(0, "2027-06", "--pay")));
    assertBalances(serials, 200, 200, 400);
  }

  private void theOrganiserActsWithoutADesk(String serial) throws Exception {
    call("/desk/card-pin", Map.of("key", "3".repeat(32), "serial", serial, "pin", "2468"));
    assertEquals("6500 active true", summary(card(0, "--recipient=007")));
    assertEquals("Household A", card(0, "--recipient=7").path("recipientName").asString());
    assertEquals("6500 blocked true", summary(card(0, serial, "--block")));
    CardCode wallet = CardCode.random(keys);
    String moveTo = "--move-to=" + Address.format(wallet.account());
    assertEquals("CARD_BLOCKED", card(1, serial, moveTo).path("code").asString());
    assertEquals("UNKNOWN_CARD", card(1, wallet.serial(), "--block").path("code").asString());
    card(2, serial, "--unblock", "--clear-pin");
    card(2, "--unblock");
    assertEquals("6500 blocked false", summary(card(0, serial, "--clear-pin")));
    assertEquals("6500 active false", summary(card(0, serial, "--unblock")));

    CardCode blank = CardCode.random(keys);
    for (String which : List.of("--recipient=7", "--recipient=7", serial)) {
      JsonNode replaced = card(0, which, "--replace-with=" + blank.link("https://pay.example"));
      assertEquals(blank.serial(), replaced.path("serial").asString());
      assertEquals("6500 active false", summary(replaced));
    }
    assertEquals("6500", card(0, blank.serial(), moveTo).path("movedUnits").asString());
    assertEquals("0", card(0, blank.serial(), moveTo).path("movedUnits").asString());
    assertBalances(List.of(serial, blank.serial(), wallet.serial()), 0, 0, 6_500);
    assertEquals(
        "Card %s is replaced by card %s, and has no PIN. Balance: 0.00 EUR."
            .formatted(serial, blank.serial()),
        CommandRun.of("site", "card", "--dir=" + site.file(""), serial).out().strip());
  }

  private JsonNode card(int exitCode, String... options) {
    return Commands.json(exitCode, "site card", "--dir", site.file(""), options);
  }

  private static String summary(JsonNode card) {
    return String.join(
        " ",
        Stream.of("balanceUnits", "state", "hasPin")
            .map(each -> card.path(each).asString())
            .toList());
  }

  /** Among the 10^11 serials of aid cards, about 400,000 ids contain such a pair. */
  private void twoIdsGiveOneSerial() throws Exception {
    Map<Long, Integer> ids = new HashMap<>();
    Integer first = null;
    int second = 1_000;
    while (first == null) {
      second++;
      BigInteger pseudonym = new BigInteger(keys.aidRecipient("id " + second), 16);
      first = ids.put(pseudonym.mod(BigInteger.TEN.pow(11)).longValue(), second);
    }
    list("id,amount", first + ",1", second + ",2");
    JsonNode together = cards(1, "2027-04", "--pay", confirmation("2027-04"));
    assertEquals(List.of("credited", "card_taken"), results(together));
    list("id,amount", second + ",2");
    assertEquals(List.of("card_taken"), results(cards(1, "2027-05", "--pay")));
    assertBalances(together.path("recipients").findValuesAsString("serial"), 100, 100);
  }

  private void aListIsSavedAgainAndCorrected(Path sheet) throws Exception {
    list("Betrag;Name;ID", "30,00;<b>أسرة</b>;9", "40,00 €;HOUSEHOLD A;7", "60;Household B;8");
    assertEquals(Collections.nCopies(3, "already_credited"), results(cards(0, JANUARY, "--pay")));
    list("id,name,amount", "007,Household A,45", "8,Household B,60", "9,<b>أسرة</b>,30");
    JsonNode raised = cards(1, JANUARY, "--pay");
    assertEquals("other_amount", results(raised).getFirst());
    assertEquals(sheet.toString(), raised.at("/earlierSheets/0").asString());

    list("id,name,amount", "7,Household B,60", "8,Household A,40");
    assertUnconfirmed(FEBRUARY, "--renamed");
    assertEquals(List.of("due", "due"), results(cards(0, FEBRUARY, "--renamed")));
    list("id,amount", "7,40");
    assertEquals(List.of("due"), results(cards(0, FEBRUARY)));
    list("name,amount", "Household A,40");
    assertUnconfirmed(JANUARY, "--confirm 1-new-3-missing-", "--additional");
    assertUnconfirmed(FEBRUARY, "--confirm 1-new-3-missing-");
    list("name,amount", "Household Z,40");
    assertUnconfirmed(JANUARY, "--confirm 1-new-3-missing-");
    assertEquals(List.of("due"), results(cards(0, JANUARY, "--additional")));

    list("id,name,amount", "7,Household A,40", "8,Household B,6", "11,E,5");
    JsonNode difference = cards(1, FEBRUARY).path("difference");
    assertEquals(List.of("5.00", "30.00"), difference.findValuesAsString("amount"));
    String confirmation = "--confirm=" + difference.path("confirm").asString();
    cards(0, FEBRUARY, confirmation);
    assertUnconfirmed("2027-03", "another difference", confirmation, "--additional");
    assertEquals("USAGE", cards(2, "2027-1", "--pay").path("code").asString());
  }

  private void theLedgerIsRestored(Path backup) throws Exception {
    gateway.stop();
    gateway.json(0, "gateway restore", "--from", backup);
    gateway.asProcess(); // It is killed in the next step.
    start();
    assertEquals("RESTORE_UNCONFIRMED", cards(1, "2027-03", "--pay").path("code").asString());
    call("/console/confirm-restore", Map.of());
    assertUnconfirmed("2027-03", "repeat every list since the backup", "--additional");
    // Top-ups that nobody can repeat look the same as these credits.
    byte[] february = Files.readAllBytes(directory.resolve("recipients.csv"));
    list("id,amount", "changed-7,40");
    assertUnconfirmed("2027-03", "--confirm", "--restored");
    list("id,amount", "changed-7,41");
    assertEquals(List.of("due"), results(cards(0, "2027-03", "--restored")));
    assertUnconfirmed(JANUARY, "--confirm", "--restored");
    Files.write(directory.resolve("recipients.csv"), february);
    assertEquals(Collections.nCopies(4, "already_credited"), results(cards(0, FEBRUARY, "--pay")));
  }

  private void theGatewayIsKilledDuringALongList() throws Exception {
    list(
        Stream.concat(
                Stream.of("household id,amount"),
                IntStream.range(0, OTHERS).mapToObj(i -> "W-" + i + ",1"))
            .toArray(String[]::new));
    String period = FEBRUARY + "-winter";
    CompletableFuture<CommandRun> killed =
        CompletableFuture.supplyAsync(
            () -> Commands.run("site cards", listOptions(period), "--pay"));
    Poll.until(() -> call("/console/aid-periods", Map.of()).path("periods").size() == 3);
    gateway.kill();
    gateway.embed();
    assertTrue(Set.of(0, 3).contains(killed.join().exitCode()), killed.join()::toString);
    start();

    JsonNode repeated = cards(0, period, "--pay");
    long printed = 0;
    for (String field : List.of("sheets", "earlierSheets")) {
      for (JsonNode file : repeated.path(field)) {
        printed += countCards(Path.of(file.asString()));
      }
    }
    assertEquals(OTHERS, printed);
    long[] balances = new long[OTHERS];
    Arrays.fill(balances, 100);
    assertBalances(repeated.path("recipients").findValuesAsString("serial"), balances);
  }

  /** A gateway that has just started refuses aid until it has checked its ledger. */
  private void start() throws Exception {
    site.start();
    Path list = directory.resolve("recipients.csv");
    if (!Files.exists(list)) {
      list("id,amount", "1,1");
    }
    Poll.until(
        () -> Commands.run("site cards", listOptions(JANUARY)).exitCode() != ExitCode.NO_QUORUM);
  }

  /** In lists without names, ids of another form may be those of the previous period. */
  private String confirmation(String period) {
    return "--confirm=" + cards(1, period).at("/difference/confirm").asString();
  }

  private void assertUnconfirmed(String period, String remedy, String... options) throws Exception {
    JsonNode before = call("/console/aid-periods", Map.of());
    JsonNode refusal = cards(1, period, "--pay", options);
    assertEquals("UNCONFIRMED", refusal.path("code").asString());
    assertTrue(refusal.path("message").asString().contains(remedy), refusal::toString);
    assertEquals(before, call("/console/aid-periods", Map.of()));
  }

  private void assertPrinted(Path sheet, List<CardCode> cards) throws IOException {
    String url = MachineManifest.read(site.file("")).site().url();
    String html = Files.readString(sheet);
    assertEquals(cards.size(), countCards(sheet));
    for (CardCode card : cards) {
      assertTrue(html.contains(QrCode.of(card.link(url)).svg()), card.serial());
    }
  }

  private static long countCards(Path sheet) throws IOException {
    return Pattern.compile("<svg").matcher(Files.readString(sheet)).results().count();
  }

  private void assertBalances(List<String> serials, long... cents) throws Exception {
    for (int i = 0; i < cents.length; i++) {
      String address = Address.format(CardCode.of(keys, serials.get(i)).account());
      assertEquals(
          cents[i], call("/console/balance", Map.of("address", address)).path("units").asLong());
    }
  }

  private void list(String... lines) throws IOException {
    Files.write(directory.resolve("recipients.csv"), List.of(lines));
  }

  private static List<String> results(JsonNode run) {
    return run.path("recipients").findValuesAsString("result");
  }

  private JsonNode cards(int exitCode, String period, Object... options) {
    return Commands.json(exitCode, "site cards", listOptions(period), options);
  }

  private List<String> listOptions(String period) {
    return List.of(
        "--dir=" + site.file(""),
        "--list=" + directory.resolve("recipients.csv"),
        "--period=" + period,
        "--out=" + directory.resolve("cards.html"));
  }

  private CommandRun report() {
    return CommandRun.of("site", "report", "--json", "--dir=" + site.file(""));
  }

  private JsonNode call(String path, Map<String, ?> body) throws Exception {
    return gateway.api().call(path, "cashier-1", body);
  }
}
