package io.meshpay.system.gateway;

import static io.meshpay.system.harness.SiteApi.newKey;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.MeshPay;
import io.meshpay.client.NotPaidException;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.SiteApi;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.Await;
import io.meshpay.testing.PostgresProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import tools.jackson.databind.JsonNode;

/** Tests that each fee and payout is made once. A new stall has a fee of 2.5 %. */
@Execution(ExecutionMode.SAME_THREAD)
final class StallPayoutIT {
  private static final String WRONG_IBAN = "DE02120300000000202051";
  private static final String RIGHT_IBAN = "DE02500105170137075030";

  @TempDir private static Path shared;
  private static PayoutOrganiser organiser;
  @TempDir private Path directory;

  @BeforeAll
  static void start() throws Exception {
    organiser = new PayoutOrganiser(shared, null);
  }

  @AfterAll
  static void stop() throws Exception {
    organiser.stop();
  }

  @Test
  void aRepeatedKeyLeavesALateSaleToTheNextPeriod() throws Exception {
    String stall = organiser.addStall("Late", "");
    assertFalse(settle(organiser, stall).has("settled"));
    organiser.sell(stall, 9_990);
    Map<String, ?> request = Map.of("key", newKey(), "stall", stall);
    assertEquals(
        "9990 249 9741", figures(organiser.call("settle", request).at("/stalls/0/settled")));
    organiser.sell(stall, 39);
    assertEquals(
        "9990 249 9741", figures(organiser.call("settle", request).at("/stalls/0/settled")));
    assertEquals("39 0 39", figures(statement(stall).path("next")));
    assertEquals("39 0 39", figures(settle(organiser, stall).path("settled")));

    awaitAllPayable(stall);
    organiser.assertRefused("UNKNOWN_STALL", "settle", Map.of("key", newKey(), "stall", "none"));
    organiser.assertRefused("INVALID_REQUEST", "settle", Map.of("key", "1"));
  }

  @Test
  void theOrganisersOwnBarTurnsItsTakingsIntoFees() throws Exception {
    String stall = organiser.addStall("Own", "");
    organiser.call("edit-stall", Map.of("stallId", stall, "feeBasisPoints", 10_000));
    long feesBefore = organiser.feeAccountCents();
    for (int days = 1; days <= 2; days++) {
      organiser.sell(stall, 450);
      JsonNode reply = organiser.call("settle", Map.of("key", newKey(), "stall", stall));
      assertTrue(reply.path("complete").asBoolean(), reply::toString);
      assertEquals(feesBefore + 450L * days, organiser.feeAccountCents());
    }
    assertEquals("900 900 0", figures(statement(stall)));
  }

  @Test
  void aFailureAtAnyCommitPaysOnce() throws Exception {
    String stall = organiser.addStall("Crash", "");
    long feesBefore = organiser.feeAccountCents();
    CrashingDriver ledger = organiser.operator.driver();
    int periods = 0;
    for (boolean hasCrashed = true; hasCrashed; periods++) {
      organiser.sell(stall, 1_000);
      awaitIndexed(stall, periods + 1);
      Map<String, ?> request = Map.of("key", newKey(), "stall", stall);
      CompletableFuture<Boolean> crash = ledger.crashAt(periods);
      CompletableFuture<JsonNode> first = organiser.send("settle", request);
      CompletableFuture.anyOf(crash, first).join();
      hasCrashed = ledger.recover();
      first.join();
      JsonNode period = organiser.call("settle", request).at("/stalls/0/settled");
      assertEquals("1000 25 975", figures(period), "point " + periods);
      assertEquals(periods + 1, period.path("period").asInt());
    }
    assertTrue(periods > 10, "settling has only " + periods + " crash points");
    assertEquals(25L * periods, organiser.feeAccountCents() - feesBefore);
    awaitAllPayable(stall);
  }

  /**
   * A payout can become payable in the background, and the test of a refusal compares all payouts.
   */
  private static void awaitAllPayable(String stall) {
    Await.until(() ->
        statement(stall).path("periods").findValuesAsString("status").stream()
            .allMatch("payable"::equals));
  }

