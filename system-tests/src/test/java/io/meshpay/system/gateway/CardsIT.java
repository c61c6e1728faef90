package io.meshpay.system.gateway;

import static io.meshpay.system.gateway.CustodySession.LOGIN;
import static io.meshpay.system.gateway.CustodySession.STALL;
import static io.meshpay.system.gateway.CustodySession.with;
import static io.meshpay.system.harness.SiteApi.newKey;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.MeshPay;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.client.net.CommitteeClient;
import io.meshpay.client.net.CommitteeFlows;
import io.meshpay.client.net.QueryListener;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.session.Waiting;
import io.meshpay.gateway.ledger.CreditOrderId;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.StatementCachingDriver;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.Receipt;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.aid.AidCard;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.system.harness.Response;
import io.meshpay.system.harness.SiteApi;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.Await;
import io.meshpay.testing.PostgresProcess;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import tools.jackson.databind.JsonNode;

/** Tests cards against real authorities. A card pays at most 50 at once and 150 a day. */
@Execution(ExecutionMode.SAME_THREAD)
final class CardsIT {
  private static final int USD = 1;
  private static final String PAY = "/till/card-pay";
  private static final String MOVE = "/till/card-move";
  private static final String WITHDRAW = "/desk/card-withdraw";
  private static final String CASHIER = "cashier-1";

  @TempDir private static Path shared;
  @AutoClose private static TestSite committee;
  private static CommitteeClient client;
  private static ClientCalls calls;
  @AutoClose private static MeshPay visitor;

  @TempDir private Path folder;
  private final String secret = CustodialKeys.generateSecret();
  private final CustodialKeys keys = CustodialKeys.parse(secret);
  private final PublicKey stall = keys.stallAccount(STALL);
  private final AtomicLong clockMillis = new AtomicLong(System.currentTimeMillis());

  @BeforeAll
  static void start() throws Exception {
    committee = TestSite.committee(shared).wallets(1).gateways(1).start(TestSite::authorities);
    client = committee.client();
    calls = CustodySession.calls(client, FlowSettings.DEFAULT.deadlineMicros());
    visitor = committee.open(1);
  }

  @Test
  void paysOnceWithinTheLimitsAndAnswersARepeatAfterABlock() throws Exception {
    CardCode card = funded("300");
    Map<String, ?> sale = sale(card, 5_000);
    try (CustodySession site = open("site")) {
      Map<String, ?> late = with(sale, "attempt", newKey());
      assertEquals("none", outcome(site, late));
      site.assertRefused("ATTEMPT_ENDED", PAY, LOGIN, late);
      JsonNode paid = pay(site, sale);
      TransferOrder order = assertInstanceOf(TransferOrder.class, orderOf(paid));
      assertEquals(
          List.of(sale.get("orderId"), stall, 5_000L, 25_000L),
          List.of(order.orderId(), order.recipient(), order.amount(), units(paid)));

      desk(site, "block", Map.of("serial", card.serial()));
      assertEquals(paid.path("certificate"), pay(site, sale).path("certificate"));
      assertEquals("paid", outcome(site, sale));
      site.assertRefused("CARD_BLOCKED", PAY, LOGIN, sale(card, 1));
      site.assertRefused("CARD_BLOCKED", "/desk/card-address", "", Map.of("serial", card.serial()));
      desk(site, "unblock", Map.of("serial", card.serial()));

      site.assertRefused("SALE_REUSED", PAY, LOGIN, with(sale, "units", "1"));
      site.assertRefused("SALE_PAID", PAY, LOGIN, with(sale, "card", funded("50").digits()));
      site.assertRefused("SALE_LIMIT", PAY, LOGIN, sale(card, 5_001));
      site.assertRefused("UNAUTHORIZED", PAY, "d".repeat(32), sale(card, 1));
      pay(site, sale(card, 5_000));
      pay(site, sale(card, 4_000));
      site.assertRefused("DAY_LIMIT", PAY, LOGIN, sale(card, 1_001));
      clockMillis.addAndGet(TimeUnit.DAYS.toMillis(1));
      site.assertRefused("INSUFFICIENT_BALANCE", PAY, LOGIN, sale(funded("1"), 101));
      pay(site, sale(card, 5_000));
      pay(site, sale(card, 5_000));
      pay(site, sale(card, 4_001));
      clockMillis.addAndGet(
          -TimeUnit.DAYS.toMillis(7)); // A clock that goes back starts no new day.
      site.assertRefused("DAY_LIMIT", PAY, LOGIN, sale(card, 1_000));
      site.console("end-sales", Map.of());
      site.assertRefused("SALES_ENDED", PAY, LOGIN, sale(card, 1));
      assertEquals(28_001, balance(stall));

      JsonNode history = site.call("/till/card-history", "", Map.of("card", card.digits()));
      assertEquals(1_999, units(history));
      assertEquals(Collections.nCopies(6, "Coffee"), history.findValuesAsString("stall"));
    }
  }

