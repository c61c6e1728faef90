package io.meshpay.site.accounts.desk;

import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.gateway.site.Requests;
import io.meshpay.gateway.site.SiteLedger;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.address.Address;
import io.meshpay.site.accounts.access.CardRegistry;
import io.meshpay.site.accounts.action.CustodialCard;
import io.meshpay.site.accounts.card.DeskCards;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.contract.CashierRequest;
import io.meshpay.site.contract.CashierRequest.DeskEntry;
import io.meshpay.site.contract.CashierRequest.EntryKind;
import io.meshpay.site.contract.DeskCardRequest;
import io.meshpay.site.contract.DeskCardRequest.DeskCard;
import io.meshpay.site.contract.DeskNodeRequest.CashierLogin;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The desk's steps that involve a card. A step that needs the mesh first opens its request, so that
 * a repeat need not prove the holder again, which the step itself may have made impossible.
 *
 * @param cards null if the gateway has no site
 */
record CardCounter(SiteLedger site, @Nullable DeskCards cards) {
  private static final long WITHDRAWAL_WAIT_MILLIS = 2_000;

  private DeskCards required() throws SiteRefusal {
    if (cards == null) {
      throw new SiteRefusal("CARD_REFUSED", "this gateway has no [site] table, and so no cards");
    }
    return cards;
  }

  /** Describes a card. Without a quorum it has no balance, so that it can still be blocked. */
  DeskCard find(CashierLogin cashier, CardHolder holder)
      throws SiteRefusal, LedgerException, IOException {
    DeskCard card;
    try {
      card = required().desk().lookUp(cashier.name(), holder.toLookup(true));
    } catch (IOException _) {
      card = required().desk().lookUp(cashier.name(), holder.toLookup(false));
    }
    requireToken(card, cashier.token());
    return card;
  }

  /** Returns an account, and for a card those of the cards that it has replaced. */
  List<String> accounts(String address, @Nullable String serial) throws LedgerException {
    List<String> accounts = new ArrayList<>(List.of(address));
    if (serial != null && cards != null) {
      for (CustodialCard each : cards.registry().predecessors(cards.registry().card(serial))) {
        accounts.add(Address.format(cards.registry().account(each.serial())));
      }
    }
    return accounts;
  }

  /**
   * Refuses a top-up that the card could not spend or give back, and registers the card if it was
   * scanned.
   */
  void admitTopUp(DeskEntry topUp, @Nullable String digits) throws SiteRefusal, LedgerException {
    CardRegistry registry = required().registry();
    DeskCard card =
        required().desk().describe(registry.usable(Objects.requireNonNull(topUp.serial())));
    if (CardCode.isCrew(card.serial())) {
      // Released desk pages would take CREW_CARD for an unknown outcome.
      throw new SiteRefusal("CARD_REFUSED", "a crew card takes no top-up; use an ordinary card");
    }
    requireToken(card, topUp.token());
    requireSame(card.address(), topUp.address());
    if (digits != null && !digits.isEmpty()) {
      requireSame(registry.register(digits).serial(), card.serial());
    }
  }

  /**
   * Has the card make the withdrawal that a cash-out or a correction pays, and waits until it has
   * ended.
   */
  void withdraw(DeskEntry payout, CardHolder holder, String recipient, Requests.Attempt attempt)
      throws SiteRefusal, LedgerException, IOException {
    if (!attempt.isResumed()) {
      authorize(payout, holder);
      attempt.open();
    }
    WithdrawalRepository withdrawals = site.ledger().withdrawals();
    if (withdrawals.find(payout.address(), payout.sequenceNumber()) == null) {
      var _ =
          required()
              .moves()
              .withdraw(
                  payout.cashier(),
                  new DeskCardRequest.CardWithdraw(
                      Objects.requireNonNull(payout.serial()),
                      payout.sequenceNumber(),
                      payout.units(),
                      recipient));
    }
    boolean hasEnded =
        site.await(
            () -> {
              BookedWithdrawal booked = withdrawals.find(payout.address(), payout.sequenceNumber());
              return booked == null || booked.state() != BookedWithdrawal.State.PENDING;
            },
            WITHDRAWAL_WAIT_MILLIS);
    if (!hasEnded) {
      throw new IOException(
          "the authorities have not acknowledged a card's withdrawal; check the network");
    }
  }

  /** Checks the holder, and makes a change that needs the mesh. */
  void prepareChange(DeskEntry change, CashierRequest.ChangeCard request, Requests.Attempt attempt)
      throws SiteRefusal, LedgerException, IOException {
    if (!attempt.isResumed()) {
      authorize(change, CardHolder.of(request));
    }
    if (change.kind() == EntryKind.CARD_REPLACE) {
      attempt.open();
      var _ =
          required()
              .desk()
              .replace(
                  change.cashier(),
                  new DeskCardRequest.CardReplace(
                      request.serial(), Objects.requireNonNull(request.newCard())));
    } else if (change.kind() == EntryKind.CARD_MOVE) {
      attempt.open();
      var _ =
          required()
              .moves()
              .moveAtDesk(
                  change.cashier(),
                  new DeskCardRequest.CardMove(
                      change.key(), request.serial(), Objects.requireNonNull(request.address())));
    }
  }

  /** Makes a change that needs only the ledger. */
  void commitChange(DeskEntry change, CashierRequest.ChangeCard request)
      throws SiteRefusal, LedgerException {
    CardRegistry registry = required().registry();
    if (change.kind() == EntryKind.CARD_PIN) {
      var _ =
          registry.setPin(
              change.key(),
              change.cashier(),
              request.serial(),
              Objects.requireNonNull(request.newPin()));
    } else if (change.kind() == EntryKind.CARD_BLOCK || change.kind() == EntryKind.CARD_UNBLOCK) {
      var _ =
          registry.setBlocked(
              change.key(),
              change.cashier(),
              request.serial(),
              change.kind() == EntryKind.CARD_BLOCK);
    }
  }

  /** Refuses an operation unless the visitor owns its card. Blocking needs no proof. */
  private void authorize(DeskEntry operation, CardHolder holder)
      throws SiteRefusal, LedgerException, IOException {
    site.requests()
        .checkProof(
            DeskRecord.keyOf(operation),
            required()
                .registry()
                .keys()
                .proofHasher(holder.card(), holder.recipient(), holder.pin(), holder.stubCode()),
            () -> requireOwner(operation, holder));
  }

  private void requireOwner(DeskEntry operation, CardHolder holder)
      throws SiteRefusal, LedgerException, IOException {
    DeskCard card = required().desk().lookUp(operation.cashier(), holder.toLookup(false));
    requireToken(card, operation.token());
    if (!card.serial().equals(operation.serial())
        || !(holder.owns(card) || operation.kind() == EntryKind.CARD_BLOCK)) {
      throw new SiteRefusal(
          "HOLDER_UNPROVEN",
          "this needs the unblocked card with its PIN, the code on its stub, or its recipient id");
    }
    if (operation.units() > 0) {
      requireSame(card.address(), operation.address());
    }
  }

  private static void requireToken(DeskCard card, String token) throws SiteRefusal {
    if (!card.token().equals(token)) {
      throw new SiteRefusal(
          "OTHER_CURRENCY", "cards hold " + card.token() + "; ask another cashier");
    }
  }

  private static void requireSame(String found, String requested) throws SiteRefusal {
    if (!found.equals(requested)) {
      throw new SiteRefusal("UNKNOWN_CARD", "this card has another address; scan it again");
    }
  }
}
