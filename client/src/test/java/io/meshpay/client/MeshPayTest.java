package io.meshpay.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.testing.FakeAuthority;
import io.meshpay.client.testing.FakeCommitteeServer;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.testing.Await;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the {@link MeshPay} API as a till would use it. */
@Tag("slow")
final class MeshPayTest {
  private static final SigningKey GUEST = TestCommittee.key(1);
  private static final SigningKey STALL = TestCommittee.key(2);
  private static final String STALL_ADDRESS = Address.format(STALL.publicKey());

  @TempDir private Path folder;
  private FakeCommitteeServer server;
  private Path committee;

  @BeforeEach
  void found() throws Exception {
    server = FakeCommitteeServer.start(4);
    server.fund(GUEST.publicKey(), 10_000);
    committee = folder.resolve("committee.json");
    Files.writeString(committee, CommitteeJson.write(server.committee().committee()));
    create("guest", GUEST);
    create("stall", STALL);
  }

  private void create(String name, SigningKey key) throws Exception {
    try (DiskWalletStorage storage = new DiskWalletStorage(folder.resolve(name))) {
      Wallet.create(storage, key, null);
    }
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private MeshPay open(String name) throws Exception {
    return MeshPay.open(folder.resolve(name), committee);
  }

  private static String refusal(Executable call) {
    return assertThrows(NotPaidException.class, call).code();
  }

  @Test
  void refundsNeverExceedThePayment() throws Exception {
    try (MeshPay guest = open("guest");
        MeshPay stall = open("stall")) {
      byte[] receipt =
          guest.pay(stall.address(), "12.5 USD").receipt().getBytes(StandardCharsets.US_ASCII);
      assertEquals("MORE_THAN_PAID", refusal(() -> stall.refund(receipt, "12.51 USD", 1)));
      Payment part = stall.refund(receipt, "2 USD", 1);
      assertEquals(
          List.of(guest.address(), new BigDecimal("2.00")), List.of(part.payee(), part.amount()));
      assertEquals(part, stall.refund(receipt, "2 USD", 1));
      assertEquals("OTHER_REFUND", refusal(() -> stall.refund(receipt, "3 USD", 1)));
      assertThrows(IllegalArgumentException.class, () -> stall.refund(receipt, "1 BEANS", 2));
      assertEquals(new BigDecimal("89.50"), guest.balance("USD"));
    }
  }

  @Test
  void payeeReceivesPaymentByReceipt() throws Exception {
    try (MeshPay guest = open("guest");
        MeshPay stall = open("stall")) {
      Payment paid = guest.pay(stall.address(), "12.5 USD");
      assertEquals(new BigDecimal("12.50"), paid.amount());
      assertEquals(List.of(guest.address(), STALL_ADDRESS), List.of(paid.payer(), paid.payee()));
      assertEquals(new BigDecimal("87.50"), guest.balance("USD"));

      byte[] receipt = paid.receipt().getBytes(StandardCharsets.US_ASCII);
      assertEquals(paid, stall.verify(receipt));
      assertEquals(paid, stall.receive(receipt, "slip 1"));
      assertEquals(paid, stall.receive(receipt, "slip 1"));
      assertEquals("ALREADY_RECEIVED", refusal(() -> stall.receive(receipt, "slip 2")));
      assertEquals("OTHER_PAYEE", refusal(() -> guest.receive(receipt, "slip 1")));
      assertEquals(List.of(paid), guest.history(10));
      assertEquals(List.of(paid), stall.history(10));
      assertNull(stall.resume());

      receipt[receipt.length - 20] ^= 1;
      assertEquals(NotPaidException.NOT_VALID, refusal(() -> stall.verify(receipt)));
    }
  }

  @Test
  void collectReturnsEachPaymentWithoutReceiptOnce() throws Exception {
    try (MeshPay guest = open("guest");
        MeshPay stall = open("stall")) {
      assertEquals(List.of(), stall.collect());
      List<BigDecimal> amounts = new ArrayList<>();
      for (int cents = 1; cents <= 60; cents++) { // more than one page of history
        amounts.add(guest.pay(STALL_ADDRESS, "0.%02d USD".formatted(cents)).amount());
      }
      List<Payment> collected = stall.collect();
      assertEquals(amounts, collected.stream().map(Payment::amount).toList());
      assertEquals(collected, stall.history(100));
      assertEquals(List.of(), stall.collect());

      byte[] receipt = collected.getFirst().receipt().getBytes(StandardCharsets.US_ASCII);
      assertEquals(collected.getFirst(), stall.receive(receipt, "slip 1"));
      assertEquals("ALREADY_RECEIVED", refusal(() -> stall.receive(receipt, "slip 2")));

      Payment last = guest.pay(STALL_ADDRESS, "2 USD");
      assertEquals(List.of(last.amount()), stall.collect().stream().map(Payment::amount).toList());
      assertEquals(List.of(), guest.collect(), "what a wallet has sent didn't come in");
    }
  }

  @Test
  void failedPaymentReportsCauseAndLeavesWalletUnchanged() throws Exception {
    try (MeshPay guest = open("guest")) {
      assertEquals("INSUFFICIENT_BALANCE", refusal(() -> guest.pay(STALL_ADDRESS, "100.01 USD")));
      assertThrows(IllegalArgumentException.class, () -> guest.pay("mp1nobody", "1 USD"));
      assertThrows(IllegalArgumentException.class, () -> guest.pay(STALL_ADDRESS, "1 EURO"));
      assertThrows(IllegalArgumentException.class, () -> guest.pay(STALL_ADDRESS, "1,5 USD"));
      assertNull(guest.resume());
      assertEquals(List.of(), guest.history(10));
      assertThrows(WalletException.class, () -> open("guest"), "it is in use");
    }
    open("guest").close();
  }

  @Test
  void lostHistoryIsReportedOnce() throws Exception {
    try (MeshPay guest = open("guest")) {
      assertNull(guest.notice());
      guest.pay(STALL_ADDRESS, "1 USD");
    }
    Files.delete(folder.resolve("guest.history"));
    try (MeshPay guest = open("guest")) {
      assertTrue(String.valueOf(guest.notice()).contains("Payments may be missing"));
    }
    try (MeshPay guest = open("guest")) {
      assertNull(guest.notice());
    }
  }

  @Test
  void asyncCallsAreSerialized() throws Exception {
    try (MeshPay guest = open("guest")) {
      var first = guest.async(() -> guest.pay(STALL_ADDRESS, "1 USD"));
      var second = guest.async(() -> guest.pay(STALL_ADDRESS, "2 USD"));
      var refused = guest.async(() -> guest.pay(STALL_ADDRESS, "1000 USD"));
      assertEquals(List.of(first.get(), second.get()), guest.history(10));
      Throwable why = assertThrows(ExecutionException.class, refused::get).getCause();
      assertInstanceOf(NotPaidException.class, why);
      assertTrue(why.toString().contains("97.00 USD"), why::toString);
    }
  }

  @Test
  void paymentWithSequenceNumberIsIdempotent() throws Exception {
    long number;
    Payment paid;
    try (MeshPay guest = open("guest")) {
      number = guest.nextNumber();
      paid = guest.pay(number, STALL_ADDRESS, "1 USD");
      assertEquals(paid, guest.pay(number, STALL_ADDRESS, "1 USD"));
      assertEquals("NUMBER_SPENT", refusal(() -> guest.pay(number, STALL_ADDRESS, "2 USD")));
      assertEquals("NUMBER_SPENT", refusal(() -> guest.pay(number + 2, STALL_ADDRESS, "2 USD")));
      assertEquals(number + 1, guest.nextNumber());
      assertEquals(new BigDecimal("99.00"), guest.balance("USD"));
    }
    Files.delete(folder.resolve("guest.history"));
    try (MeshPay guest = open("guest")) {
      assertEquals("OUTCOME_UNKNOWN", refusal(() -> guest.pay(number, STALL_ADDRESS, "1 USD")));
      assertEquals(new BigDecimal("99.00"), guest.balance("USD"));
    }
  }

  @Test
  void paymentWithSequenceNumberIsIdempotentAfterRestoreFromBackup() throws Exception {
    Path wallet = folder.resolve("guest");
    byte[] backup = Files.readAllBytes(wallet);
    Payment paid;
    try (MeshPay guest = open("guest")) {
      paid = guest.pay(0, STALL_ADDRESS, "1 USD");
    }
    Files.write(wallet, backup);
    Files.delete(folder.resolve("guest.history"));
    try (MeshPay guest = open("guest")) {
      assertEquals(0, guest.nextNumber());
      assertEquals(paid.payee(), guest.pay(0, STALL_ADDRESS, "1 USD").payee());
      assertEquals(1, guest.nextNumber());
      assertEquals(new BigDecimal("99.00"), guest.balance("USD"));
    }
  }

  private void awaitWaiting(int authority) {
    Await.until(() -> server.waiting(authority) > 0);
  }

  @Tag("system")
  @Test
  void waitingTillIsNotifiedWhenRequestIsPaid() throws Exception {
    server.setMute(0, true);
    try (MeshPay guest = open("guest");
        MeshPay stall = open("stall")) {
      String request = stall.request("3 USD", "table 1");
      assertNull(stall.paid(request, Duration.ZERO));
      var told = stall.async(() -> stall.paid(request, Duration.ofMinutes(5)));
      for (int authority = 0; authority < 4; authority++) {
        awaitWaiting(authority);
      }
      guest.pay(STALL_ADDRESS, "3 USD");
      assertEquals(
          new BigDecimal("3.00"), stall.balance("USD"), "the wallet can be used meanwhile");
      Payment paid = guest.payRequest(request);
      assertEquals(paid, told.get());
      assertEquals(paid, stall.paid(request, Duration.ofMinutes(5)));
    }
  }

  @Test
  void tillReportsWrongAmountAndTreatsNoQuorumAsUnknown() throws Exception {
    try (MeshPay guest = open("guest");
        MeshPay stall = open("stall")) {
      String request = stall.request("3 USD", "table 1");
      Payment less = guest.payRequest(request.replace("3.00", "2.00"));
      assertEquals("ALREADY_PAID", refusal(() -> guest.payRequest(request)));
      assertNull(stall.paid(request));
      assertEquals(List.of(less), stall.paymentsFor(request));
      byte[] receipt = less.receipt().getBytes(StandardCharsets.US_ASCII);
      assertEquals("WRONG_AMOUNT", refusal(() -> stall.receive(receipt, "slip 1", "3 USD")));
      server.setMute(0, true);
      server.setMute(1, true);
      assertEquals("NO_QUORUM", refusal(() -> stall.paid(request)));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void collectFindsPrunedPaymentsAtAnotherAuthority(int archive) throws Exception {
    try (MeshPay guest = open("guest");
        MeshPay stall = open("stall")) {
      List<Payment> paid = payTwiceAndPruneTheFirst(guest);
      server.authority(archive).pruneHistory(0);

      assertEquals(paid, stall.collect());
    }
  }

  @Test
  void collectReportsAGapBeforeItGoesOn() throws Exception {
    try (MeshPay guest = open("guest");
        MeshPay stall = open("stall")) {
      List<Payment> paid = payTwiceAndPruneTheFirst(guest);

      assertEquals("HISTORY_UNAVAILABLE", refusal(stall::collect));
      assertEquals(List.of(), stall.history(10));
      assertEquals(List.of(paid.getLast()), stall.collect());
      assertEquals(List.of(), stall.collect());
    }
  }

  private List<Payment> payTwiceAndPruneTheFirst(MeshPay guest) throws Exception {
    List<Payment> paid =
        List.of(guest.pay(STALL_ADDRESS, "1 USD"), guest.pay(STALL_ADDRESS, "2 USD"));
    for (int i = 0; i < 4; i++) {
      FakeAuthority authority = server.authority(i);
      Await.until(() -> authority.next(GUEST.publicKey()) == 2);
      authority.pruneHistory(1);
    }
    return paid;
  }

  @Test
  void fallsBackToPollingOlderAuthorities() throws Exception {
    for (int authority = 0; authority < 4; authority++) {
      server.setLongPollSupported(authority, false);
    }
    try (MeshPay guest = open("guest");
        MeshPay stall = open("stall")) {
      String request = stall.request("3 USD", "table 1");
      var told = stall.async(() -> stall.paid(request, Duration.ofMinutes(5)));
      assertEquals(guest.payRequest(request), told.get());
    }
  }

  @Test
  void closeAbortsWaitForPayment() throws Exception {
    CompletableFuture<Payment> told;
    try (MeshPay stall = open("stall")) {
      String request = stall.request("3 USD", "table 1");
      told = stall.async(() -> stall.paid(request, Duration.ofDays(1)));
      awaitWaiting(0);
    }
    assertInstanceOf(
        IOException.class, assertThrows(ExecutionException.class, told::get).getCause());
    open("stall").close();
  }

  @Test
  void tillMatchesPaymentToItsRequest() throws Exception {
    try (MeshPay guest = open("guest");
        MeshPay stall = open("stall")) {
      String first = stall.request("3 USD", "table 1");
      String second = stall.request("3 USD", "table 2");
      assertNull(stall.paid(first));
      Payment paid = guest.payRequest(second);
      assertNull(stall.paid(first));
      assertEquals(paid, stall.paid(second));
      assertEquals(paid, stall.paid(second), "told again after a crash");
      assertNull(stall.paid(first));
      Payment other = guest.payRequest(first);
      assertEquals(other, guest.payRequest(first), "it is paid once");
      assertEquals(List.of(other), stall.collect());
      assertEquals(other, stall.paid(first), "though it isn't new any more");
      assertEquals(new BigDecimal("94.00"), guest.balance("USD"));
      byte[] receipt = paid.receipt().getBytes(StandardCharsets.US_ASCII);
      assertEquals("ALREADY_RECEIVED", refusal(() -> stall.receive(receipt, "slip 9")));
    }
  }
}
