package io.meshpay.system.gateway;

import static io.meshpay.system.gateway.CustodySession.LOGIN;
import static io.meshpay.system.gateway.CustodySession.PIN;
import static io.meshpay.system.gateway.CustodySession.STALL;
import static io.meshpay.system.gateway.CustodySession.with;
import static io.meshpay.system.harness.SiteApi.newKey;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.MeshPay;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.net.CommitteeClient;
import io.meshpay.client.request.RefundId;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.Journal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.ledger.StatementCachingDriver;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.Receipt;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.custody.CustodialAccount;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.system.harness.SiteApi;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Tests custodial stall accounts against real authorities. Each test has its own site secret. */
@Execution(ExecutionMode.SAME_THREAD)
final class CustodialStallsIT {
  private static final int USD = 1;
  private static final String RETURN = "/till/return";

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
    committee = TestSite.committee(shared).wallets(1).gateways(2).start(TestSite::authorities);
    client = committee.client();
    calls = CustodySession.calls(client, FlowSettings.DEFAULT.deadlineMicros());
    visitor = committee.open(1);
  }

  @Test
  void refundsOnceWithinThePaymentAndTheDailyLimit() throws Exception {
    Order small = sell(stall, "6");
    Order large = sell(stall, "20");
    try (CustodySession site = open("site")) {
      assertFalse(site.refund(refund(small, 400, 1)).path("repeated").asBoolean());
      JsonNode repeat = site.refund(with(refund(small, 400, 1), "pin", "0000"));
      assertTrue(repeat.path("repeated").asBoolean());
      assertEquals("600", repeat.path("refundRemainingUnits").asString());
      site.assertRefundRefused("OTHER_REFUND", refund(small, 100, 1));
      site.assertRefundRefused("MORE_THAN_PAID", refund(small, 201, 2));
      site.assertRefundRefused("REFUND_LIMIT", refund(large, 601, 1));
      site.assertRefundRefused("UNKNOWN_PAYMENT", refund(sell(keys.feeAccount(), "1"), 100, 1));
      site.assertRefused("UNAUTHORIZED", "/till/refund", "d".repeat(32), refund(large, 1, 1));
      assertEquals(2_200, balance(stall));

      clockMillis.addAndGet(TimeUnit.DAYS.toMillis(1));
      site.refund(refund(large, 601, 1));
      List<Order> sent = site.custody.accounts().withStall(STALL, CustodialAccount::sent);
      assertTrue(RefundId.isRefund(sent.get(0), small) && RefundId.isRefund(sent.get(1), large));
      assertEquals(List.of("Coffee, Till 1", "Coffee, Till 1"), site.callersOf("refund"));

      site.custody.accounts().withStall(STALL, a -> a.transfer("all", keys.feeAccount(), 1_599));
      site.assertRefundRefused("INSUFFICIENT_BALANCE", refund(small, 100, 2));
    }
  }

  @Test
  void aRefusedAttemptStaysRefusedAndAnAutomaticRefundIsOutsideTheLimit() throws Exception {
    Order payment = sell(stall, "50");
    Map<String, ?> attempt = with(refund(payment, 1_001, 1), "attempt", newKey());
    try (CustodySession site = open("site")) {
      site.assertRefundRefused("REFUND_LIMIT", attempt);
      site.console("edit-stall", Map.of("stallId", STALL, "refundLimitUnits", "2000"));
      UUID automatic = RefundId.of(payment, 255);
      site.custody
          .actions()
          .record(automatic.toString(), "gateway", ActionKind.AUTO_REFUND, STALL, 3_000, "");
      site.custody
          .accounts()
          .withStall(STALL, a -> a.transfer(automatic, "gateway", payment.payer(), 3_000));
    }
    Files.delete(folder.resolve("site/books"));
    try (CustodySession site = open("site")) {
      assertEquals(1, site.custody.accounts().withStall(STALL, a -> a.refundsOf(payment)).size());
      site.console("confirm-restore", Map.of());
      Map<String, ?> wrong = with(attempt, "pin", "0000");
      assertEquals("WRONG_PIN", assertThrows(SiteRefusal.class, () -> site.refund(wrong)).code());
    }
    try (CustodySession site = open("site")) {
      site.assertRefundRefused("WRONG_PIN", with(attempt, "pin", "0000"));
      assertEquals(2_000, balance(stall));
      JsonNode refunded = site.refund(attempt);
      assertEquals("999", refunded.path("refundRemainingUnits").asString());
      site.assertRefundRefused("MORE_THAN_PAID", refund(payment, 1_000, 2));
    }
  }

  @Test
  void theWalletFileOfAnEarlierVersionIsImportedOnceAfterACrashAtEachCommit() throws Exception {
    sell(stall, "9");
    SigningKey key = CustodySession.key(secret, "stall-" + STALL);
    Path old = Files.createDirectory(folder.resolve("old"));
    Path file = old.resolve("stall-coffee.wallet");
    try (DiskWalletStorage storage = new DiskWalletStorage(file)) {
      Wallet.create(storage, key, null);
    }
    try (MeshPay wallet = committee.open(file)) {
      wallet.pay(Address.format(keys.feeAccount()), "1");
    }
    try (Wallet wallet = Wallet.open(new DiskWalletStorage(file))) {
      wallet.sign(key, calls.committee(), 0, UUID.randomUUID(), keys.feeAccount(), USD, 200, 0);
    }
    open("site").close();
    Path wallets = folder.resolve("site/wallets");
    int point = 0;
    try (CrashingDriver driver = CrashingDriver.install(StatementCachingDriver.urlOf(folder))) {
      // The last rounds stand for restores that put the files back.
      for (int uncrashed = 0; uncrashed < 2; point++) {
        if (!Files.exists(wallets)) {
          Files.createDirectory(wallets);
          for (String name : List.of("stall-coffee.wallet", "stall-coffee.wallet.history")) {
            Files.copy(old.resolve(name), wallets.resolve(name));
          }
        }
        var _ = driver.crashAt(point);
        try {
          open("site").close();
        } catch (LedgerException e) {
          assertTrue(String.valueOf(e.getMessage()).contains("simulated crash"), e.getMessage());
        }
        uncrashed += driver.recover() ? 0 : 1;
      }
    }
    try (CustodySession site = open("site")) {
      Await.until(() -> balance(stall) == 600);
      List<Order> sent = site.custody.accounts().withStall(STALL, CustodialAccount::sent);
      assertEquals(List.of(100L, 200L), sent.stream().map(Order::amount).toList());
      assertFalse(site.custody.state().isRestoreUnconfirmed());
      assertEquals(
          -300,
          new Journal(site.custody.ledger().transactions()).balances("USD").get(Posting.FEES));
    }
    assertFalse(Files.exists(wallets));
  }

  @ParameterizedTest
  @ValueSource(strings = {"stall-coffee.wallet", "stall-coffee.wallet.history"})
  void theAuthoritiesSupplyWhatADamagedWalletFileLacks(String damaged) throws Exception {
    sell(stall, "9");
    Path wallets = Files.createDirectories(folder.resolve("site/wallets"));
    Path file = wallets.resolve("stall-coffee.wallet");
    try (DiskWalletStorage storage = new DiskWalletStorage(file)) {
      Wallet.create(storage, CustodySession.key(secret, "stall-" + STALL), null);
    }
    try (MeshPay wallet = committee.open(file)) {
      for (String amount : List.of("1", "2", "3")) {
        wallet.pay(Address.format(keys.feeAccount()), amount);
      }
    }
    byte[] bytes = Files.readAllBytes(wallets.resolve(damaged));
    Arrays.fill(bytes, bytes.length / 2, bytes.length / 2 + 8, (byte) 0);
    Files.write(wallets.resolve(damaged), bytes);

    try (CustodySession site = open("site")) {
      List<Order> sent = site.custody.accounts().withStall(STALL, CustodialAccount::sent);

      assertEquals(List.of(100L, 200L, 300L), sent.stream().map(Order::amount).toList());
      assertEquals(300, balance(stall));
      assertTrue(site.custody.state().isRestoreUnconfirmed());
    }
  }

  @Test
  void aDuePeriodIsPaidBeforeAnyRefund() throws Exception {
    Order payment = sell(stall, "10");
    try (CustodySession site = open("site")) {
      site.custody.close(); // Stops the worker.
      site.custody
          .accounts()
          .withStall(
              STALL,
              account -> {
                site.custody
                    .periods()
                    .decide(account, 1, 0, 50, 950, "DE00 1234 5678 9012 3456 78");
                return account;
              });
    }
    try (CustodySession site = open("site")) {
      // The fee is transferred, and the withdrawal refused for its IBAN.
      site.assertRefundRefused("INSUFFICIENT_BALANCE", refund(payment, 1, 1));
      assertEquals(List.of(950L, 50L), List.of(balance(stall), balance(keys.feeAccount())));
      site.refund(refund(sell(stall, "1"), 100, 1));
    }
  }

  @Test
  void depositsArePaidOutOnceAtListedPricesWithinTheReturnLimit() throws Exception {
    Order payment = sell(stall, "20");
    PublicKey wallet = SigningKey.generate().publicKey();
    Map<String, ?> request = cups(2, 200, "address", Address.format(wallet));
    Map<String, ?> query = Map.of("orderId", request.get("orderId"));
    CardCode card = CardCode.random(keys);
    try (CustodySession site = open("site")) {
      Map<String, ?> delayed = cups(1, 200, "card", card.digits());
      site.assertRefused("NOT_PAID", RETURN, LOGIN, Map.of("orderId", delayed.get("orderId")));
      site.assertRefused("NOT_PAID", RETURN, LOGIN, delayed);
      itemise(site, payment, 4);
      assertFalse(site.call(RETURN, LOGIN, request).path("repeated").asBoolean());
      assertEquals(
          site.call(RETURN, LOGIN, query), site.call(RETURN, LOGIN, with(request, "pin", PIN)));
      site.call(RETURN, LOGIN, cups(1, 200, "card", card.digits()));

      Map<String, Object> other = new HashMap<>(cups(1, 200, "address", Address.format(wallet)));
      other.putAll(query);
      site.assertRefused("OTHER_RETURN", RETURN, LOGIN, other);
      site.assertRefused("UNKNOWN_DEPOSIT", RETURN, LOGIN, cups(1, 300, "card", card.digits()));
      site.assertRefused("REFUND_LIMIT", RETURN, LOGIN, cups(3, 200, "card", card.digits()));
      site.refund(refund(payment, 500, 1));
      site.console("end-returns", Map.of());
      site.assertRefused("RETURNS_ENDED", RETURN, LOGIN, cups(1, 200, "card", card.digits()));
      site.console("end-returns", Map.of("ended", false));
      for (PublicKey own : List.of(stall, keys.feeAccount(), calls.committee().issuers().get(0))) {
        site.assertRefused(
            "NOT_A_VISITOR", RETURN, LOGIN, cups(1, 200, "address", Address.format(own)));
      }
      Map<String, ?> unsold = Map.of("name", "Mocha", "priceUnits", "250", "depositUnits", "100");
      site.console("edit-product", Map.of("stallId", STALL, "after", unsold));
      site.console("edit-product", Map.of("stallId", STALL, "before", unsold));
      site.assertRefused("UNKNOWN_DEPOSIT", RETURN, LOGIN, cups(1, 100, "card", card.digits()));
    }
    try (CustodySession site = open("restored")) {
      JsonNode repeat = site.call(RETURN, LOGIN, request);
      assertTrue(repeat.path("repeated").asBoolean());
      assertEquals("500", repeat.path("refundRemainingUnits").asString());
      site.assertRefused(
          "RESTORE_UNCONFIRMED", RETURN, LOGIN, cups(1, 200, "address", Address.format(wallet)));
    }
    assertEquals(
        List.of(900L, 400L, 200L),
        List.of(balance(stall), balance(wallet), balance(card.account())));
  }

  @Test
  void depositsArePaidOutOnceAfterACrashAtEachCommit() throws Exception {
    try (CustodySession site = open("site")) {
      itemise(site, sell(stall, "90"), 20);
    }
    PublicKey wallet = SigningKey.generate().publicKey();
    int round = 0;
    try (CrashingDriver driver = CrashingDriver.install(StatementCachingDriver.urlOf(folder))) {
      for (boolean hasCrashed = true; hasCrashed; ) {
        Map<String, ?> request = cups(1, 200, "address", Address.format(wallet));
        clockMillis.addAndGet(TimeUnit.DAYS.toMillis(1));
        try (CustodySession site = open("site")) {
          var _ = driver.crashAt(round++);
          try {
            site.call(RETURN, LOGIN, request);
          } catch (LedgerException e) {
            assertTrue(String.valueOf(e.getMessage()).contains("simulated crash"), e.getMessage());
          }
        }
        hasCrashed = driver.recover();
        try (CustodySession site = open("site")) {
          JsonNode result = site.call(RETURN, LOGIN, request);
          assertEquals(200L * round, balance(wallet));
          assertEquals(
              800,
              site.call("/till/login", LOGIN, Map.of()).path("returnRemainingUnits").asLong(),
              result::toString);
        }
      }
    }
    assertTrue(round > 6, "a payout of deposits has three commits");
  }

  /** Leaves deposits in the stall's account, because no gateway is there to advance them. */
  private static void itemise(CustodySession site, Order payment, int espressos) throws Exception {
    Map<String, ?> line =
        Map.of(
            "name", "Espresso", "priceUnits", "250", "depositUnits", "200", "quantity", espressos);
    site.call(
        "/till/basket",
        LOGIN,
        Map.of(
            "orderId",
            payment.orderId().toString(),
            "lines",
            List.of(line),
            "returns",
            List.of(),
            "keypadUnits",
            "" + (payment.amount() - 450L * espressos),
            "tipUnits",
            "0"));
  }

  private static Map<String, ?> cups(int quantity, long units, String field, String recipient) {
    return Map.of(
        "orderId",
        UUID.randomUUID().toString(),
        "lines",
        List.of(),
        "returns",
        List.of(Map.of("depositUnits", Long.toString(units), "quantity", quantity)),
        "keypadUnits",
        "0",
        "tipUnits",
        "0",
        field,
        recipient);
  }

  @Test
  void concurrentRefundsStayWithinTheLimit() throws Exception {
    Order payment = sell(stall, "50");
    try (CustodySession site = open("site");
        ExecutorService tills = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Callable<Boolean>> requests = new ArrayList<>();
      for (int number : List.of(1, 1, 2, 2, 3, 3)) {
        requests.add(() -> isPaidNow(site, refund(payment, 400, number)));
      }
      int paid = 0;
      for (Future<Boolean> each : tills.invokeAll(requests)) {
        paid += each.get() ? 1 : 0;
      }
      assertEquals(2, paid);
      assertEquals(4_200, balance(stall));
    }
  }

  private static boolean isPaidNow(CustodySession site, Map<String, ?> request) throws Exception {
    while (true) {
      try {
        return !site.refund(request).path("repeated").asBoolean();
      } catch (SiteRefusal e) {
        assertEquals("REFUND_LIMIT", e.code());
        return false;
      } catch (IOException e) {
        assertTrue(String.valueOf(e.getMessage()).contains("busy"), e.getMessage());
      }
    }
  }

  @Test
  void wrongPinsLockTheTillAcrossARestart() throws Exception {
    Map<String, ?> request = refund(sell(stall, "5"), 100, 1);
    try (CustodySession site = open("site")) {
      for (int guess = 0; guess < 5; guess++) {
        Map<String, ?> wrong = with(request, "pin", "00000" + guess);
        assertEquals("WRONG_PIN", assertThrows(SiteRefusal.class, () -> site.refund(wrong)).code());
      }
    }
    try (CustodySession site = open("site")) {
      site.assertRefundRefused("PIN_LOCKED", request);
      assertEquals(500, balance(stall));
      clockMillis.addAndGet(TimeUnit.MINUTES.toMillis(16));
      site.refund(request);
      assertEquals(400, balance(stall));
    }
  }

  @Test
  void aRefundIsPaidAndRecordedOnceAfterACrashAtEachCommit() throws Exception {
    Order payment = sell(stall, "9");
    int number = 0;
    try (CrashingDriver driver = CrashingDriver.install(StatementCachingDriver.urlOf(folder))) {
      for (boolean hasCrashed = true; hasCrashed; ) {
        Map<String, ?> request = refund(payment, 10, ++number);
        try (CustodySession site = open("site")) {
          var _ = driver.crashAt(number - 1);
          try {
            site.refund(request);
          } catch (LedgerException e) {
            assertTrue(String.valueOf(e.getMessage()).contains("simulated crash"), e.getMessage());
          }
        }
        hasCrashed = driver.recover();
        try (CustodySession site = open("site")) {
          JsonNode result = site.refund(request);
          assertEquals(900 - 10L * number, balance(stall));
          assertEquals(1_000 - 10L * number, result.path("refundRemainingUnits").asLong());
          assertFalse(site.callersOf("refund").contains("gateway"));
        }
      }
    }
    assertTrue(number > 4, "a refund has two commits");
  }

  @Test
  void aStoredOrderIsFinishedAtTheNextStartWithoutARequest() throws Exception {
    sell(stall, "9");
    try (CrashingDriver driver = CrashingDriver.install(StatementCachingDriver.urlOf(folder));
        CustodySession site = open("site")) {
      var _ = driver.crashAt(1); // Just after the signed order is committed.
      assertThrows(
          LedgerException.class,
          () ->
              site.custody
                  .accounts()
                  .withStall(STALL, a -> a.transfer("fee", keys.feeAccount(), 100)));
      assertEquals(900, balance(stall));
    }
    try (var _ = open("site")) {
      Await.until(() -> balance(stall) == 800);
    }
  }

  @Test
  void anOrderThatOnlyOneAuthorityHasSeenSurvivesTheLossOfTheDirectory() throws Exception {
    sell(stall, "9");
    TransferOrder lost = signAsStall(100);
    vote(3, lost);
    try (CustodySession site = open("restored")) {
      site.custody.restore();
      Await.until(() -> balance(stall) == 800);
      assertEquals(List.of(lost), site.custody.accounts().withStall(STALL, CustodialAccount::sent));
    }
  }

  @Test
  void aFrozenAccountIsThawedAndRefundsAPaymentOfAnEarlierEpoch() throws Exception {
    Order payment = sell(stall, "9");
    List<TransferOrder> rivals = List.of(signAsStall(100), signAsStall(200));
    for (int member = 0; member < 4; member++) {
      vote(member, rivals.get(member / 2));
    }
    try (CustodySession site = open("site")) {
      site.custody.restore();
      site.console("confirm-restore", Map.of());
      committee.changeCommittee(folder.resolve("change"));
      site.refund(refund(payment, 50, 1));
      assertEquals(550, balance(stall));
    }
  }

  @Test
  void aRollbackThatNobodyAnnouncedSuspendsRefunds() throws Exception {
    Order payment = sell(stall, "20");
    try (CustodySession site = open("lost")) {
      site.refund(refund(payment, 700, 1));
    }
    try (CustodySession site = open("old")) {
      assertTrue(site.refund(refund(payment, 700, 1)).path("repeated").asBoolean());
      site.assertRefundRefused("RESTORE_UNCONFIRMED", refund(payment, 100, 2));
      site.console("confirm-restore", Map.of());
      site.assertRefundRefused("REFUND_LIMIT", refund(payment, 301, 2));
      assertEquals(1_300, balance(stall));
    }
  }

  @Test
  void stallsFromTheConsoleAreFoundAgainAndTheirAccountsAreNotReused() throws Exception {
    String unsold;
    try (CustodySession site = open("lost")) {
      sell(keys.stallAccount(addStall(site, "Tea").path("stallId").asString()), "3");
      unsold = addStall(site, "Soup").path("stallId").asString();
    }
    try (CustodySession site = open("old")) {
      Await.until(() -> site.custody.stalls().size() == 2);
      JsonNode listed = site.console("stalls", Map.of());
      assertTrue(listed.path("restoreUnconfirmed").asBoolean());
      assertEquals("recovered", listed.at("/stalls/1/status").asString());
      String found = listed.at("/stalls/1/id").asString();
      assertEquals(300, site.custody.accounts().withStall(found, CustodialAccount::balanceUnits));
      assertNotEquals(unsold, addStall(site, "Cake").path("stallId").asString());
      JsonNode edited = site.console("edit-stall", Map.of("stallId", found, "name", "Tea"));
      assertEquals("open", edited.path("status").asString());
    }
    sell(keys.stallAccount(unsold), "1");
    try (CustodySession site = open("old")) {
      Await.until(() -> site.custody.state().find(unsold) != null);
    }
  }

  @Test
  void theConsoleAddsAndRevokesOnce() throws Exception {
    try (CustodySession site = open("site")) {
      Map<String, ?> request = Map.of("key", newKey(), "name", " Tea ");
      JsonNode added = site.console("add-stall", request);
      assertEquals(added, site.console("add-stall", request));
      String login = added.path("login").asString();
      assertEquals("Tea", site.call("/till/login", login, Map.of()).at("/stall/name").asString());
      String add = "/console/add-stall";
      site.assertRefused("KEY_REUSED", add, "o", Map.of("key", request.get("key"), "name", "Bar"));
      site.assertRefused("NAME_TAKEN", add, "o", Map.of("key", newKey(), "name", "COFFEE"));
      assertThrows(IllegalArgumentException.class, () -> addStall(site, "Coffee\u200b"));

      String id = added.path("stallId").asString();
      JsonNode second = site.console("add-terminal", Map.of("key", newKey(), "stallId", id));
      site.console("revoke-terminal", Map.of("terminalId", added.path("terminalId")));
      assertEquals(added, site.console("add-stall", request));
      site.assertRefused("UNAUTHORIZED", "/till/login", login, Map.of());
      site.call("/till/login", second.path("login").asString(), Map.of());
      site.console("revoke-stall", Map.of("stallId", id));
      site.assertRefused("UNAUTHORIZED", "/till/login", second.path("login").asString(), Map.of());

      site.console("end-sales", Map.of());
      site.console("end-sales", Map.of());
      site.assertRefused("SALES_ENDED", add, "o", Map.of("key", newKey(), "name", "Bar"));
      JsonNode names = site.call("/till/stall-names", "", Map.of());
      assertEquals(List.of("Coffee"), names.path("stalls").findValuesAsString("name"));
      assertEquals(Address.format(keys.stallAccount(id)), names.at("/withdrawn/0").asString());
      assertTrue(names.path("salesEnded").asBoolean());
      assertEquals(List.of("organiser-1"), site.callersOf("end-sales"));
    }
  }

  @Test
  void onlyTheFirstActiveGatewayHoldsTheAccounts() throws Exception {
    SigningKey second = TestSite.key(committee.files().gatewayWallet(2));
    String message =
        assertThrows(
                OperatorException.class,
                () -> new CustodySession(folder, keys, calls, second, clockMillis::get))
            .getMessage();
    assertTrue(String.valueOf(message).startsWith("only gateway-1 may hold"), message);
    assertFalse(Files.exists(folder.resolve("log")));
  }

  @Test
  void aGatewayKeepsItsSiteThroughABackupAndARestore() throws Exception {
    committee.installPlan(CustodySession.plan(keys), secret);
    SiteApi api = committee.gateway().api();
    Path secretFile = committee.gateway().file("site.secret");
    Path backup = folder.resolve("backup");
    Map<String, ?> refund = refund(sell(stall, "20"), 700, 1);
    JsonNode added;
    try (GatewayOperator operator = new GatewayOperator(committee.gateway(), null)) {
      try (var _ = operator.start()) {
        operator.run("backup", "--to=" + backup);
        added = api.call("/console/add-stall", "o", Map.of("key", newKey(), "name", "Tea"));
        api.call("/till/refund", LOGIN, refund);
        JsonNode till = api.call("/till/login", LOGIN, Map.of()).at("/terminal/id");
        api.call("/console/revoke-terminal", "o", Map.of("terminalId", till));
        // The second directory is empty, so only the mesh knows of the first one's payout.
        assertEquals(payOut("first"), payOut("second"));
        assertEquals(List.of(100L, 200L), List.of(balance(stall), balance(keys.feeAccount())));
      }

      assertFalse(Files.exists(Path.of(backup + ".site-secret")), "a backup cannot spend");
      byte[] secret = Files.readAllBytes(secretFile);
      Files.writeString(secretFile, CustodialKeys.generateSecret());
      String refusal = operator.attempt(List.of("run")).path("message").asString();
      assertTrue(refusal.startsWith("cannot use the site secret"), refusal);
      Files.write(secretFile, secret, StandardOpenOption.TRUNCATE_EXISTING);
      JsonNode restored = operator.run("restore", "--from=" + backup);
      assertEquals(1, restored.path("recoveredWithdrawals").asInt(), restored.toString());

      try (var _ = operator.start()) {
        assertEquals("UNAUTHORIZED", api.attempt("/till/login", LOGIN, Map.of()).code());
        JsonNode tea = api.call("/till/login", added.path("login").asString(), Map.of());
        assertEquals("Tea", tea.at("/stall/name").asString());
        JsonNode stalls = api.call("/console/stalls", "o", Map.of());
        assertTrue(stalls.path("restoreUnconfirmed").asBoolean());
        Await.until(() ->
            api.call("/console/stalls", "o", Map.of()).at("/stalls/0/refundRemainingUnits").asLong()
                == 300);
      }
    }
  }

  private List<Order> payOut(String directory) throws Exception {
    try (CustodySession site = open(directory)) {
      site.custody.accounts().withStall(STALL, CustodialAccount::sent);
      site.console("confirm-restore", Map.of());
      return site.custody
          .accounts()
          .withStall(
              STALL,
              account -> {
                Order fee = account.transfer("fee", keys.feeAccount(), 200);
                Order payout = account.withdraw("payout", 1_000, "cash for the stall");
                assertTrue(account.isSettled(assertInstanceOf(WithdrawalOrder.class, payout)));
                return List.of(fee, payout);
              });
    }
  }

  private CustodySession open(String directory) throws Exception {
    SigningKey gateway = TestSite.key(committee.files().gatewayWallet(1));
    return new CustodySession(folder.resolve(directory), keys, calls, gateway, clockMillis::get);
  }

  /** Signs the stall's first order, as a gateway did whose ledger is lost. */
  private TransferOrder signAsStall(long units) throws Exception {
    return TransferOrder.sign(
        CustodySession.key(secret, "stall-" + STALL),
        calls.committee().signingContext(),
        UUID.randomUUID(),
        keys.feeAccount(),
        USD,
        units,
        0,
        0);
  }

  /** Repeats the request until the authority has executed the sale that funds the order. */
  private static void vote(int member, TransferOrder order) {
    TransferRequest request = new TransferRequest(1, calls.committee().epoch(), order);
    committee.authority(member + 1).askUntil(TransferResponse.class, request);
  }

  private static Order sell(PublicKey payee, String amount) throws Exception {
    String receipt = visitor.pay(Address.format(payee), amount).receipt();
    return Receipt.parse(receipt.getBytes(StandardCharsets.US_ASCII)).certificate().order();
  }

  private static long balance(PublicKey account) throws IOException {
    return assertInstanceOf(QueryOutcome.Answered.class, calls.query(account))
        .balance(USD)
        .longValueExact();
  }

  private static Map<String, ?> refund(Order payment, long units, int number) {
    return Map.of(
        "payer", Address.format(payment.payer()),
        "sequenceNumber", Long.toString(payment.sequenceNumber()),
        "orderId", payment.orderId().toString(),
        "units", Long.toString(units),
        "number", number,
        "pin", PIN);
  }

  private static JsonNode addStall(CustodySession site, String name) throws Exception {
    return site.console("add-stall", Map.of("key", newKey(), "name", name));
  }
}
