package io.meshpay.site.accounts.card;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.gateway.site.SiteRequest;
import io.meshpay.protocol.address.Address;
import io.meshpay.site.accounts.aid.AidCard;
import io.meshpay.site.accounts.custody.CardRegistry;
import io.meshpay.site.accounts.custody.CustodialCard;
import io.meshpay.site.accounts.custody.Custody;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** Looks up, blocks and replaces cards for a cashier, whom the web node has authenticated. */
record CardDesk(Custody site, CardRegistry cards, CardFunds funds, TransactionRunner ledger) {
  ObjectNode lookUp(SiteRequest request) throws SiteRefusal, LedgerException, IOException {
    boolean needsBalance = !request.body().path("withoutBalance").asBoolean(false);
    for (CustodialCard card : candidates(request)) {
      CardFunds.Reading reading = needsBalance ? funds.read(card) : null;
      // Every serial has an account, so a typing error would otherwise block the wrong card.
      boolean isProven = request.has("card") || (request.has("serial") && request.has("stubCode"));
      if (!isProven && !isKnown(card) && (reading == null || reading.isUnused())) {
        continue;
      }
      if (request.has("stubCode")) {
        cards.checkStubCode(card, request.caller(), request.text("stubCode"));
      }
      if (request.has("pin")) {
        cards.checkPin(card, request.caller(), request.text("pin"));
      }
      ObjectNode json = reading == null ? describe(card) : describe(card, reading);
      return request.has("recipient") ? json.put("recipientName", recipientName(card)) : json;
    }
    throw new SiteRefusal(
        "UNKNOWN_CARD", "no such card has ever had money; check what you have typed");
  }

  /** Returns the name in the latest aid list, which a cashier compares with the person's papers. */
  private String recipientName(CustodialCard card) throws LedgerException {
    for (CustodialCard each :
        Stream.concat(Stream.of(card), cards.predecessors(card).stream()).toList()) {
      List<String> names =
          ledger.query(
              "SELECT name FROM credit WHERE account = ? AND request_id LIKE 'aid:%' AND name <> '' ORDER BY id DESC LIMIT 1",
              row -> row.getString(1), Address.format(cards.account(each.serial())));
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
        || !ledger
            .query("SELECT 1 FROM credit WHERE account = ? LIMIT 1", _ -> true, address)
            .isEmpty();
  }

  private List<CustodialCard> candidates(SiteRequest request) throws SiteRefusal, LedgerException {
    if (Stream.of("card", "serial", "recipient").filter(request::has).count() != 1) {
      throw new IllegalArgumentException("give exactly one of card, serial and recipient");
    }
    if (request.has("card")) {
      return List.of(cards.scanned(request.text("card")));
    }
    if (request.has("serial")) {
      return List.of(cards.card(request.text("serial")));
    }
    // An aid list identifies its recipients by id, or else by name.
    String recipient = request.text("recipient");
    return List.of(
        cards.current(AidCard.of(site.keys(), recipient, "").code().serial()),
        cards.current(AidCard.of(site.keys(), "", recipient).code().serial()));
  }

  ObjectNode address(SiteRequest request) throws SiteRefusal, LedgerException {
    return describe(cards.usable(request.text("serial")));
  }

  ObjectNode setPin(SiteRequest request) throws SiteRefusal, LedgerException {
    return describe(
        cards.setPin(request.key(), request.caller(), request.text("serial"), request.text("pin")));
  }

  ObjectNode setBlocked(SiteRequest request, boolean blocked) throws SiteRefusal, LedgerException {
    return describe(
        cards.setBlocked(request.key(), request.caller(), request.text("serial"), blocked));
  }

  /** The two cards are the idempotency key. Reading the new card moves the balance to it. */
  ObjectNode replace(SiteRequest request) throws SiteRefusal, LedgerException, IOException {
    CustodialCard blank = cards.scanned(request.text("newCard"));
    CustodialCard old = cards.card(request.text("serial"));
    try {
      cards.replace(
          request.caller(), old.serial(), request.text("newCard"), funds.classify(blank, old));
      CustodialCard issued = cards.card(blank.serial());
      return describe(issued, funds.read(issued));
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

  private ObjectNode describe(CustodialCard card, CardFunds.Reading reading) {
    return describe(card)
        .put("balanceUnits", Long.toString(reading.units()))
        .put("sequenceNumber", Long.toString(reading.nextSequenceNumber()));
  }

  private ObjectNode describe(CustodialCard card) {
    ObjectNode json =
        CardFunds.describe(card)
            .put("address", Address.format(cards.account(card.serial())))
            .put("token", site.token().symbol());
    return card.isReplaced() ? json.put("replacedBy", card.successor()) : json;
  }
}
