package io.meshpay.site.accounts.card;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditOrderId;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.site.Request;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.site.accounts.SiteFixture;
import io.meshpay.site.accounts.desk.CashRecipients;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.contract.DeskCardRequest;
import io.meshpay.site.contract.DeskCardRequest.CardReplace;
import io.meshpay.site.contract.DeskCardRequest.Holder;
import io.meshpay.site.contract.DrawerRequest;
import io.meshpay.site.contract.LeftoverRequest.Crew;
import io.meshpay.site.contract.LeftoverRequest.CrewChange;
import io.meshpay.site.contract.LeftoverRequest.CrewTotals;
import io.meshpay.site.contract.LeftoverRequest.EmptyCrew;
import io.meshpay.site.contract.LeftoverRequest.FundCrew;
import io.meshpay.site.contract.StallRequest;
import io.meshpay.site.contract.TillRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class CrewCardsTest extends SiteFixture {
  private static final CardCode CREW = CardCode.crew(KEYS, 1);
  private static final CardCode SPARE = CardCode.crew(KEYS, 3);
  private static final UUID SALE = new UUID(1, 1);

  private final FundCrew funding = new FundCrew(key(), 1, 2, 10_00);

  @BeforeEach
  void fundTwoCards() throws Exception {
    onCreditBooked = this::payCredits;
    assertEquals(new CrewChange(2, 20_00), call(ORGANISER, funding));
  }

  @Test
  void whatIsNotSpentReturnsOnce() throws Exception {
    call(ORGANISER, funding);
    call(BAR, payment(CREW, 0));
    call(ORGANISER, new DeskCardRequest.CardBlock(key(), CREW.serial()));
    EmptyCrew request = new EmptyCrew(key(), 1, 3);

    assertEquals(new CrewChange(2, 16_00), call(ORGANISER, request));
    assertEquals(new CrewTotals(2, 20_00, 16_00), call(ORGANISER, new Crew()));
    assertEquals(4_00, accountBalance(Posting.CREW));
    assertEquals(List.of(), ledger().withdrawals().unpaid(9));

    call(ORGANISER, new FundCrew(key(), 3, 3, 5_00));
    assertEquals(new CrewChange(2, 16_00), call(ORGANISER, request));
    assertEquals(5_00, mesh.balance(SPARE.account()));
  }

  @Test
  void nothingLeavesExceptAtAStallEvenIfTheLedgerIsLost() throws Exception {
    assertNotCashable(CREW);
    loseLedger();
    assertNotCashable(CREW);
  }

  private void assertNotCashable(CardCode card) throws Exception {
    String digits = card.digits();
    String stub = card.stubCode();
    for (Request<?> each :
        List.<Request<?>>of(
            new Holder.CardMove(key(), digits, stub, null, WALLET, key()),
            new Holder.CardPayout(key(), digits, stub, null, "Crew DE02120300000000202051", key()),
            new Holder.CardDonate(key(), digits, stub, null, key()),
            new DeskCardRequest.CardMove(key(), " " + card.serial(), WALLET),
            new DeskCardRequest.CardWithdraw(card.serial(), 0, 1, CashRecipients.CARD_RECIPIENT),
            new DeskCardRequest.CardAddress(card.serial()))) {
      assertRefused("CREW_CARD", ORGANISER, each);
    }
    assertRefused("CARD_KIND", ORGANISER, new CardReplace(card.serial(), CARD.digits()));
  }

  @Test
  void aSpareStandsForTheCrewCardThatItReplaces() throws Exception {
    assertRefused("CARD_KIND", ORGANISER, new CardReplace(CARD.serial(), SPARE.digits()));
    call(ORGANISER, new CardReplace(CREW.serial(), SPARE.digits()));
    assertNotCashable(SPARE);

    assertEquals(new CrewChange(2, 2_00), call(ORGANISER, new FundCrew(key(), 1, 3, 1_00)));
    assertEquals(new CrewChange(1, 11_00), call(ORGANISER, new EmptyCrew(key(), 1, 1)));
  }

  @Test
  void aReleasedCardWithSimilarDigitsIsAnOrdinaryCard() throws Exception {
    for (String serial : List.of("800000000001", "800000010000", "000080000001")) {
      CardCode card = CardCode.of(KEYS, serial).withNonce(CREW.digits().substring(12, 20));
      mesh.add(card.account(), 3_00);

      assertEquals(
          3_00,
          call(
                  ORGANISER,
                  new Holder.CardMove(key(), card.digits(), card.stubCode(), null, WALLET, key()))
              .units());
    }
    assertEquals(6_00, call(BAR, payment(CREW, 0)).balanceUnits());
  }

  @Test
  void aTillFindsItsPaymentByThePaddedSerialAfterARestore() throws Exception {
    call(BAR, payment(CREW, 0));
    loseLedger();

    assertEquals(
        TillRequest.SaleStatus.PAID,
        call(BAR, new TillRequest.CardSale(SALE, "000080000001", key())).status());
  }

  @Test
  void aPinProtectsACrewCard() throws Exception {
    call(ORGANISER, new DeskCardRequest.CardPin(key(), CREW.serial(), PIN));

    assertRefused("PIN_REQUIRED", BAR, payment(CREW, 0));
    assertEquals(
        6_00,
        call(BAR, new TillRequest.CardPay(CREW.digits(), SALE, 4_00, null, PIN, key()))
            .balanceUnits());
  }

  @Test
  void aTipInTheRequestOrInTheBasketIsRefused() throws Exception {
    assertRefused("CREW_TIP", BAR, payment(CREW, 1));
    call(BAR, new TillRequest.Basket(SALE, List.of(), List.of(), 3_99, 1, null));
    assertRefused("CREW_TIP", BAR, payment(CREW, 0));

    mesh.add(CARD.account(), 5_00);
    assertEquals(1_00, call(BAR, payment(CARD, 1)).balanceUnits());
  }

  @Test
  void aLateTipDoesNotDenyAPayment() throws Exception {
    call(BAR, new TillRequest.Basket(SALE, List.of(), List.of(), 4_00, 0, null));
    call(BAR, payment(CREW, 0));

    assertEquals(6_00, call(BAR, payment(CREW, 1)).balanceUnits());
  }

  private TillRequest.CardPay payment(CardCode card, long tipUnits) {
    return new TillRequest.CardPay(card.digits(), SALE, 4_00, tipUnits, null, key());
  }

  @Test
  void aVoidedWithdrawalTakesNothingBack() throws Exception {
    mesh.withdrawalOutcome = Outcome.VOIDED;

    assertEquals(new CrewChange(0, 0), call(ORGANISER, new EmptyCrew(key(), 1, 1)));
    assertEquals(20_00, accountBalance(Posting.CREW));
  }

  @Test
  void aCreditOnItsWayCountsAsOnTheCard() throws Exception {
    balanceCapUnits = 15_00;
    onCreditBooked = () -> {};
    start();
    call(ORGANISER, new FundCrew(key(), 2, 2, 5_00));

    assertRefused("CAP_EXCEEDED", ORGANISER, new FundCrew(key(), 1, 3, 1));
    assertFails(IOException.class, () -> call(ORGANISER, new EmptyCrew(key(), 2, 2)));
  }

  @Test
  void theReplayAfterARestoreBooksAFundingThatHadNotArrived() throws Exception {
    onCreditBooked = () -> {};
    call(ORGANISER, new FundCrew(key(), 3, 3, 5_00));
    List<Credit> arrived = new ArrayList<>();
    for (int number = 1; number <= 2; number++) {
      String id = "fund-crew:" + funding.key() + ":" + CardCode.crew(KEYS, number).serial();
      arrived.add(requireNonNull(ledger().find(id)).credit());
    }
    loseLedger();
    ledger().book(arrived, Channel.AID, Posting.CREW); // The backup has only the first funding.

    call(ORGANISER, new DrawerRequest.ReplayDesk());
    call(ORGANISER, new DrawerRequest.ReplayDesk());
    payCredits();

    assertEquals(5_00, mesh.balance(SPARE.account()));
    assertEquals(new CrewTotals(3, 25_00, 0), call(ORGANISER, new Crew()));
  }

  @Test
  void theReplayFundsTheSameCardsEvenIfAReplacementIsLost() throws Exception {
    call(ORGANISER, new CardReplace(CREW.serial(), SPARE.digits()));
    assertEquals(new CrewChange(4, 4_00), call(ORGANISER, new FundCrew(key(), 1, 5, 1_00)));
    onCreditBooked = () -> {};
    damageLogCopy(SPARE.serial());
    loseLedger();

    call(ORGANISER, new DrawerRequest.ReplayDesk());

    assertEquals(List.of(), custody().cards().predecessors(custody().cards().card(SPARE.serial())));
    assertEquals(new CrewTotals(5, 24_00, 0), call(ORGANISER, new Crew()));
  }

  @Test
  void moneyOnASpareIsFoundEvenIfItsReplacementsAreLost() throws Exception {
    call(ORGANISER, new CardReplace(CREW.serial(), SPARE.digits()));
    call(ORGANISER, new CardReplace(SPARE.serial(), CardCode.crew(KEYS, 9).digits()));
    damageLogCopy(SPARE.serial());
    loseLedger();
    custody().actions().suspectRollback();
    call(ORGANISER, new StallRequest.ConfirmRestore(null));
    CrewCards crew = new CrewCards(custody(), () -> {}, () -> {});

    assertEquals(new CrewChange(1, 10_00), call(ORGANISER, new EmptyCrew(key(), 1, 8)));
    assertTrue(crew.readMoney().isAnyEmptiable());

    assertEquals(new CrewChange(1, 10_00), call(ORGANISER, new EmptyCrew(key(), 9, 9)));
    assertFalse(crew.readMoney().isAnyEmptiable());
  }

  @Test
  void fundingNeedsValidNumbersAndAnOpenSite() throws Exception {
    for (FundCrew each :
        List.of(
            new FundCrew(key(), 0, 1, 1),
            new FundCrew(key(), 2, 1, 1),
            new FundCrew(key(), 1, 10_000, 1))) {
      assertFails(IllegalArgumentException.class, () -> call(ORGANISER, each));
    }
    call(ORGANISER, new StallRequest.EndSales(key(), true));
    assertRefused("SALES_ENDED", ORGANISER, new FundCrew(key(), 1, 1, 1));
    custody().actions().suspectRollback();
    assertRefused("RESTORE_UNCONFIRMED", ORGANISER, new FundCrew(key(), 1, 1, 1));
    startUnfinalized();
    assertRefused("NOT_FINALIZED", ORGANISER, new FundCrew(key(), 1, 1, 1));
  }

  @Test
  void nothingIsFundedFromALedgerThatMayLackCredits() throws Exception {
    onLedgerCheck =
        () -> {
          throw new IOException("still checking");
        };
    assertFails(IOException.class, () -> call(ORGANISER, new FundCrew(key(), 1, 1, 1)));
  }

  @Test
  void aConfirmedFundingIsRepeatedEvenAfterSalesHaveEnded() throws Exception {
    call(ORGANISER, new StallRequest.EndSales(key(), true));
    onCreditBooked = () -> {};
    loseLedger();

    assertEquals(new CrewChange(2, 20_00), call(ORGANISER, funding));
  }

  @Test
  void aSpareIsFundedWithoutTheCardThatItReplaces() throws Exception {
    call(ORGANISER, new CardReplace(CREW.serial(), SPARE.digits()));

    assertEquals(new CrewChange(1, 1_00), call(ORGANISER, new FundCrew(key(), 3, 3, 1_00)));
  }

  @Test
  void aStartIdentifiesTheRecoveredFundingsAndBooksNoOthers() throws Exception {
    loseLedger();
    Credit recovered = new Credit("recovered", Address.format(CREW.account()), "USD", 10_00, "");
    ledger().book(List.of(recovered), Channel.RECOVERED, Channel.RECOVERED.account());
    ledger()
        .transactions()
        .update(
            "INSERT INTO recovered_credit (credit_id, order_id) SELECT id, ? FROM credit",
            CreditOrderId.of("fund-crew:" + funding.key() + ":" + CREW.serial()).toString());
    start();

    assertEquals(10_00, accountBalance(Posting.CREW));
    assertEquals(0, accountBalance(Channel.RECOVERED.account()));
  }

  @Test
  void takingBackIsLoggedAndNeedsAConfirmedAndFinalizedSite() throws Exception {
    EmptyCrew unused = new EmptyCrew(key(), 3, 3);
    assertEquals(new CrewChange(0, 0), call(ORGANISER, unused));
    assertEquals(1, custody().actions().table().all("", ActionKind.EMPTY_CREW).size());

    custody().actions().suspectRollback();
    assertRefused("RESTORE_UNCONFIRMED", ORGANISER, new EmptyCrew(key(), 3, 3));
    startUnfinalized();
    assertRefused("NOT_FINALIZED", ORGANISER, new EmptyCrew(key(), 3, 3));
  }

  @Test
  void aRepeatAfterARestoreLeavesLaterMoneyOnTheCard() throws Exception {
    EmptyCrew request = new EmptyCrew(key(), 1, 1);
    call(ORGANISER, request);
    mesh.add(CREW.account(), 3_00);
    loseLedger();

    assertEquals(new CrewChange(1, 10_00), call(ORGANISER, request));
    assertEquals(3_00, mesh.balance(CREW.account()));
  }
}