  /** The index writes to the ledger too, and would otherwise take the first crash points. */
  private static void awaitIndexed(String stall, int sales) {
    Await.until(() ->
        organiser
            .call("sales", Map.of("day", "all"))
            .path("stalls")
            .valueStream()
            .anyMatch(each ->
                each.path("id").asString().equals(stall) && each.path("sales").asInt() == sales));
  }

  @Test
  void aVoidedPayoutIsNotChargedASecondFee() throws Exception {
    String stall = organiser.addStall("Void", "");
    long feesBefore = organiser.feeAccountCents();
    organiser.sell(stall, 4_000);
    // The gateway voids a withdrawal whose details it does not get.
    try (MeshPay wallet = organiser.walletOf(stall)) {
      wallet.pay(organiser.feeAddress(), "1.00");
      assertThrows(NotPaidException.class, () -> wallet.withdraw("bank:" + newKey(), "39.00"));
    }
    assertEquals("4000 100 3900", figures(statement(stall).path("next")));
    organiser.call("confirm-restore", Map.of()); // The ledger lacked those orders.
    organiser.sell(stall, 2_000);
    assertEquals("6000 150 5850", figures(settle(organiser, stall).path("settled")));
    assertEquals(150, organiser.feeAccountCents() - feesBefore);
  }

  @Test
  void aPayoutThatIsVoidedAfterALaterOneIsNotChargedASecondFee() throws Exception {
    PayoutOrganiser at = new PayoutOrganiser(directory, null);
    try {
      String stall = at.addStall("Contradicted", "");
      at.sell(stall, 4_000);
      settle(at, stall);
      at.sell(stall, 2_000);
      settle(at, stall);
      at.voidFirstPayout(stall);

      JsonNode again = settle(at, stall).path("settled");
      assertEquals("4000 100 3900", figures(again));
      assertEquals(3, again.path("period").asInt());
      assertEquals("6000 150 5850", figures(at.call("statement", Map.of("stall", stall))));
      assertEquals(150, at.feeAccountCents());
    } finally {
      at.stop();
    }
  }

  @Test
  void concurrentRunsAndSalesAddUp() throws Exception {
    String stall = organiser.addStall("Busy", "");
    long feesBefore = organiser.feeAccountCents();
    List<CompletableFuture<JsonNode>> runs = new ArrayList<>();
    for (int sale = 0; sale < 8; sale++) {
      runs.add(organiser.send("settle", Map.of("key", newKey(), "stall", stall)));
      organiser.sell(stall, 400);
      runs.add(organiser.send("settle", Map.of("key", newKey(), "stall", stall)));
    }
    runs.forEach(CompletableFuture::join);
    settle(organiser, stall);
    assertEquals("3200 80 3120", figures(statement(stall)));
    assertEquals(80, organiser.feeAccountCents() - feesBefore);
  }

  @Test
  void oneOfSeveralOrganisersPaysTheCash() throws Exception {
    String stall = organiser.addStall("Cash", "");
    organiser.sell(stall, 1_000);
    organiser.assertRefused("UNKNOWN_PAYOUT", "pay-cash", cashRequest(stall));
    settle(organiser, stall);
    awaitPayable(organiser, stall);
    List<Map<String, ?>> requests = List.of(cashRequest(stall), cashRequest(stall));
    List<CompletableFuture<JsonNode>> sent =
        requests.stream().map(each -> organiser.send("pay-cash", each)).toList();
    int winner = sent.getFirst().join().has("code") ? 1 : 0;
    assertEquals("NOT_PAYABLE", sent.get(1 - winner).join().path("code").asString());
    assertFalse(sent.get(winner).join().path("repeat").asBoolean());
    JsonNode repeat = organiser.call("pay-cash", requests.get(winner));
    assertTrue(repeat.path("repeat").asBoolean());
    assertEquals("organiser-1", repeat.path("paidBy").asString());
    organiser.assertRefused("NOT_PAYABLE", "pay-cash", cashRequest(stall));
  }

