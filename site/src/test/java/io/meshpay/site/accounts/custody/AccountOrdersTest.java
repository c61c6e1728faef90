package io.meshpay.site.accounts.custody;

import static io.meshpay.site.accounts.FakeMesh.COMMITTEE;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.request.RefundId;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.site.SiteLedger;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.FakeMesh;
import io.meshpay.site.accounts.SiteFixture;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.contract.StallRequest;
import io.meshpay.testing.TestCommittee;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each transition of {@link AccountOrders} on its own, and the queries of the {@link Outbox}. */
final class AccountOrdersTest extends SiteFixture {
  private static final String NAME = CustodialKeys.STALL_PREFIX + BAR;
  private static final Signer KEY = KEYS.key(NAME);
  private static final PayoutDetails DETAILS = new PayoutDetails("00".repeat(16), "a bank account");
  private static final TransferOrder SALE =
      COMMITTEE.order(TestCommittee.key(20), KEY.publicKey(), 9, 0);

  private Outbox outbox;
  private AccountOrders orders;

  @BeforeEach
  void reopen() throws LedgerException {
    outbox = new Outbox(ledger().transactions());
    orders = open(NAME, null);
  }

  private AccountOrders open(String name, AccountOrders.@Nullable Imported imported)
      throws LedgerException {
    SiteLedger ledger = custody().ledger();
    ClientCalls calls =
        new ClientCalls(
            mesh,
            FlowSettings.DEFAULT,
            () -> 0,
            ledger.waiting(),
            ClientCalls.ProgressDisplay.NONE);
    return new AccountOrders(
        new CustodyContext(
            ledger,
            outbox,
            new GroupCommit(ledger),
            custody().actions(),
            calls,
            KEYS,
            KEYS.feeAccount(),
            custody().token(),
            () -> {}),
        name,
        imported);
  }

  private static TransferOrder fee(long number, long units) {
    return COMMITTEE.order(KEY, KEYS.feeAccount(), units, number);
  }

  private static TransferOrder transfer(UUID id, PublicKey to, long number, long units) {
    return TransferOrder.sign(
        KEY, COMMITTEE.context(), id, to, TestCommittee.USD, units, number, 0);
  }

  private static WithdrawalOrder withdrawal(long number) {
    return WithdrawalOrder.sign(
        KEY,
        COMMITTEE.context(),
        new UUID(number, 0),
        TestCommittee.USD,
        50,
        number,
        0,
        1,
        DETAILS.commitment());
  }

  private static ThawOrder thaw(TransferOrder... listed) {
    return ThawOrder.signMerged(KEY, COMMITTEE.context(), List.of(listed));
  }

  private void sign(Order order) throws LedgerException {
    orders.sign(order, order instanceof WithdrawalOrder ? DETAILS : null, "till");
  }

  private void certify(long executedBelow, Order... certified) throws LedgerException {
    orders.certify(
        Stream.of(certified)
            .map(each ->
                Certificate.of(
                    mesh.committee(), each, List.of(COMMITTEE.vote(0, each.digest())), 0))
            .toList(),
        executedBelow);
  }

  private boolean isSuspended() {
    return custody().state().isRestoreUnconfirmed();
  }

  /** Asserts the table, as {@code NUMBER:AMOUNT STATE}, and that the loaded rows are in it. */
  private void assertRows(String... expected) throws LedgerException {
    List<Outbox.Entry> rows = outbox.since(NAME, 0);
    assertEquals(
        List.of(expected),
        rows.stream()
            .map(each ->
                each.number()
                    + ":"
                    + each.order().amount()
                    + (each.isFinished()
                        ? " finished"
                        : each.isCertified() ? " certified" : " signed"))
            .toList());
    assertTrue(rows.containsAll(orders.recent()));
  }