  @Test
  void anAttemptThatWasRefusedOrReportedUnpaidStaysSoAfterARestart() throws Exception {
    CardCode card = funded("1");
    Map<String, ?> unpaid = with(sale(card, 100), "attempt", newKey());
    Map<String, ?> refused = with(sale(card, 200), "attempt", newKey());
    try (CustodySession site = open("site")) {
      assertEquals("none", outcome(site, unpaid));
      site.assertRefused("INSUFFICIENT_BALANCE", PAY, LOGIN, refused);
    }
    visitor.pay(Address.format(card.account()), "9");
    try (CustodySession site = open("site")) {
      site.assertRefused("ATTEMPT_ENDED", PAY, LOGIN, unpaid);
      site.assertRefused("INSUFFICIENT_BALANCE", PAY, LOGIN, refused);
      assertEquals(1_000, balance(card.account()));

      Map<String, ?> next = with(refused, "attempt", newKey());
      assertEquals(800, units(pay(site, next)));
      assertEquals("paid", outcome(site, next));
      assertTrue(pay(site, next).path("repeated").asBoolean());
    }
  }

  @Test
  void concurrentRequestsPayASaleOnceAndNeverOverdrawACard() throws Exception {
    CardCode card = funded("10");
    Map<String, ?> contested = sale(funded("1"), 100);
    try (CustodySession site = open("site")) {
      List<Map<String, ?>> sales = List.of(sale(card, 400), sale(card, 400), sale(card, 400));
      assertEquals(List.of("", "", "INSUFFICIENT_BALANCE"), race(site, sales));
      Map<String, ?> rival = with(contested, "card", funded("1").digits());
      assertEquals(
          List.of("", "", "SALE_PAID", "SALE_PAID"),
          race(site, List.of(contested, rival, contested, rival)));
      assertEquals(900, balance(stall));
    }
  }