  @Test
  void noBankFilePaysAStallWhoseNewPayeeIsPending() throws Exception {
    String stall = organiser.addStall("Moved", WRONG_IBAN);
    organiser.sell(stall, 1_000);
    settle(organiser, stall);
    awaitPayable(organiser, stall);
    organiser.call("edit-stall", Map.of("stallId", stall, "iban", RIGHT_IBAN));
    assertFalse(organiser.call("bank-file", Map.of("key", newKey())).has("file"));
    organiser.changeIban(stall, RIGHT_IBAN);
    JsonNode order = organiser.call("bank-file", Map.of("key", newKey()));
    assertTrue(order.at("/file/text").asString().contains(RIGHT_IBAN));
    organiser.call("bank-paid", Map.of("order", id(order)));
  }

  @Test
  void aPayoutOfARejectedOrderCanBePaidInCash() throws Exception {
    String stall = organiser.addStall("Rejected", WRONG_IBAN);
    organiser.sell(stall, 1_000);
    settle(organiser, stall);
    awaitPayable(organiser, stall);
    String order = id(organiser.call("bank-file", Map.of("key", newKey())));
    organiser.changeIban(stall, "");
    organiser.assertRefused("NOT_PAYABLE", "pay-cash", cashRequest(stall));
    assertFalse(organiser.call("bank-file", Map.of("key", newKey(), "again", order)).has("file"));
    assertEquals("paid", organiser.call("pay-cash", cashRequest(stall)).path("status").asString());
    organiser.assertRefused("ORDER_CLOSED", "bank-file", Map.of("order", order));
  }

  @Test
  void uncollectedCashIsListedWhenSalesHaveEnded() throws Exception {
    String recipient = "cash:" + newKey();
    organiser.visitor.withdraw(recipient, "2.00");
    assertFalse(organiser.call("payouts", Map.of()).findValuesAsString("to").contains(recipient));
    organiser.call("end-sales", Map.of());
    try {
      // The payer can have the receipt before the withdrawal is payable.
      Poll.until(
          () -> organiser.call("payouts", Map.of()).findValuesAsString("to"),
          listed -> listed.contains(recipient));
    } finally {
      organiser.call("end-sales", Map.of("ended", false));
    }
  }

  @Test
  void anOrganiserResolvesTheHoldsOfARestore() throws Exception {
    PayoutOrganiser other = new PayoutOrganiser(directory, null);
    try {
      resolveHolds(other);
    } finally {
      other.stop();
    }
  }

  private static Map<String, Object> payByHand(PayoutOrganiser at, String secret) throws Exception {
    Map<String, Object> request =
        new HashMap<>(holdRequest(at.call("payouts", Map.of()).at("/manual/0")));
    request.putAll(Map.of("method", "cash", "proof", newKey()));
    at.assertRefused("WRONG_PROOF", "pay-withdrawal", request);
    request.put("proof", secret);
    assertFalse(at.call("pay-withdrawal", request).path("repeat").asBoolean());
    assertTrue(at.call("pay-withdrawal", request).path("repeat").asBoolean());

    return request;
  }