  @Test
  void anOrderIsBookedWithItsCertificateAndFinishedOnceExecuted() throws Exception {
    sign(fee(0, 5));
    orders.finish(null);
    certify(1);
    assertRows("0:5 signed");
    assertEquals(fee(0, 5), orders.signed());
    assertNull(orders.signedThaw());
    assertEquals(List.of(orders.name()), outbox.unfinished());
    certify(0, fee(0, 5));
    assertRows("0:5 certified");
    assertEquals(-5, accountBalance(Posting.FEES));
    assertNull(orders.signed());
    certify(1);
    certify(0, fee(0, 5));

    assertRows("0:5 finished");
    assertEquals(orders.recent(), outbox.find(fee(0, 5).orderId()));
    assertEquals(List.of(NAME), outbox.signersOf(fee(0, 5).orderId()));
    assertEquals("till", outbox.caller(NAME, fee(0, 5)));
    assertFalse(isSuspended());
  }

  @Test
  void noSecondOrderIsSignedWithANumberOrAnId() throws Exception {
    sign(fee(0, 5));
    for (Order each : List.of(fee(0, 6), transfer(fee(0, 5).orderId(), WALLET, 1, 5))) {
      reopen();
      assertFails(LedgerException.class, () -> sign(each));
      assertThrows(IllegalStateException.class, orders::recent);
    }
  }

  @Test
  void certificatesCountUpToTheirFirstGapAndReplaceASignedOrder() throws Exception {
    sign(fee(0, 9));
    certify(9, fee(4, 5), fee(2, 3), fee(1, 2), fee(0, 1));
    reopen();
    certify(9, fee(0, 1));

    assertRows("0:1 finished", "1:2 finished", "2:3 finished");
    assertEquals(
        List.of(1L, 2L, 3L),
        ledger().journal().after(0, 9).stream().map(each -> each.posting().units()).toList());
    assertEquals(3, outbox.unitsBefore(NAME, Outbox.Kind.FEE, 2));
    assertEquals(6, outbox.unitsSince(NAME, Outbox.Kind.FEE, 0));
    assertTrue(isSuspended());
  }

  @Test
  void anIdThatTheMeshHasTwiceNamesItsFirstOrder() throws Exception {
    UUID id = RefundId.of(SALE, 1);
    Order refund = transfer(id, WALLET, 0, 5);
    certify(2, refund, transfer(id, CARD.account(), 1, 6));

    assertEquals(refund, requireNonNull(outbox.find(NAME, id)).order());
    assertEquals(List.of(refund), outbox.refundsOf(SALE));
  }

  @Test
  void aWithdrawalKeepsItselfAndLaterOrdersOpenUntilItsReceipt() throws Exception {
    certify(1, fee(0, 5));
    sign(withdrawal(1));
    certify(3, withdrawal(1), fee(2, 6));
    assertRows("0:5 finished", "1:50 certified", "2:6 certified");
    assertNull(outbox.outcome(NAME, 1));
    assertEquals(List.of(withdrawal(1)), outbox.withdrawalsAfter(NAME, 0));
    orders.finish(
        Settlement.sign(
            FakeMesh.GATEWAY,
            COMMITTEE.context(),
            0,
            Outcome.SETTLED,
            COMMITTEE.certificate(withdrawal(1), 0),
            0));

    assertRows("0:5 finished", "1:50 finished", "2:6 finished");
    assertEquals(Outcome.SETTLED, outbox.outcome(NAME, 1));
  }

  @Test
  void onlyTheLastWithdrawalCanBeOpen() throws Exception {
    certify(2, withdrawal(0), withdrawal(1));

    assertRows("0:50 finished", "1:50 certified");
  }

  @Test
  void aThawPaysTheLargestDuplicateAndCancelsOnlyTheWithdrawalOfItsNumber() throws Exception {
    TransferOrder larger = transfer(fee(1, 5).orderId(), KEYS.feeAccount(), 1, 7);
    certify(0, fee(0, 1), withdrawal(1));
    certify(9, fee(1, 5), thaw(fee(1, 5), larger), withdrawal(3));

    assertRows("0:1 finished", "1:7 finished", "2:0 finished", "3:50 certified");
    assertNull(orders.signedThaw());
  }

  @Test
  void aThawFillsItsGapAndLaterCertificatesJoinTheLastNumber() throws Exception {
    certify(9, thaw(fee(0, 5)), fee(2, 1));
    certify(9, fee(2, 2));

    assertRows("0:5 finished", "1:0 finished", "2:1 finished", "2:2 finished");
  }