  @Test
  void guessesAreLimitedAcrossARestartAndOnlyTheStubMovesMoney() throws Exception {
    CardCode card = funded("10");
    Map<String, ?> sale = with(sale(card, 100), "pin", "97531864");
    PublicKey phone = SigningKey.generate().publicKey();
    Map<String, ?> move =
        Map.of(
            "key", newKey(),
            "card", card.digits(),
            "stubCode", card.stubCode(),
            "pin", "97531864",
            "address", Address.format(phone));
    try (CustodySession site = open("site")) {
      desk(site, "pin", Map.of("serial", card.serial(), "pin", "97531864"));
      site.assertRefused("PIN_REQUIRED", PAY, LOGIN, with(sale, "pin", ""));
      List<String> codes = race(site, Collections.nCopies(8, with(sale, "pin", "0000")));
      assertEquals(5, Collections.frequency(codes, "WRONG_PIN"), codes.toString());
      for (int guess = 0; guess < 5; guess++) {
        Map<String, ?> wrong = with(move, "stubCode", "000000000" + guess);
        assertEquals("WRONG_STUB_CODE", codeOf(() -> site.call(MOVE, "", wrong)));
      }
    }
    try (CustodySession site = open("site")) {
      for (String change : List.of("block", "block", "unblock")) {
        desk(site, change, Map.of("serial", card.serial()));
      }
      assertEquals(List.of(CASHIER), site.callersOf("block-card"));
      site.assertRefused("PIN_LOCKED", PAY, LOGIN, sale);
      site.assertRefused("STUB_CODE_LOCKED", MOVE, "", move);
      desk(site, "pin", Map.of("serial", card.serial(), "pin", "97531864"));
      pay(site, sale);
      site.assertRefused("PIN_REQUIRED", MOVE, "", with(move, "pin", ""));
      site.assertRefused("NOT_A_VISITOR", MOVE, "", with(move, "address", Address.format(stall)));
      assertEquals("900", site.call(MOVE, "", move).path("units").asString());
      assertTrue(site.call(MOVE, "", move).path("repeated").asBoolean());
      site.assertRefused("CARD_EMPTY", MOVE, "", with(move, "key", newKey()));
      assertEquals(900, balance(phone));
    }
    for (String file : List.of("books", "log")) {
      String text = Files.readString(folder.resolve("site/" + file), StandardCharsets.ISO_8859_1);
      assertTrue(text.contains(card.serial()), file);
      for (String hidden : List.of("97531864", card.digits(), card.stubCode(), "keyset")) {
        assertFalse(text.contains(hidden), file + " contains " + hidden);
      }
    }
  }

  @Test
  void aReplacementGetsTheBalanceThePinAndLaterMoney() throws Exception {
    CardCode lost = AidCard.of(keys, "A-17", "").code();
    visitor.pay(Address.format(lost.account()), "10");
    CardCode second = CardCode.random(keys);
    CardCode third = CardCode.random(keys);
    String replace = "/desk/card-replace";
    try (CustodySession site = open("site")) {
      site.assertRefused("UNKNOWN_CARD", "/desk/card", "", Map.of("serial", second.serial()));
      Map<String, ?> setPin = Map.of("key", newKey(), "serial", lost.serial(), "pin", "1111");
      desk(site, "pin", setPin);
      desk(site, "pin", Map.of("serial", lost.serial(), "pin", "2222"));
      desk(site, "pin", setPin); // A late repeat.
      site.assertRefused("KEY_REUSED", "/desk/card-block", "", setPin);

      Map<String, ?> first = Map.of("serial", lost.serial(), "newCard", second.digits());
      site.assertRefused("CARD_IN_USE", replace, "", with(first, "newCard", funded("1").digits()));
      desk(site, "replace", first);
      desk(site, "replace", first);
      site.assertRefused("CARD_REPLACED", replace, "", with(first, "newCard", third.digits()));
      site.assertRefused("CARD_REPLACED", "/desk/card-unblock", "", with(first, "key", newKey()));
      site.assertRefused("CARD_BLOCKED", PAY, LOGIN, with(sale(lost, 1), "pin", "2222"));
      desk(site, "replace", Map.of("serial", second.serial(), "newCard", third.digits()));

      visitor.pay(Address.format(lost.account()), "5");
      site.assertRefused("PIN_REQUIRED", PAY, LOGIN, sale(third, 100));
      assertEquals(0, units(pay(site, with(sale(third, 1_500), "pin", "2222"))));
      JsonNode found = site.call("/desk/card", CASHIER, Map.of("recipient", "A-17"));
      assertEquals(third.serial(), found.path("serial").asString());
      assertEquals(List.of(CASHIER, CASHIER), site.callersOf("replace-card"));
    }
    try (CustodySession site = open("restored")) {
      site.custody.restore();
      desk(site, "replace", Map.of("serial", second.serial(), "newCard", third.digits()));
      assertEquals(third.serial(), site.custody.cards().current(second.serial()).serial());
    }
  }

  @Test
  void aTillCannotUseUpTheIdOfAForwardingOrder() throws Exception {
    CardCode card = funded("9");
    UUID guess = CreditOrderId.of("held\0card-" + card.serial() + "\0forward:1");
    CardCode next = CardCode.random(keys);
    try (CustodySession site = open("site")) {
      pay(site, with(sale(card, 100), "orderId", guess));
      desk(site, "replace", Map.of("serial", card.serial(), "newCard", next.digits()));
      assertEquals(800, balance(next.account()));
    }
  }