  private static void resolveHolds(PayoutOrganiser at) throws Exception {
    for (String iban : List.of("", RIGHT_IBAN)) {
      String stall = at.addStall(iban.isEmpty() ? "Cash" : "Bank", iban);
      at.sell(stall, 1_000);
      settle(at, stall);
      awaitPayable(at, stall);
    }
    String secret = newKey();
    at.visitor.withdraw(SiteApi.cashRecipient(secret), "2.00");
    at.visitor.withdraw("Visitor " + WRONG_IBAN, "3.00");
    at.call("end-sales", Map.of());
    at.restore();
    Await.until(() -> at.call("payouts", Map.of()).path("held").size() == 4);
    JsonNode payouts = at.call("payouts", Map.of());
    JsonNode held = payouts.path("held");
    assertEquals(List.of("cash", "bank", "cash", "bank"), held.findValuesAsString("method"));
    assertEquals("[]", payouts.path("manual").toString());
    at.assertRefused("RESTORE_UNCONFIRMED", "hold-release", holdRequest(held.get(1)));
    at.call("confirm-restore", Map.of());

    at.call("hold-paid", holdRequest(held.get(0)));
    Map<String, ?> release = holdRequest(held.get(1));
    assertEquals(at.call("hold-release", release), at.call("hold-release", release));
    at.call("hold-release", holdRequest(held.get(2)));
    at.call("hold-paid", holdRequest(held.get(3)));
    at.assertRefused("NOT_HELD", "hold-release", holdRequest(held.get(0)));
    at.assertRefused("NOT_HELD", "hold-paid", holdRequest(held.get(1)));
    at.assertRefused(
        "UNKNOWN_PAYOUT", "hold-paid", Map.of("key", newKey(), "account", "none", "number", 0));
    assertEquals(
        "its cash was not collected",
        at.call("payouts", Map.of()).at("/manual/0/reason").asString());
    assertEquals(
        "975", at.call("bank-file", Map.of("key", newKey())).at("/order/units").asString());
    Await.until(() -> at.call("money", Map.of()).path("safePayoutsUnits").asString().equals("975"));
    Map<String, Object> paid = payByHand(at, secret);
    assertEquals(
        List.of("organiser-1", "organiser-1", "organiser-1", "organiser-1"),
        at.call("actions", Map.of())
            .path("actions")
            .valueStream()
            .filter(each -> each.path("action").asString().startsWith("hold-"))
            .map(each -> each.path("caller").asString())
            .toList());

    // The bank may have paid the file by now, so the old request must not end the new hold.
    at.restore();
    at.call("confirm-restore", Map.of());
    at.assertRefused("STILL_HELD", "hold-release", release);

    // Only the copy of the action log knows now that the visitor has their cash.
    at.loseLedger();
    at.call("confirm-restore", Map.of());
    paid.put("key", newKey());
    assertEquals("NOT_PAYABLE", at.attempt("pay-withdrawal", paid).path("code").asString());
    Await.until(() -> at.call("money", Map.of()).path("safePayoutsUnits").asLong() == 200);
  }

  private static Map<String, ?> holdRequest(JsonNode held) {
    return Map.of("key", newKey(), "account", held.path("account"), "number", held.path("number"));
  }

  @Test
  void theBankPaysEachWithdrawalOnce() throws Exception {
    payByBank(organiser);
  }

  @Test
  void theBankPaysEachWithdrawalOnceWithPostgresql() throws Exception {
    try (PostgresProcess postgres = PostgresProcess.start(TestSite.freePort())) {
      PayoutOrganiser other = new PayoutOrganiser(directory, postgres);
      try {
        payByBank(other);
      } finally {
        other.stop();
      }
    }
  }

