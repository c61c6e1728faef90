package io.meshpay.site.accounts.payout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import io.meshpay.site.accounts.SiteFixture;
import io.meshpay.site.accounts.card.CrewCards;
import io.meshpay.site.accounts.desk.CashRecipients;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.accounts.key.CrewRange;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.accounts.sales.index.SaleId;
import io.meshpay.site.contract.DeskCardRequest;
import io.meshpay.site.contract.LeftoverRequest;
import io.meshpay.site.contract.LeftoverRequest.BookUnclaimed;
import io.meshpay.site.contract.LeftoverRequest.CrewChange;
import io.meshpay.site.contract.LeftoverRequest.EmptyCrew;
import io.meshpay.site.contract.LeftoverRequest.Unclaimed;
import io.meshpay.site.contract.LeftoverRequest.UnclaimedTotals;
import io.meshpay.site.contract.PayoutRequest;
import io.meshpay.site.contract.StallRequest;
import io.meshpay.site.contract.TillRequest;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class UnclaimedMoneyTest extends SiteFixture {
  private static final int LAST_CREW_CARD = 40;
  private static final CustodialKeys QUICK_KEYS = withPlaceholdersForUnusedCrewCards();

  /** An account that has only an address, which is its seed. */
  private record Placeholder(PublicKey publicKey) implements Signer {
    @Override
    public Signature sign(byte[] message) {
      throw new AssertionError("an unused crew card signs");
    }
  }

  /** The search for a lost funding visits every crew card, and real keys are slow to derive. */
  private static CustodialKeys withPlaceholdersForUnusedCrewCards() {
    Set<PublicKey> unused =
        new CrewRange(LAST_CREW_CARD + 1, CrewRange.NUMBER_MAX)
            .cards(KEYS.signingWith(seed -> new Placeholder(PublicKey.of(seed))))
            .map(CardCode::account)
            .collect(Collectors.toSet());
    return KEYS.signingWith(seed ->
        unused.contains(PublicKey.of(seed))
            ? new Placeholder(PublicKey.of(seed))
            : SigningKey.fromSeed(seed));
  }

  @BeforeEach
  void leaveMoneyOnACardUntilTheDeadlineHasPassed() throws Exception {
    refundTerms = new TillRequest.RefundTerms("", "2099-08-31", "");
    nowMillis = Instant.parse("2099-09-01T00:00:00Z").toEpochMilli();
    siteKeys = QUICK_KEYS;
    start();
    ledger().book(List.of(new Credit("c", Address.format(CARD.account()), "USD", 7_00, "")));
    payCredits();
    endSales(true);
  }

  private void endSales(boolean hasEnded) throws Exception {
    call(ORGANISER, new StallRequest.EndSales(key(), hasEnded));
  }

  private BookUnclaimed booking(long units) {
    return new BookUnclaimed(key(), units);
  }

  @Test
  void twoTreasurersBookItOnce() throws Exception {
    call(ORGANISER, booking(7_00));
    call("colleague", booking(7_00));

    assertEquals(new UnclaimedTotals(7_00, 7_00, null), call(ORGANISER, new Unclaimed()));
    assertEquals(-7_00, accountBalance(Posting.UNCLAIMED));
  }

  @Test
  void aLateClaimIsPaidAndTheNextBookingGivesItBack() throws Exception {
    BookUnclaimed first = booking(7_00);
    call(ORGANISER, first);
    call(
        ORGANISER,
        new DeskCardRequest.CardWithdraw(CARD.serial(), 0, 2_00, CashRecipients.CARD_RECIPIENT));
    assertEquals(1, ledger().withdrawals().payable(9).size());
    assertTrue(notes().getFirst().startsWith("2.00 USD was claimed after"));

    assertRefused("AMOUNT_CHANGED", ORGANISER, booking(7_00));
    call(ORGANISER, booking(5_00));
    assertEquals(List.of(), notes());

    loseLedger();
    call(ORGANISER, first);
    assertEquals(-5_00, accountBalance(Posting.UNCLAIMED));
  }

  private List<String> notes() throws Exception {
    return call(ORGANISER, new PayoutRequest.FinalReport()).notes();
  }

  @Test
  void aBookingUnderAWrongClockCanBeUndone() throws Exception {
    call(ORGANISER, booking(7_00));
    nowMillis--;

    assertRefused("BEFORE_DEADLINE", ORGANISER, booking(7_00));
    call(ORGANISER, booking(0));
    assertEquals(new UnclaimedTotals(7_00, 0, "BEFORE_DEADLINE"), call(ORGANISER, new Unclaimed()));
  }

  @Test
  void salesMustHaveEndedAndCrewCardsBeEmpty() throws Exception {
    endSales(false);
    assertRefused("SALES_OPEN", ORGANISER, booking(7_00));
    call(ORGANISER, new LeftoverRequest.FundCrew(key(), 1, 1, 1_00));
    payCredits();
    endSales(true);
    assertEquals("CREW_NOT_EMPTY", call(ORGANISER, new Unclaimed()).obstacle());
    assertRefused("CREW_NOT_EMPTY", ORGANISER, booking(8_00));

    call(ORGANISER, new EmptyCrew(key(), 1, 1));
    call(ORGANISER, booking(7_00));
    assertEquals(-7_00, accountBalance(Posting.UNCLAIMED));
  }

  @Test
  void aCrewCardMustBeEmptyEvenIfOnlyTheMeshRemembersItsFunding() throws Exception {
    String account = Address.format(CardCode.crew(KEYS, LAST_CREW_CARD).account());
    ledger()
        .book(
            List.of(new Credit("lost", account, "USD", 1_00, "")),
            Channel.RECOVERED,
            Channel.RECOVERED.account());
    payCredits();
    ledger()
        .transactions()
        .update(
            "INSERT INTO recovered_credit (credit_id, order_id) SELECT id, ? FROM credit WHERE account = ?",
            new UUID(1, 1).toString(),
            account);
    assertRefused("CREW_NOT_EMPTY", ORGANISER, booking(8_00));

    call(ORGANISER, new EmptyCrew(key(), 1, LAST_CREW_CARD));
    call(ORGANISER, booking(7_00));
    assertEquals(-7_00, accountBalance(Posting.UNCLAIMED));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCrewCardWithMissingPaymentsHidesNoSpareAndBlocksNoOtherCard(boolean isReplacementLost)
      throws Exception {
    CardCode spare = CardCode.crew(KEYS, LAST_CREW_CARD);
    fundCrew(3);
    call(
        ORGANISER,
        new DeskCardRequest.CardReplace(CardCode.crew(KEYS, 1).serial(), spare.digits()));
    if (isReplacementLost) {
      damageLogCopy(spare.serial());
    }
    CrewCards crew = restoreWithoutHistory();

    assertEquals(new CrewChange(2, 2_00), call(ORGANISER, new EmptyCrew(key(), 2, 3)));
    assertTrue(crew.readMoney().isAnyEmptiable());
    assertEquals(new CrewChange(1, 1_00), call(ORGANISER, new EmptyCrew(key(), 1, LAST_CREW_CARD)));
    assertFalse(crew.readMoney().isAnyEmptiable());
  }

  @Test
  void moneyThatACrewCardCannotGiveBackStillCountsAsTheCrews() throws Exception {
    fundCrew(2);
    EmptyCrew confirmed = new EmptyCrew(key(), 1, 1);
    call(ORGANISER, confirmed);
    PublicKey first = CardCode.crew(KEYS, 1).account();
    mesh.add(first, 50);
    CrewCards crew = restoreWithoutHistory();

    assertEquals(new CrewChange(1, 1_00), call(ORGANISER, new EmptyCrew(key(), 1, 2)));
    String message = assertRefused("PAYMENTS_MISSING", ORGANISER, new EmptyCrew(key(), 1, 2));
    assertTrue(message.contains(": 80000001."), message);
    assertEquals(new CrewChange(0, 0), call(ORGANISER, confirmed));
    assertEquals(50, mesh.balance(first));
    assertEquals(new CrewCards.CrewMoney(false, 50), crew.readMoney());
  }

  @Test
  void aCrewCardThatCannotBeEmptiedIsLeftOutOfTheBooking() throws Exception {
    fundCrew(1);
    PublicKey card = CardCode.crew(KEYS, 1).account();
    endSales(false);
    byte[] backup = backUp();
    call(
        BAR,
        new TillRequest.CardPay(CardCode.crew(KEYS, 1).digits(), sale(), 40, null, null, null));
    call(BAR, new TillRequest.Refund(card, 0, null, 40, 1, PIN, null, null));
    mesh.deleteHistory(card);
    restore(backup);
    endSales(true);

    assertEquals(new UnclaimedTotals(7_00, 0, null), call(ORGANISER, new Unclaimed()));
    assertRefused("AMOUNT_CHANGED", ORGANISER, booking(8_00));
    call(ORGANISER, booking(7_00));
    assertEquals(-7_00, accountBalance(Posting.UNCLAIMED));
  }

  private UUID sale() throws Exception {
    return SaleId.of(terminalOf(BAR), 40, 0, (int) TimeUnit.MILLISECONDS.toSeconds(nowMillis));
  }

  private void fundCrew(int cards) throws Exception {
    endSales(false);
    call(ORGANISER, new LeftoverRequest.FundCrew(key(), 1, cards, 1_00));
    payCredits();
    endSales(true);
  }

  private CrewCards restoreWithoutHistory() throws Exception {
    loseLedger();
    mesh.hasHistory = false;
    custody().actions().suspectRollback();
    call(ORGANISER, new StallRequest.ConfirmRestore(null));
    return new CrewCards(custody(), () -> {}, () -> {});
  }

  @Test
  void onlyConfirmedFiguresAreBooked() throws Exception {
    mesh.queriesLeft = 0;
    assertRefused("NOT_BALANCED", ORGANISER, booking(7_00));
    custody().actions().suspectRollback();
    assertRefused("RESTORE_UNCONFIRMED", ORGANISER, booking(7_00));
    startUnfinalized();
    assertRefused("NOT_FINALIZED", ORGANISER, booking(7_00));
  }

  @Test
  void withoutADeadlineTheEndOfSalesSuffices() throws Exception {
    refundTerms = TillRequest.RefundTerms.NONE;
    nowMillis--;
    start();

    call(ORGANISER, booking(7_00));
    assertEquals(-7_00, accountBalance(Posting.UNCLAIMED));
  }
}
