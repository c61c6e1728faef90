package io.meshpay.site.accounts.card;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.list.RecipientIdentity;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.access.CardRegistry;
import io.meshpay.site.accounts.action.CustodialCard;
import io.meshpay.site.accounts.aid.AidCard;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.contract.DeskCardRequest;
import io.meshpay.site.contract.DeskCardRequest.DeskCard;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Looks up, blocks and replaces cards for a cashier or an operator. */
public record CardDesk(
    Custody site, CardRegistry cards, CardFunds funds, TransactionRunner ledger) {
  public DeskCard lookUp(String caller, DeskCardRequest.Card request)
      throws SiteRefusal, LedgerException, IOException {
    String stubCode = request.stubCode();
    String pin = request.pin();
    for (CustodialCard card : candidates(request)) {
      CardFunds.Reading reading =
          Objects.equals(request.withoutBalance(), true) ? null : funds.read(card);
      // Every serial has an account, so a typing error would otherwise block the wrong card.
      boolean isProven = request.card() != null || (request.serial() != null && stubCode != null);
      if (!isProven && !isKnown(card) && (reading == null || reading.isUnused())) {
        continue;
      }
      if (stubCode != null) {
        cards.checkStubCode(card, caller, stubCode);
      }
      if (pin != null) {
        cards.checkPin(card, caller, pin);
      }
      return describe(card, reading, request.recipient() == null ? null : recipientName(card));
    }
    throw new SiteRefusal(
        "UNKNOWN_CARD", "no such card has ever had money; check what you have typed");
  }

  /** Returns the name in the latest aid list, which a cashier compares with the person's papers. */
  private String recipientName(CustodialCard card) throws LedgerException {
    for (PublicKey each : cards.accounts(card)) {
      List<String> names =
          ledger.query(
              "SELECT name FROM credit WHERE account = ? AND channel = 'AID' AND name <> '' ORDER BY id DESC LIMIT 1",
              row -> row.getString(1),
              Address.format(each));
      if (!names.isEmpty()) {
        return names.getFirst();
      }
    }
    return "";
  }

  /** Returns whether the desk has changed the card, or the ledger has a credit for it. */
  private boolean isKnown(CustodialCard card) throws LedgerException {
    String address = Address.format(cards.account(card.serial()));
    return !card.isBlank()
        || ledger.exists("SELECT 1 FROM credit WHERE account = ? LIMIT 1", address);
  }

  private List<CustodialCard> candidates(DeskCardRequest.Card request)
      throws SiteRefusal, LedgerException {
    String digits = request.card();
    String serial = request.serial();
    if (digits != null) {
      return List.of(cards.scanned(digits));
    }
    if (serial != null) {
      return List.of(cards.card(serial));
    }
    // An aid list identifies its recipients by id, or else by name.
    String recipient = Objects.requireNonNull(request.recipient());
    String legacyId = Objects.requireNonNullElse(RecipientIdentity.legacyId(recipient), recipient);
    return Stream.of(
            cards.current(AidCard.of(site.keys(), recipient, "").code().serial()),
            cards.current(AidCard.of(site.keys(), "", recipient).code().serial()),
            cards.current(AidCard.of(site.keys(), legacyId, "").code().serial()))
        .distinct()
        .toList();
  }

  /** Gives a card to a new one. Reading that moves the balance to it. */
  public DeskCard replace(String caller, DeskCardRequest.CardReplace request)
      throws SiteRefusal, LedgerException, IOException {
    CustodialCard blank = cards.scanned(request.newCard());
    CustodialCard old = cards.card(request.serial());
    try {
      cards.replace(caller, old.serial(), request.newCard(), funds.classify(blank, old));
      CustodialCard issued = cards.card(blank.serial());
      return describe(issued, funds.read(issued), null);
    } catch (IOException e) {
      if (cards.card(old.serial()).successor().equals(blank.serial())) {
        return describe(cards.card(blank.serial())); // The balance follows at its next use.
      }
      if (site.state().isRestoreUnconfirmed()) {
        throw e;
      }
      throw CardFunds.notSigned(e);
    }
  }

  public DeskCard describe(CustodialCard card) {
    return describe(card, null, null);
  }

  private DeskCard describe(
      CustodialCard card, CardFunds.@Nullable Reading reading, @Nullable String recipientName) {
    return new DeskCard(
        card.serial(),
        card.state(),
        card.hasPin(),
        Address.format(cards.account(card.serial())),
        site.token().symbol(),
        card.isReplaced() ? card.successor() : null,
        recipientName,
        reading == null ? null : reading.units(),
        reading == null ? null : reading.nextSequenceNumber());
  }
}