  @Test
  void withoutAQuorumTheDeskIsRefusedOnlyIfNothingCanHaveBeenSigned() throws Exception {
    CardCode card = funded("9");
    Map<String, ?> made =
        Map.of("key", newKey(), "serial", card.serial(), "address", visitor.address());
    Map<String, ?> replace =
        Map.of("serial", card.serial(), "newCard", CardCode.random(keys).digits());
    try (CustodySession site = open("site")) {
      desk(site, "move", made);
    }
    try (CustodySession site = open("site", withoutQuorum())) {
      site.assertRefused("NOT_SIGNED", WITHDRAW, CASHIER, cashOut(card, 1, 1));
      site.assertRefused("NOT_SIGNED", "/desk/card-move", CASHIER, with(made, "key", newKey()));
      site.assertRefused("NOT_SIGNED", "/desk/card-replace", CASHIER, replace);
      desk(site, "move", made); // The ledger has its outcome.
      assertThrows(IOException.class, () -> desk(site, "withdraw", cashOut(card, 0, 1)));
      assertThrows(IOException.class, site.custody::restore); // It records the restore first.
      assertThrows(IOException.class, () -> desk(site, "withdraw", cashOut(card, 1, 1)));
      assertThrows(IOException.class, () -> desk(site, "replace", replace));
    }
    try (CustodySession site = open("site")) {
      assertEquals("none", outcome(site, with(sale(card, 1), "serial", card.serial())));
      site.console("confirm-restore", Map.of());
    }
    // A look at the card before the confirmation is no proof that no order was lost.
    try (CustodySession site = open("site", withoutQuorum())) {
      assertThrows(IOException.class, () -> desk(site, "withdraw", cashOut(card, 1, 1)));
    }
  }

  @Test
  void aSaleIsPaidOnceOrRefusedForGoodAfterACrashAtEachCommit() throws Exception {
    CardCode card = funded("9");
    List<Boolean> paid = new ArrayList<>();
    try (CustodySession site = open("site")) {
      var _ =
          site.custody
              .cards()
              .register(card.digits()); // This commit precedes only a card's first sale.
    }
    try (CrashingDriver driver = CrashingDriver.install(StatementCachingDriver.urlOf(folder))) {
      for (boolean hasCrashed = true; hasCrashed; ) {
        Map<String, ?> sale = sale(card, 10);
        try (CustodySession site = open("site")) {
          var _ = driver.crashAt(paid.size());
          pay(site, sale);
        } catch (LedgerException | IOException e) {
          assertTrue(String.valueOf(e.getMessage()).contains("simulated crash"), e.getMessage());
        }
        hasCrashed = driver.recover();
        long expected = 10L * paid.size();
        try (CustodySession site = open("site")) {
          Await.until(() -> balance(stall) == expected); // Without a request.
          paid.add(isPaidDespiteABlock(site, card, sale));
        }
      }
    }
    assertEquals(List.of(false, true, true, true, true), paid);
    assertEquals(860, balance(card.account()));
  }

  @Test
  void aTimeOutAtAnyStepIsNeverReportedAsARefusal() throws Exception {
    CardCode card = funded("9");
    long paidUnits = 0;
    boolean hasTimedOut = true;
    for (long micros = 500; hasTimedOut; micros += micros / 2) {
      Map<String, ?> sale = sale(card, 10);
      try (CustodySession site = open("site", CustodySession.calls(client, micros))) {
        pay(site, sale);
        hasTimedOut = false;
      } catch (IOException e) {
        assertTrue(String.valueOf(e.getMessage()).contains("try again"), e.getMessage());
      }
      try (CustodySession site = open("site")) {
        paidUnits += isPaidDespiteABlock(site, card, sale) ? 10 : 0;
      }
      assertEquals(paidUnits, balance(stall));
    }
  }