  /** The bank rejects the first order, returns the payout of the second, and pays the third. */
  private void payByBank(PayoutOrganiser at) throws Exception {
    String stall = at.addStall("=Bakery", WRONG_IBAN);
    at.sell(stall, 2_000);
    settle(at, stall);
    awaitPayable(at, stall);
    long fees = at.feeAccountCents();
    Map<String, ?> request = Map.of("key", newKey());
    JsonNode rejected = at.call("bank-file", request);
    assertEquals(rejected, at.call("bank-file", request));
    assertEquals(rejected, at.call("bank-file", Map.of("order", id(rejected))));
    assertFalse(at.call("bank-file", Map.of("key", newKey())).has("file"));
    at.assertRefused("NOT_PAYABLE", "pay-cash", cashRequest(stall));
    at.assertRefused("UNKNOWN_ORDER", "bank-file", Map.of("order", "MP-1"));

    ModelBank bank = new ModelBank(new Random(1));
    JsonNode returned = at.call("bank-file", Map.of("key", newKey(), "again", id(rejected)));
    at.assertRefused("ORDER_CLOSED", "bank-file", Map.of("order", id(rejected)));
    upload(bank, returned);
    bank.returnPayout();
    importStatement(at, bank);

    at.changeIban(stall, RIGHT_IBAN);
    assertFalse(settle(at, stall).has("settled"));
    at.visitor.withdraw("Visitor " + WRONG_IBAN, "3.00");
    at.visitor.withdraw("no account", "1.00");
    Await.until(() -> at.call("payouts", Map.of()).at("/forBank/payments").asInt() == 2);
    JsonNode paid = at.call("bank-file", Map.of("key", newKey()));
    assertTrue(paid.at("/file/text").asString().contains(RIGHT_IBAN));
    upload(bank, paid);
    assertEquals(0, at.call("bank-paid", Map.of("order", id(paid))).path("openPayments").asInt());
    at.assertRefused("ORDER_CLOSED", "bank-file", Map.of("order", id(paid)));
    importStatement(at, bank);

    bank.assertPaidOnce("Bakery", 1_950);
    bank.assertPaidOnce("Visitor", 300);
    assertEquals(fees, at.feeAccountCents());
    assertEquals("no account", at.call("payouts", Map.of()).at("/manual/0/to").asString());
    String csv = at.call("final-report", Map.of()).at("/file/text").asString();
    assertTrue(csv.contains("\"To stalls by bank\",19.50,"), csv);
    assertTrue(csv.contains("\"Stall =Bakery\",\"Sales\",20.00,"), csv);

    // A visitor cannot correct the IBAN of a transfer that has failed.
    at.visitor.withdraw("Moved " + WRONG_IBAN, "2.00");
    Await.until(() -> at.call("payouts", Map.of()).at("/forBank/payments").asInt() == 1);
    JsonNode refused = at.call("bank-file", Map.of("key", newKey()));
    assertEquals(1, at.call("payouts", Map.of()).path("manual").size());
    assertFalse(
        at.call("bank-file", Map.of("key", newKey(), "again", id(refused), "later", true))
            .has("file"));
    JsonNode moved = at.call("payouts", Map.of()).at("/manual/1");
    Map<String, Object> byHand =
        new HashMap<>(
            Map.of(
                "account",
                moved.path("account").asString(),
                "number",
                moved.path("number"),
                "method",
                "bank",
                "key",
                newKey()));
    assertEquals("200", at.call("pay-withdrawal", byHand).path("units").asString());
    byHand.put("key", newKey());
    at.assertRefused("NOT_PAYABLE", "pay-withdrawal", byHand);
    assertFalse(at.call("bank-file", Map.of("key", newKey())).has("file"));
  }

  private void upload(ModelBank bank, JsonNode order) throws Exception {
    bank.accept(
        Files.writeString(directory.resolve("order.xml"), order.at("/file/text").asString()));
    bank.executeOrders();
  }

  private void importStatement(PayoutOrganiser at, ModelBank bank) throws Exception {
    Path file = Files.writeString(directory.resolve("statement.xml"), bank.fullStatement().xml());
    at.operator.run("credit", "--file=" + file);
  }

  private static String id(JsonNode bankFile) {
    return bankFile.at("/order/order").asString();
  }

  private static Map<String, ?> cashRequest(String stall) {
    return Map.of("key", newKey(), "stall", stall, "period", 1);
  }

  private static void awaitPayable(PayoutOrganiser at, String stall) {
    Map<String, ?> request = Map.of("stall", stall);
    Await.until(
        () -> at.call("statement", request).at("/periods/0/status").asString().equals("payable"));
  }

  private static JsonNode settle(PayoutOrganiser at, String stall) {
    return at.call("settle", Map.of("key", newKey(), "stall", stall)).at("/stalls/0");
  }

  private static JsonNode statement(String stall) {
    return organiser.call("statement", Map.of("stall", stall));
  }

  /** Returns the sales, fee and payout, in cents. */
  private static String figures(JsonNode period) {
    return String.join(
        " ",
        Stream.of("salesUnits", "feeUnits", "payoutUnits")
            .map(field -> period.path(field).asString(""))
            .toList());
  }
}