  @Test
  void aThawRevealsNoRollbackAndCanBeReplacedAndDropped() throws Exception {
    ThawOrder thaw = thaw(fee(0, 5));
    orders.adopt(thaw(fee(0, 4)));
    reopen();
    assertEquals(thaw(fee(0, 4)), orders.signedThaw());
    orders.replace(thaw(fee(0, 4)), thaw);
    assertRows("1:0 signed");
    assertEquals(thaw, orders.signedThaw());
    assertNull(orders.signed());
    orders.drop(thaw);

    assertRows();
    assertFalse(isSuspended());
  }

  @Test
  void onlyANumberThatTheLedgerHasNeverSignedRevealsARollback() throws Exception {
    sign(fee(0, 5));
    orders.noteGap(1);
    assertFalse(isSuspended());
    orders.noteGap(2);
    assertTrue(isSuspended());
  }

  @Test
  void anOrderThatReturnsFromAnOpenGapIsNoRollback() throws Exception {
    RecoveryRepository recovery = new RecoveryRepository(ledger());
    recovery.openGap(Instant.EPOCH);
    certify(1, fee(0, 5));
    assertFalse(isSuspended());

    assertTrue(recovery.closeGap());
    certify(2, fee(1, 5));
    assertTrue(isSuspended());
  }

  @Test
  void anAccountCountsAsCheckedOnlyIfItWasOpenedAfterTheConfirmation() throws Exception {
    AccountOrders beforeRestore = orders;
    custody().actions().suspectRollback();
    reopen();
    call(ORGANISER, new StallRequest.ConfirmRestore(null));
    beforeRestore.markChecked();
    orders.markChecked();
    reopen();
    assertTrue(orders.mayHaveLostOrder());
    orders.markChecked();
    reopen();

    assertFalse(orders.mayHaveLostOrder());
  }

  @Test
  void aCardIsMarkedOnceItHasPaidAndItsLostOrderIsNoSecondRollback() throws Exception {
    String card = CustodialKeys.CARD_PREFIX + CARD.serial();
    custody().actions().suspectRollback();
    call(ORGANISER, new StallRequest.ConfirmRestore(null));
    orders = open(card, null);
    orders.markChecked();
    assertEquals(0, outbox.checkedRestores(card));
    certify(1, COMMITTEE.order(KEYS.key(card), WALLET, 5, 0));
    orders.markChecked();

    assertEquals(1, outbox.checkedRestores(card));
    assertFalse(isSuspended());
  }

  @Test
  void onlyAnUnfinishedOrderMustBeInTheLogBeforeItsAccountOpens() throws Exception {
    sign(fee(0, 5));
    certify(1, fee(0, 5));
    assertTrue(opensWithoutLog());
    sign(fee(1, 5));
    assertFalse(opensWithoutLog());
  }

  private boolean opensWithoutLog() throws LedgerException {
    TransactionRunner.Deferral barrier = ledger().transactions().deferBarrier();
    isLogDown = true;
    try {
      reopen();
      return true;
    } catch (LedgerException _) {
      return false;
    } finally {
      isLogDown = false;
      barrier.await();
    }
  }

  @Test
  void onlyAnUnknownRefundInAWalletOfVersion1RevealsARollback(@TempDir Path folder)
      throws Exception {
    Order known = transfer(RefundId.of(SALE, 1), WALLET, 1, 5);
    try (DiskWalletStorage storage = new DiskWalletStorage(folder.resolve("old.wallet"))) {
      Wallet.create(storage, TestCommittee.key(1), null);
    }
    try (DiskWalletStorage storage = new DiskWalletStorage(folder.resolve("old.wallet"))) {
      Wallet wallet = Wallet.open(storage);
      wallet.notePayoutDetails(DETAILS);
      orders =
          open(
              NAME,
              new AccountOrders.Imported(
                  Map.of(known.orderId(), "till"), wallet.view().references()));
    }
    certify(2, withdrawal(0), known);
    assertRows("0:50 finished", "1:5 finished");
    assertEquals(DETAILS, orders.recent().getFirst().details());
    assertFalse(isSuspended());

    certify(3, transfer(RefundId.of(SALE, 2), WALLET, 2, 1));
    assertTrue(isSuspended());
  }
}