  private static boolean isPaidDespiteABlock(
      CustodySession site, CardCode card, Map<String, ?> sale) throws Exception {
    desk(site, "block", Map.of("serial", card.serial()));
    String code = codeOf(() -> pay(site, sale));
    desk(site, "unblock", Map.of("serial", card.serial()));
    assertEquals(outcome(site, sale).equals("paid") ? "" : "CARD_BLOCKED", code);
    return code.isEmpty();
  }

  @Test
  void aRollbackThatNobodyAnnouncedPausesCardsAndKeepsTheDaysSpending() throws Exception {
    CardCode card = funded("200");
    Map<String, ?> sale = sale(card, 5_000);
    try (CustodySession site = open("lost")) {
      for (Map<String, ?> each : List.of(sale, sale(card, 5_000), sale(card, 4_000))) {
        pay(site, each);
      }
    }
    try (CustodySession site = open("old")) {
      assertEquals("paid", outcome(site, with(sale, "serial", card.serial())));
      assertTrue(pay(site, sale).path("repeated").asBoolean());
      site.assertRefused("RESTORE_UNCONFIRMED", PAY, LOGIN, sale(funded("1"), 1));
      site.console("confirm-restore", Map.of());
      site.assertRefused("DAY_LIMIT", PAY, LOGIN, sale(card, 1_001));
      assertEquals(5_000, units(pay(site, sale(card, 1_000))));
    }
  }

  @Test
  void lostOrdersAreFinishedAfterARestoreAndACommitteeChange() throws Exception {
    CardCode frozen = funded("9");
    List<TransferOrder> rivals = List.of(signAs(frozen, 100), signAs(frozen, 200));
    for (int member = 0; member < 4; member++) {
      vote(member, rivals.get(member / 2));
    }
    try (CustodySession site = open("site")) {
      site.custody.restore();
      site.console("confirm-restore", Map.of());
      Map<String, ?> earlier = sale(funded("1"), 100);
      pay(site, earlier);
      committee.changeCommittee(folder.resolve("change"));
      assertEquals(550, units(pay(site, sale(frozen, 50))));
      assertTrue(pay(site, earlier).path("repeated").asBoolean());

      CardCode card = funded("9");
      TransferOrder lost = signAs(card, 100);
      vote(3, lost);
      assertEquals(lost, orderOf(pay(site, with(sale(card, 100), "orderId", lost.orderId()))));
      assertEquals(550, balance(stall));
    }
  }

  @Test
  void aGatewayOnPostgresKeepsItsCardsThroughARestore() throws Exception {
    Path backup = folder.resolve("backup");
    CardCode card = funded("20");
    CardCode lost = funded("5");
    Map<String, ?> sale = sale(card, 500);
    Map<String, ?> cashOut = cashOut(card, 2, 700);
    committee.installPlan(CustodySession.plan(keys), secret);
    SiteApi api = committee.gateway().api();
    try (PostgresProcess postgres = PostgresProcess.start(TestSite.freePort());
        GatewayOperator operator = new GatewayOperator(committee.gateway(), postgres)) {
      try (var _ = operator.start()) {
        assertEquals(1_900, units(api.call(PAY, LOGIN, sale(card, 100))));
        operator.run("backup", "--to=" + backup);
        api.call(PAY, LOGIN, sale);
        api.call("/desk/card-block", CASHIER, Map.of("key", newKey(), "serial", lost.serial()));
        assertEquals("{}", api.call(WITHDRAW, CASHIER, cashOut).toString());
      }
      operator.rollBack(backup);
      JsonNode restored = operator.run("restore", "--payer=" + Address.format(card.account()));
      assertEquals(1, restored.path("recoveredWithdrawals").asInt(), restored.toString());
      try (var _ = operator.start()) {
        assertTrue(api.call(PAY, LOGIN, sale).path("repeated").asBoolean());
        assertEquals("{}", api.call(WITHDRAW, "cashier-2", cashOut).toString());
        assertEquals("RESTORE_UNCONFIRMED", api.attempt(PAY, LOGIN, sale(card, 1)).code());
        api.call("/console/confirm-restore", "organiser-1", Map.of());
        assertEquals("CARD_BLOCKED", api.attempt(PAY, LOGIN, sale(lost, 1)).code());
        assertEquals(600, units(api.call(PAY, LOGIN, sale(card, 100))));
        creditAid(api);
        cashOutWithACrashAtEachCommit(operator.driver(), api);
      }
    }
  }

