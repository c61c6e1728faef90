package io.meshpay.site.accounts.withdrawal;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.bank.PayoutEndToEndId;
import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.BankEntry;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.ledger.WithdrawalRepository.Release;
import io.meshpay.gateway.site.Operation;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.Receipt;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.FakeMesh;
import io.meshpay.site.accounts.SiteFixture;
import io.meshpay.site.accounts.access.CardRegistry;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.contract.DeskCardRequest.Holder.CardRedirect;
import io.meshpay.site.contract.SiteDomain;
import io.meshpay.site.contract.WithdrawalRequest.NewAccount;
import io.meshpay.site.contract.WithdrawalRequest.Progress;
import io.meshpay.site.contract.WithdrawalRequest.Progresses;
import io.meshpay.site.contract.WithdrawalRequest.Stage;
import io.meshpay.site.contract.WithdrawalRequest.WalletRedirect;
import io.meshpay.site.contract.WithdrawalRequest.WalletWithdrawals;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.time.LocalDate;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * A site's operations on a real ledger. A card's history needs the mesh, and has a browser test.
 */
final class VisitorWithdrawalsTest extends SiteFixture {
  private static final SigningKey OWNER = TestCommittee.key(20);
  private static final SigningKey STRANGER = TestCommittee.key(21);
  private static final String CLOSED = "DE02120300000000202051";
  private static final String SECOND = "CH9300762011623852957";
  private static final String THIRD = "AT611904300234573201";
  private static final long NUMBER = 7;

  private long id;

  @Test
  void aReturnedTransferWaitsForAnotherAccount() throws Exception {
    assertEquals(Stage.UNKNOWN, progress().stage());
    withdraw(WALLET);
    String firstId = PayoutEndToEndId.of(booked());
    assertRefused("NOT_RETURNED", signed(OWNER, account("1", SECOND)));
    assertTrue(bankFile().contains(CLOSED));
    assertEquals(Stage.WAITING, progress().stage());
    assertRefused("NOT_RETURNED", signed(OWNER, account("1", SECOND)));
    book(false, 1);
    assertEquals(Stage.PAID, progress().stage());
    assertRefused("NOT_RETURNED", signed(OWNER, account("1", SECOND)));
    book(true, 1);
    assertEquals(new Progress(NUMBER, Stage.RETURNED, false, "1"), progress());
    assertEquals("", bankFile());

    NewAccount second = account("1", SECOND);
    WalletRedirect redirect = signed(OWNER, second);
    assertRefused("WRONG_PROOF", query(STRANGER));
    assertRefused("WRONG_PROOF", signed(STRANGER, second));
    for (NewAccount other :
        List.of(
            account("1", THIRD),
            account("2", SECOND),
            new NewAccount(NUMBER + 1, "1", second.commitment(), second.sealed()))) {
      assertRefused("WRONG_PROOF", new WalletRedirect(WALLET, other, redirect.signature()));
    }
    for (String sealed : List.of("", "xy", account("1", THIRD).sealed())) {
      NewAccount damaged = new NewAccount(NUMBER, "1", second.commitment(), sealed);
      assertThrows(IllegalArgumentException.class, () -> call(signed(OWNER, damaged)));
    }
    assertRefused("BAD_RECIPIENT", signed(OWNER, account("1", "DE00")));
    onLedgerCheck =
        () -> {
          throw new IOException("still checking");
        };
    assertEquals(Stage.UNKNOWN, progress().stage());
    assertThrows(IOException.class, () -> call(redirect));
    onLedgerCheck = () -> {};
    assertEquals(Stage.RETURNED, progress().stage());

    call(redirect);
    assertEquals(new Progress(NUMBER, Stage.WAITING, true, null), progress());
    assertEquals(SECOND + " A Visitor", booked().withdrawal().recipient());
    assertEquals(firstId, PayoutEndToEndId.of(booked()), "earlier statements must still match");
    assertRefused("NOT_RETURNED", signed(OWNER, account("1", THIRD)));
    assertTrue(bankFile().contains(SECOND));

    long transfer = live().number();
    book(true, transfer);
    call(redirect);
    call(signed(OWNER, account("1", SECOND)));
    assertEquals("", bankFile(), "a repeat answers only its own transfer");
    call(signed(OWNER, account(Long.toString(transfer), THIRD)));
    call(redirect);

    // The backup lacks the withdrawal, and the statements are imported in reverse.
    loseLedger();
    withdraw(WALLET);
    assertEquals(1, ledger().withdrawals().holdUnpaid());
    book(true, transfer);
    book(true, 1);
    assertEquals(Stage.UNKNOWN, progress().stage());
    assertEquals(Release.RELEASED, ledger().withdrawals().release(id));
    assertTrue(bankFile().contains(THIRD));
  }

