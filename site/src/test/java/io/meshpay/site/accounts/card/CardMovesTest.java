package io.meshpay.site.accounts.card;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.FakeMesh;
import io.meshpay.site.accounts.SiteFixture;
import io.meshpay.site.accounts.desk.CashRecipients;
import io.meshpay.site.contract.DeskCardRequest;
import io.meshpay.site.contract.DeskCardRequest.CardWithdraw;
import io.meshpay.site.contract.DeskCardRequest.Holder.CardMove;
import io.meshpay.site.contract.DeskCardRequest.Holder.CardPayout;
import io.meshpay.site.contract.DeskCardRequest.MovedBalance;
import io.meshpay.site.contract.TillRequest;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class CardMovesTest extends SiteFixture {
  private static final String IBAN = "DE02120300000000202051";
  private static final String RECIPIENT = "Erika Beispiel " + IBAN;

  @BeforeEach
  void fundCard() {
    mesh.add(CARD.account(), 7_00);
  }

  private static CardMove move(String key, PublicKey wallet) {
    return new CardMove(key, CARD.digits(), CARD.stubCode(), null, wallet, null);
  }

  private CardPayout payout(String recipient) {
    return new CardPayout(key(), CARD.digits(), CARD.stubCode(), null, recipient, key());
  }

  private static CardWithdraw withdrawal(long number, long units) {
    return new CardWithdraw(CARD.serial(), number, units, CashRecipients.CARD_RECIPIENT);
  }

  private List<Long> loggedUnits(ActionKind kind) throws LedgerException {
    return custody().actions().table().all("card:" + CARD.serial(), kind).stream()
        .map(SiteAction::units)
        .toList();
  }

  @Test
  void aKeyMovesTheBalanceOnceAndToOneWallet() throws Exception {
    CardMove request = move(key(), WALLET);
    assertEquals(new MovedBalance(7_00, false), call("", request));
    assertRefused("CARD_EMPTY", "", move(key(), WALLET));
    mesh.add(CARD.account(), 1_00);

    assertEquals(new MovedBalance(7_00, true), call("", request));
    assertRefused("KEY_REUSED", "", move(request.key(), OTHER_CARD.account()));
    assertEquals(7_00, mesh.balance(WALLET));
    assertEquals(List.of(7_00L), loggedUnits(ActionKind.MOVE_CARD));
  }

  @Test
  void moneyMovesOnlyToAnotherVisitor() throws Exception {
    for (PublicKey each :
        List.of(
            CARD.account(),
            KEYS.stallAccount(BAR),
            KEYS.feeAccount(),
            FakeMesh.GATEWAY.publicKey())) {
      assertRefused("NOT_A_VISITOR", "", move(key(), each));
    }
  }

  @Test
  void theHolderNeedsTheStubCodeAndThePinButTheDeskDoesNot() throws Exception {
    call(ORGANISER, new DeskCardRequest.CardPin(key(), CARD.serial(), PIN));
    String wrong = OTHER_CARD.stubCode();

    assertRefused(
        "WRONG_STUB_CODE", "", new CardMove(key(), CARD.digits(), wrong, PIN, WALLET, null));
    assertRefused(
        "WRONG_STUB_CODE", "", new CardPayout(key(), CARD.digits(), wrong, PIN, RECIPIENT, key()));
    assertRefused("PIN_REQUIRED", "", move(key(), WALLET));
    assertRefused("PIN_REQUIRED", "", payout(RECIPIENT));
    assertEquals(
        new MovedBalance(7_00, false),
        call(ORGANISER, new DeskCardRequest.CardMove(key(), CARD.serial(), WALLET)));
  }

  @Test
  void nothingLeavesABlockedCard() throws Exception {
    call(ORGANISER, new DeskCardRequest.CardBlock(key(), CARD.serial()));

    assertRefused("CARD_BLOCKED", "", move(key(), WALLET));
    assertRefused("CARD_BLOCKED", "", payout(RECIPIENT));
    assertRefused("CARD_BLOCKED", ORGANISER, withdrawal(0, 1));
  }

  @Test
  void aKeyPaysTheBalanceOutOnce() throws Exception {
    CardPayout request = payout(RECIPIENT);
    assertEquals(new MovedBalance(7_00, false), call("", request));

    assertEquals(new MovedBalance(7_00, true), call("", request));
    assertEquals(
        List.of(RECIPIENT),
        ledger().withdrawals().payable(9).stream()
            .map(each -> each.withdrawal().recipient())
            .toList());
    assertEquals(List.of(7_00L), loggedUnits(ActionKind.PAY_OUT_CARD));
  }

  private DeskCardRequest.Holder.CardDonate donation(String stubCode) {
    return new DeskCardRequest.Holder.CardDonate(key(), CARD.digits(), stubCode, null, key());
  }

  @Test
  void aDonationNeedsTheStubAndIsNeverPayable() throws Exception {
    assertRefused("WRONG_STUB_CODE", "", donation(OTHER_CARD.stubCode()));
    Request<MovedBalance> request = donation(CARD.stubCode());

    assertEquals(new MovedBalance(7_00, false), call("", request));
    assertEquals(new MovedBalance(7_00, true), call("", request));

    assertEquals(List.of(), ledger().withdrawals().unpaid(9));
    assertEquals(-7_00, accountBalance(Posting.DONATIONS));
    assertEquals(List.of(7_00L), loggedUnits(ActionKind.DONATE_CARD));
    assertEquals(
        true, call("", new TillRequest.CardHistory(CARD.digits())).payments().getFirst().kept());
  }

  @Test
  void donationsWaitUntilTheUpgradeIsFinalized() throws Exception {
    assertEquals(true, call("", new TillRequest.StallNames()).donations());
    startUnfinalized();

    assertNull(call("", new TillRequest.StallNames()).donations());
    assertRefused("NOT_FINALIZED", "", donation(CARD.stubCode()));
  }

  @Test
  void aPayoutNeedsAnAccountThatABankFileCanPay() throws Exception {
    String longest =
        " ".repeat(WithdrawalOrder.EXTERNAL_RECIPIENT_BYTES_MAX - RECIPIENT.length()) + RECIPIENT;
    for (String each : List.of(IBAN, "Erika Beispiel", " " + longest)) {
      assertRefused("BAD_RECIPIENT", "", payout(each));
    }
    assertEquals(7_00, call("", payout(longest)).units());
  }

  @Test
  void aPayoutNeedsAnOrganiserWithABankAccount() throws Exception {
    organiserIban = "";
    start();

    assertRefused("NO_BANK_ACCOUNT", "", payout(RECIPIENT));
  }

  @Test
  void aVoidedPayoutIsNoSuccess() throws Exception {
    mesh.withdrawalOutcome = Outcome.VOIDED;

    assertEquals(
        "PAYOUT_VOIDED", assertThrows(SiteRefusal.class, () -> call("", payout(RECIPIENT))).code());
    assertEquals(7_00, mesh.balance(CARD.account()));
  }

  @Test
  void aSequenceNumberMakesOneWithdrawal() throws Exception {
    assertFails(IllegalArgumentException.class, () -> call(ORGANISER, withdrawal(1, 1_00)));
    assertRefused("INSUFFICIENT_BALANCE", ORGANISER, withdrawal(0, 7_01));
    assertEquals(new Request.Done(), call(ORGANISER, withdrawal(0, 1_00)));
    call(ORGANISER, withdrawal(0, 2_00));

    assertEquals(6_00, mesh.balance(CARD.account()));
    assertEquals(List.of(1_00L), loggedUnits(ActionKind.WITHDRAW_CARD));
  }

  @Test
  void aFailureBeforeSigningEndsTheAttempt() throws Exception {
    CardPayout request = payout(RECIPIENT);
    mesh.queriesLeft = 0;
    assertRefused("NOT_SIGNED", "", request);
    mesh.queriesLeft = Integer.MAX_VALUE;

    assertRefused("NOT_SIGNED", "", request);
  }

  @Test
  void aFailureAfterSigningIsNoRefusal() throws Exception {
    CardMove request = move(key(), WALLET);
    mesh.isVoting = false;
    assertThrows(IOException.class, () -> call("", request));
    mesh.isVoting = true;

    assertEquals(new MovedBalance(7_00, true), call("", request));
  }

  @Test
  void aPayoutThatTheAuthoritiesWouldNotAcceptIsRefused() throws Exception {
    mesh.isVoting = false;

    assertRefused("NOT_SIGNED", "", payout(RECIPIENT));
  }

  @Test
  void aRefusalBeforeSigningNeedsNoProofFromTheLedger() throws Exception {
    mesh.isVoting = false;
    onLedgerCheck = () -> custody().actions().suspectRollback();

    assertRefused("NOT_SIGNED", "", payout(RECIPIENT));
  }

  @Test
  void aFailureOfTheLedgerIsNoRefusal() throws Exception {
    onLedgerCheck =
        () -> {
          throw new LedgerException("the connection was lost", new SQLException());
        };

    assertFails(IOException.class, () -> call("", payout(RECIPIENT)));
  }
}