  private static void creditAid(SiteApi api) throws Exception {
    Map<String, ?> line = Map.of("id", "A-1", "name", "", "units", "300");
    JsonNode booked =
        api.call(
            "/console/aid", "", Map.of("period", "2027-01", "pay", true, "lines", List.of(line)));
    assertEquals("CREDITED", booked.at("/lines/0/status").asString(), booked.toString());
    JsonNode period = api.call("/console/aid-periods", "", Map.of()).at("/periods/0");
    assertEquals("2027-01", period.path("period").asString());
    assertEquals("300", period.path("units").asString());
    JsonNode found =
        api.call("/desk/card", CASHIER, Map.of("recipient", "A-1", "withoutBalance", true));
    assertEquals(booked.at("/lines/0/serial"), found.path("serial"));
  }

  private void cashOutWithACrashAtEachCommit(CrashingDriver driver, SiteApi api) throws Exception {
    CardCode card = funded("1");
    int number = 0;

    for (boolean hasCrashed = true; hasCrashed; number++) {
      Map<String, ?> request = cashOut(card, number, 1);
      CompletableFuture<Boolean> crash = driver.crashAt(number);
      CompletableFuture<Response> first = api.send(WITHDRAW, CASHIER, request);
      CompletableFuture.anyOf(crash, first).join();
      hasCrashed = driver.recover();
      if (first.join().code().equals("NOT_SIGNED")) {
        // The check of the ledger in the background has taken this crash or the last one.
        assertEquals(100 - number, balance(card.account()));
        hasCrashed = true;
      } else {
        assertTrue(List.of(200, 503).contains(first.join().status()), first.join()::toString);
      }
      Await.until(() -> !api.attempt(WITHDRAW, CASHIER, request).code().equals("NOT_SIGNED"));
      assertEquals("{}", api.call(WITHDRAW, CASHIER, request).toString());
      assertEquals(99 - number, balance(card.account()));
    }
    assertTrue(number > 8, "the log, the order, the withdrawal and the wallet each take a commit");
  }

  private static Map<String, ?> cashOut(CardCode card, int number, long units) {
    return Map.of(
        "serial", card.serial(),
        "sequenceNumber", Integer.toString(number),
        "units", Long.toString(units),
        "recipient", "cash:" + "f".repeat(32));
  }

  private CustodySession open(String directory) throws Exception {
    return open(directory, calls);
  }

  private CustodySession open(String directory, ClientCalls mesh) throws Exception {
    SigningKey gateway = TestSite.key(committee.files().gatewayWallet(1));
    return new CustodySession(folder.resolve(directory), keys, mesh, gateway, clockMillis::get);
  }

  /** Loses the answers to all account queries. Even the shortest deadline lets some through. */
  private static ClientCalls withoutQuorum() {
    InvocationHandler partition =
        (_, method, arguments) -> {
          if (!method.getName().equals("query")) {
            return method.invoke(client, arguments);
          }
          ((QueryListener) arguments[2]).onOutcome(new QueryOutcome.NoQuorum(0, 3, List.of()));
          return null;
        };
    return new ClientCalls(
        (CommitteeFlows)
            Proxy.newProxyInstance(
                CardsIT.class.getClassLoader(), new Class<?>[] {CommitteeFlows.class}, partition),
        FlowSettings.DEFAULT,
        ClientOptions.ofThisMachine().microClock(),
        Waiting.ASLEEP,
        ClientCalls.ProgressDisplay.NONE);
  }