  @Test
  void theOwnerEntersAnAccountAgainThatARestoreHasLost() throws Exception {
    id = bookWithdrawal(WALLET, NUMBER, "USD", 5_00, account("", CLOSED).commitment()).id();
    assertEquals(Stage.WAITING, progress().stage());
    restore(backUp());
    assertEquals(1, ledger().withdrawals().holdUnpaid());
    assertEquals(new Progress(NUMBER, Stage.UNKNOWN, false, null), progress());
    assertRefused("NOT_RETURNED", signed(OWNER, account("lost", SECOND)));
    assertEquals(Release.RELEASED, ledger().withdrawals().release(id));
    assertEquals(new Progress(NUMBER, Stage.RETURNED, false, "lost"), progress());

    call(signed(OWNER, account("lost", SECOND)));
    assertRefused("NOT_RETURNED", signed(OWNER, account("lost", THIRD)));
    assertEquals(new Progress(NUMBER, Stage.WAITING, true, null), progress());
    assertTrue(bankFile().contains(SECOND));

    loseLedger();
    id = bookWithdrawal(WALLET, NUMBER, "USD", 5_00, account("", CLOSED).commitment()).id();
    assertEquals(new Progress(NUMBER, Stage.WAITING, true, null), progress());
  }

  @Test
  void theReportNamesAPayoutByHandUntilItsReturnIsImportedAgain() throws Exception {
    withdraw(WALLET);
    assertTrue(bankFile().contains(CLOSED));
    book(false, 1);
    book(true, 1);
    payByHand();
    assertFalse(problems().contains("a restore has lost"));

    loseLedger();
    withdraw(WALLET);
    book(false, 1);
    assertTrue(problems().contains("a restore has lost"));

    book(true, 1);
    assertFalse(problems().contains("a restore has lost"));
    assertEquals(Stage.PAID, progress().stage());
  }

  private String problems() throws Exception {
    return post(ORGANISER, "/console/final-report", "{}").required("problems").toString();
  }

  @Test
  void theOrganiserCanStillReplaceAFileAndPayByHand() throws Exception {
    withdraw(WALLET);
    assertTrue(bankFile().contains(CLOSED));
    assertTrue(ledger().payouts().fail(live()));
    assertEquals(Stage.WAITING, progress().stage());
    assertTrue(bankFile().contains(CLOSED));
    String transfer = Long.toString(live().number());
    assertTrue(ledger().payouts().markFailed(live()));
    assertEquals(1, ledger().withdrawals().holdUnpaid());
    WalletRedirect whileHeld = signed(OWNER, account(transfer, SECOND));
    assertRefused("NOT_RETURNED", whileHeld);
    assertEquals(Release.RELEASED, ledger().withdrawals().release(id));
    assertRefused("NOT_RETURNED", whileHeld);
    assertEquals(Stage.RETURNED, progress().stage());

    payByHand();
    assertEquals(Stage.PAID, progress().stage());
    assertRefused("NOT_RETURNED", signed(OWNER, account(transfer, SECOND)));

    assertTrue(ledger().payouts().markFailed(live()));
    assertEquals("", bankFile());
    assertEquals(
        Stage.RETURNED, progress().stage(), "the action log must not mark it as paid again");
    payByHand();
    assertEquals(Stage.PAID, progress().stage());
  }

  @Test
  void nothingIsToldOrRedirectedUntilARestoreIsConfirmed() throws Exception {
    withdraw(WALLET);
    book(true, 1);
    custody().actions().suspectRollback();

    assertEquals(Stage.UNKNOWN, progress().stage());
    assertRefused("RESTORE_UNCONFIRMED", signed(OWNER, account("1", SECOND)));
  }

  @Test
  void aCardNeedsItsStubCodeAndPin() throws Exception {
    CardRegistry cards = custody().cards();
    CardCode card = cards.register(CARD.digits());
    String serial = card.serial();
    var _ = cards.setPin(key(), "anna", serial, "1234");
    withdraw(card.account());
    assertTrue(bankFile().contains(CLOSED));
    book(true, 1);
    CardCode other = cards.register(OTHER_CARD.digits());

    assertRefused("UNKNOWN_PAYOUT", byCard(other, other.stubCode(), ""));
    assertRefused("PIN_REQUIRED", byCard(card, card.stubCode(), ""));
    assertRefused("WRONG_PIN", byCard(card, card.stubCode(), "4321"));
    assertRefused("WRONG_STUB_CODE", byCard(card, other.stubCode(), "1234"));
    for (int guess = 0; guess < 20; guess++) {
      assertThrows(SiteRefusal.class, () -> call(byCard(card, other.stubCode(), "1234")));
    }
    assertRefused("STUB_CODE_LOCKED", byCard(card, card.stubCode(), "1234"));
    var _ = cards.setPin(key(), "anna", serial, "5678");
    var _ = cards.setBlocked(key(), "anna", serial, true);
    assertRefused("CARD_BLOCKED", byCard(card, card.stubCode(), "5678"));
    var _ = cards.setBlocked(key(), "anna", serial, false);

    call(byCard(card, card.stubCode(), "5678"));
    assertTrue(bankFile().contains(SECOND));
  }

