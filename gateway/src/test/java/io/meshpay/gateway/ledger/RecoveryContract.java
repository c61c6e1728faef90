package io.meshpay.gateway.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigInteger;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Contract tests for backup, recovery and limits, which must behave the same on every database. */
interface RecoveryContract {
  String GATEWAY = "mp1gateway";
  Credit FIRST = new Credit("first", "mp1anna", "USD", 1_000, "Anna");
  Credit EQUAL = new Credit("equal", "mp1anna", "USD", 1_000, "Anna");

  /** The open ledger of this test. */
  PrimaryLedger ledger();

  void backUp(Path file) throws Exception;

  /** Restores a backup to another location and opens it. */
  PrimaryLedger openRestored(Path backup) throws Exception;

  private static MeshPayment payment(long number, UUID orderId) {
    return new MeshPayment(GATEWAY, number, orderId, "mp1anna", "USD", 1_000, 7, "r" + number);
  }

  private static List<Boolean> areNew(List<CreditBooking> bookings) {
    return bookings.stream().map(CreditBooking::isNew).toList();
  }

  private List<Credit> owedCredits() throws LedgerException {
    return ledger().owed(GATEWAY, 10).stream().map(OwedCredit::credit).toList();
  }

  @Test
  default void aRecoveredPaymentAnswersOnlyItsOwnRequest() throws Exception {
    RecoveryRepository recovery = new RecoveryRepository(ledger());
    assertEquals(1, recovery.countUnknown(GATEWAY, 0, 1));
    List<MeshPayment> onMesh = List.of(payment(0, CreditOrderId.of("first")));
    recovery.adopt(onMesh);
    recovery.adopt(onMesh);
    assertEquals(0, recovery.countUnknown(GATEWAY, 0, 1));
    assertEquals(1_000, recovery.paidUnitsFrom(GATEWAY, 0, "USD"));
    assertEquals(0, recovery.paidUnitsFrom(GATEWAY, 1, "USD"));
    assertEquals(0, recovery.paidUnitsFrom(GATEWAY, 0, "EUR"));
    assertEquals(List.of(true, false), areNew(ledger().preview(List.of(EQUAL, FIRST))));
    assertEquals(1, recovery.unmatched().size(), "a preview changes nothing");
    assertEquals(
        new CreditBooking(FIRST, 7, false), ledger().book(List.of(EQUAL, FIRST)).getLast());
    assertEquals(List.of(EQUAL), owedCredits());
    assertEquals(List.of(), recovery.unmatched());
    assertEquals(BigInteger.ZERO, ledger().closings(0, Long.MAX_VALUE).getFirst().unexplained());
  }

  @Test
  default void separateIdsApplyOnlyToLaterCredits() throws Exception {
    Credit slip = withKey("desk: first", FIRST.amount());
    CreditIds.SHARED.storeIn(ledger());
    assertTrue(isNew(slip));

    CreditIds.SEPARATE.storeIn(ledger());
    assertTrue(isNew(withKey("desk: later", 1)));
    CreditIds.SEPARATE.storeIn(ledger());

    assertFalse(isNew(FIRST), "1.1.0 may have confirmed it as a repeat, without a trace");
    assertEquals(ledger().find(slip.requestId()), ledger().find(FIRST.requestId()));
    assertTrue(isNew(withKey("later", 1)));
  }

  @Test
  default void keyOfARepeatBooksNoOtherCredit() throws Exception {
    CreditIds.SHARED.storeIn(ledger());
    assertTrue(isNew(withKey("desk: 1", 20)));
    assertFalse(isNew(withKey("1", 20)));

    CreditBooking reused = ledger().book(List.of(withKey("1", 30)), Channel.BANK).getFirst();

    assertEquals(withKey("1", 20), reused.credit());
    assertEquals(1, ledger().after(0, 10).size());
  }

  private static Credit withKey(String key, long amount) {
    return new Credit(key, FIRST.account(), FIRST.token(), amount, "");
  }

  private boolean isNew(Credit request) throws LedgerException {
    return ledger().book(List.of(request), Channel.BANK).getFirst().isNew();
  }

  @Test
  default void aNewLedgerHasSeparateCreditIds() throws Exception {
    assertEquals(CreditIds.SEPARATE, CreditIds.of(ledger()));
  }

  @ParameterizedTest
  @EnumSource
  default void onlyAnEqualCreditWithASharedIdRepeatsThatOfTheOtherRoute(CreditIds ids)
      throws Exception {
    ids.storeIn(ledger());
    Credit slip = new Credit("desk: first", "mp1anna", "USD", 1_000, "");
    Credit otherAmount = new Credit("desk: equal", "mp1anna", "USD", 999, "");
    assertEquals(List.of(true, true), areNew(ledger().book(List.of(slip, EQUAL))));
    boolean isSeparate = ids == CreditIds.SEPARATE;
    assertEquals(isSeparate, ledger().find("first") == null);

    List<Credit> requests = List.of(FIRST, otherAmount);
    assertEquals(List.of(isSeparate, true), areNew(ledger().preview(requests)));
    assertEquals(List.of(isSeparate, true), areNew(ledger().book(requests)));
    assertEquals(requests, ledger().book(requests).stream().map(CreditBooking::credit).toList());

    assertEquals(isSeparate ? 4 : 3, owedCredits().size());
    assertEquals(ledger().find("desk: first"), CreditIds.earlierCredit(ledger(), FIRST));
    assertNull(CreditIds.earlierCredit(ledger(), slip));
    assertNull(CreditIds.earlierCredit(ledger(), otherAmount));
  }