  @Test
  void aSecondCardWithTheSameSerialIsRefusedEverywhere() throws Exception {
    CardCode card = funded("10");
    CardCode other = funded("1");
    String twin =
        card.withNonce(card.digits().startsWith("0", 12) ? "11111111" : "00000000").digits();
    try (CustodySession site = open("site")) {
      assertEquals(900, units(pay(site, sale(card, 100))));

      site.assertRefused("UNKNOWN_CARD", PAY, LOGIN, with(sale(card, 100), "card", twin));
      site.assertRefused("UNKNOWN_CARD", "/till/card-history", "", Map.of("card", twin));
      site.assertRefused("UNKNOWN_CARD", "/desk/card", CASHIER, Map.of("card", twin));
      site.assertRefused(
          "UNKNOWN_CARD",
          "/desk/card-replace",
          CASHIER,
          Map.of("key", newKey(), "serial", other.serial(), "newCard", twin));
      site.assertRefused(
          "UNKNOWN_CARD",
          MOVE,
          "",
          Map.of(
              "key",
              newKey(),
              "card",
              twin,
              "stubCode",
              card.stubCode(),
              "address",
              visitor.address()));

      assertEquals(800, units(pay(site, sale(card, 100))));
    }
  }

  private CardCode funded(String amount) throws Exception {
    CardCode card = CardCode.random(keys);
    visitor.pay(Address.format(card.account()), amount);
    return card;
  }

  private static Map<String, ?> sale(CardCode card, long units) {
    return Map.of(
        "card", card.digits(), "orderId", UUID.randomUUID(), "units", Long.toString(units));
  }

  private static JsonNode pay(CustodySession site, Map<String, ?> sale) throws Exception {
    return site.call(PAY, LOGIN, sale);
  }

  private static String outcome(CustodySession site, Map<String, ?> sale) throws Exception {
    return site.call("/till/card-sale", LOGIN, sale).path("status").asString();
  }

  private static void desk(CustodySession site, String name, Map<String, ?> body) throws Exception {
    site.call(
        "/desk/card-" + name,
        CASHIER,
        body.containsKey("key") ? body : with(body, "key", newKey()));
  }

  /** Sends all sales at once, and returns the sorted codes of their outcomes. */
  private static List<String> race(CustodySession site, List<Map<String, ?>> sales)
      throws Exception {
    List<Callable<String>> requests = new ArrayList<>();
    sales.forEach(each -> requests.add(() -> codeOf(() -> pay(site, each))));
    try (ExecutorService tills = Executors.newVirtualThreadPerTaskExecutor()) {
      return tills.invokeAll(requests).stream().map(Future::resultNow).sorted().toList();
    }
  }

  /** Returns the code of a request's refusal; empty if it succeeds. */
  private static String codeOf(Callable<JsonNode> request) throws Exception {
    while (true) {
      try {
        request.call();
        return "";
      } catch (SiteRefusal e) {
        return e.code();
      } catch (IOException e) {
        assertTrue(String.valueOf(e.getMessage()).contains("busy"), e.getMessage());
      }
    }
  }

  private static long units(JsonNode response) {
    assertTrue(response.has("balanceUnits"), response.toString());
    return response.path("balanceUnits").asLong();
  }

  private static Order orderOf(JsonNode paid) throws Exception {
    byte[] certificate = HexFormat.of().parseHex(paid.path("certificate").asString());
    return Receipt.parse(certificate).certificate().order();
  }

  /** Signs a card's first order, as a gateway did whose ledger is lost. */
  private TransferOrder signAs(CardCode card, long units) throws Exception {
    return TransferOrder.sign(
        CustodySession.key(secret, "card-" + card.serial()),
        calls.committee().signingContext(),
        UUID.randomUUID(),
        stall,
        USD,
        units,
        0,
        0);
  }

  /** Repeats the request until the authority has executed the top-up that funds the order. */
  private static void vote(int member, TransferOrder order) {
    TransferRequest request = new TransferRequest(1, calls.committee().epoch(), order);
    committee.authority(member + 1).askUntil(TransferResponse.class, request);
  }

  private static long balance(PublicKey account) throws IOException {
    return assertInstanceOf(QueryOutcome.Answered.class, calls.query(account))
        .balance(USD)
        .longValueExact();
  }
}