  /** The order has no commitment, like that of an old wallet. */
  private void withdraw(PublicKey account) throws Exception {
    String certificate =
        new Receipt(
                FakeMesh.COMMITTEE.certificate(
                    FakeMesh.COMMITTEE.withdrawal(OWNER, 500, NUMBER), 0))
            .text();
    id =
        ledger()
            .withdrawals()
            .recordOutcome(
                new WithdrawalRecord(
                    Address.format(account),
                    NUMBER,
                    "USD",
                    500,
                    CLOSED + " A Visitor",
                    false,
                    Address.format(FakeMesh.GATEWAY.publicKey()),
                    certificate,
                    ""))
            .id();
    ledger().withdrawals().markAcknowledged(id);
  }

  private void book(boolean isReturn, long transfer) throws Exception {
    var _ =
        ledger()
            .payouts()
            .book(
                id,
                new BankEntry(
                    isReturn, transfer, key(), List.of(key()), LocalDate.of(2027, 7, 20)));
  }

  private String bankFile() throws Exception {
    return post(ORGANISER, "/console/bank-file", "{\"key\":\"" + key() + "\"}")
        .at("/file/text")
        .asString("");
  }

  private void payByHand() throws Exception {
    post(
        ORGANISER,
        "/console/pay-withdrawal",
        "{\"key\":\"%s\",\"account\":\"%s\",\"number\":%d,\"method\":\"bank\"}"
            .formatted(key(), Address.format(WALLET), NUMBER));
  }

  private Progress progress() throws Exception {
    return SiteJson.read(call(query(OWNER)).toString(), Progresses.class).withdrawals().getFirst();
  }

  private static WalletWithdrawals query(SigningKey signer) {
    Digest subject = WalletWithdrawals.subject(List.of(NUMBER));
    return new WalletWithdrawals(
        WALLET, List.of(NUMBER), sign(signer, SiteDomain.PAYOUT_QUERY, subject));
  }

  private NewAccount account(String attempt, String iban) {
    PayoutDetails details = new PayoutDetails(key(), iban + " A Visitor");
    Digest subject = NewAccount.subject(NUMBER, attempt, details.commitment());
    return new NewAccount(
        NUMBER,
        attempt,
        details.commitment(),
        HexFormat.of().formatHex(details.seal(subject, FakeMesh.GATEWAY.publicKey())));
  }

  private static WalletRedirect signed(SigningKey signer, NewAccount to) {
    Digest subject = NewAccount.subject(to.number(), to.failedAttempt(), to.commitment());
    return new WalletRedirect(WALLET, to, sign(signer, SiteDomain.PAYOUT_REDIRECT, subject));
  }

  private static String sign(SigningKey signer, SiteDomain domain, Digest subject) {
    return signer.sign(domain.message(FakeMesh.COMMITTEE.context(), subject)).toHex();
  }

  private CardRedirect byCard(CardCode card, String stubCode, String pin) {
    return new CardRedirect(card.digits(), stubCode, pin, account("1", SECOND));
  }

  private void assertRefused(String code, Request<?> request) throws Exception {
    List<Object> before = state();
    assertEquals(code, assertThrows(SiteRefusal.class, () -> call(request)).code());
    assertEquals(before, state());
  }

  private List<Object> state() throws Exception {
    return List.of(
        booked(),
        ledger().payouts().of(id),
        custody().actions().table().all("", ActionKind.REDIRECT_PAYOUT));
  }

  private BookedWithdrawal booked() throws Exception {
    return Objects.requireNonNull(ledger().withdrawals().find(id));
  }

  private Payout live() throws Exception {
    return Objects.requireNonNull(ledger().payouts().live(id));
  }

  /** Web nodes forward a visitor's request and its reply, so neither may have bank details. */
  private JsonNode call(Request<?> request) throws Exception {
    String body = SiteJson.write(request);
    JsonNode reply = post(ORGANISER, new Operation(request.getClass()).path(), body);
    assertFalse((body + reply).contains("Visitor"));
    return reply;
  }

  @Test
  void aRestoreDoesNotOpenAKnownAccountToChange() throws Exception {
    withdraw(WALLET);
    restore(backUp());

    assertEquals(new Progress(NUMBER, Stage.WAITING, false, null), progress());
  }

  @Test
  void aTransferDecidesInsteadOfItsLostAccount() throws Exception {
    id = bookWithdrawal(WALLET, NUMBER, "USD", 5_00, account("", CLOSED).commitment()).id();
    restore(backUp());
    ledger().payouts().order(requireNonNull(ledger().withdrawals().find(id)), "order", ORGANISER);
    assertEquals(new Progress(NUMBER, Stage.WAITING, false, null), progress());

    book(false, id);
    book(true, id);
    assertEquals(new Progress(NUMBER, Stage.RETURNED, false, "1"), progress());
  }
}