  @ParameterizedTest
  @EnumSource
  default void recoveredPaymentsFollowTheRuleForTheOtherRoute(CreditIds ids) throws Exception {
    ids.storeIn(ledger());
    new RecoveryRepository(ledger())
        .adopt(
            List.of(payment(0, CreditOrderId.of("first")), payment(1, CreditOrderId.of("equal"))));
    Credit slip = new Credit("desk: first", "mp1anna", "USD", 1_000, "");
    Credit otherAccount = new Credit("desk: equal", "mp1ben", "USD", 1_000, "");

    assertEquals(
        List.of(ids == CreditIds.SEPARATE, true, false, false),
        areNew(ledger().book(List.of(slip, otherAccount, FIRST, EQUAL))));
    assertEquals(List.of(), new RecoveryRepository(ledger()).unmatched());
  }

  @Test
  default void aPaymentWithARandomOrderIdAnswersOneRequestOfItsAmount() throws Exception {
    new RecoveryRepository(ledger()).adopt(List.of(payment(0, UUID.randomUUID())));
    List<Credit> requests = List.of(FIRST, EQUAL, FIRST);
    assertEquals(List.of(false, true, false), areNew(ledger().preview(requests)));
    assertEquals(List.of(false, true, false), areNew(ledger().book(requests)));
    assertEquals(List.of(EQUAL), owedCredits());
  }

  @Test
  default void finishingEndsOnlyTheMatchingByAmount() throws Exception {
    RecoveryRepository recovery = new RecoveryRepository(ledger());
    recovery.adopt(List.of(payment(0, UUID.randomUUID()), payment(1, CreditOrderId.of("first"))));
    assertEquals(1, recovery.stopMatchingByAmount());
    assertEquals(List.of(true, false), areNew(ledger().book(List.of(EQUAL, FIRST))));
  }

  @Test
  default void creditsThatTheBackupStillOwesAreSettledByTheirPayments() throws Exception {
    ledger().book(List.of(FIRST, EQUAL));
    ledger().assign(ledger().owed(GATEWAY, 1).getFirst().id(), GATEWAY, 0);
    RecoveryRepository recovery = new RecoveryRepository(ledger());
    assertEquals(List.of(0L), recovery.unconfirmed(GATEWAY, 1));
    // The number that was assigned to the first credit went to the second.
    recovery.adopt(List.of(payment(0, CreditOrderId.of("equal"))));
    assertEquals(List.of(FIRST), owedCredits());
    recovery.adopt(List.of(payment(1, UUID.randomUUID())));
    assertEquals(List.of(), owedCredits());
    assertEquals(List.of(), recovery.unmatched());
  }

  @Test
  default void aBackupOfAnOpenLedgerIsCompleteAndOlderThanTheMarker(@TempDir Path folder)
      throws Exception {
    RollbackMarker marker = RollbackMarker.beside(folder.resolve("gateway.wallet"));
    marker.advance(ledger());
    assertFalse(marker.exists(), "an empty ledger has nothing to lose");
    ledger().book(List.of(FIRST));
    marker.advance(ledger());
    Path backup = folder.resolve("backup");
    backUp(backup);
    assertThrows(FileAlreadyExistsException.class, () -> backUp(backup));
    marker.advance(ledger());
    assertFalse(marker.isAheadOf(ledger()));
    try (PrimaryLedger restored = openRestored(backup)) {
      marker.advance(restored);
      assertTrue(marker.isAheadOf(restored));
      assertEquals(List.of(false, true), areNew(restored.book(List.of(FIRST, EQUAL))));
      marker.reset(restored);
      assertFalse(marker.isAheadOf(restored));
      assertTrue(marker.isAheadOf(ledger()));
    }
  }

  @Test
  default void anAmountThatCouldNeverBePaidIsNotBooked() throws Exception {
    Credit largest = new Credit("largest", "mp1ben", "USD", Long.MAX_VALUE, "");
    assertThrows(CreditRefusedException.class, () -> ledger().preview(List.of(largest)));
    assertThrows(CreditRefusedException.class, () -> ledger().book(List.of(FIRST, largest)));
    assertEquals(List.of(), owedCredits());
  }

  @Test
  default void sumsBeyond64BitsOfEarlierVersionsAreExact() throws Exception {
    Credit largest = new Credit("largest", "mp1ben", "USD", Long.MAX_VALUE, "");
    ledger()
        .transactions()
        .commit(connection ->
            PrimaryLedger.insert(
                connection, largest, new PrimaryLedger.Origin(Channel.OTHER, "assets:other"), 1));
    ledger().book(List.of(FIRST));
    assertEquals(
        BigInteger.valueOf(Long.MAX_VALUE).add(BigInteger.valueOf(1_000)),
        ledger().turnover(0, Long.MAX_VALUE).getFirst().owed());
  }
}
