package io.meshpay.site.accounts.card;

import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.access.CardRegistry.Candidate;
import io.meshpay.site.accounts.action.CustodialCard;
import io.meshpay.site.accounts.custody.CustodialAccount;
import io.meshpay.site.accounts.custody.CustodialAccounts;
import io.meshpay.site.accounts.custody.Custody;
import java.io.IOException;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads a card's money, and collects what has reached the cards that it replaced. */
record CardFunds(Custody site) {
  private static final Logger LOG = LoggerFactory.getLogger(CardFunds.class);
  private static final String FORWARD = "forward:";

  /**
   * A card's account as a quorum reports it.
   *
   * @param units including what could not be collected yet
   */
  record Reading(long units, long nextSequenceNumber) {
    boolean isUnused() {
      return units == 0 && nextSequenceNumber == 0;
    }
  }

  /** Does not open the card's wallet, so reading delays no payment. */
  Reading read(CustodialCard card) throws LedgerException, IOException {
    long uncollected = collect(card);
    Reading own = query(card.serial());
    return new Reading(own.units() + uncollected, own.nextSequenceNumber());
  }

  Reading query(String serial) throws IOException {
    QueryOutcome.Answered state = site.accounts().query(site.cards().account(serial));
    return new Reading(
        state.balance(site.token().id()).longValueExact(), state.nextSequenceNumber());
  }

  /** Collects a card's money, and then runs the work with its account. */
  <T> T withCard(String serial, CustodialAccounts.Work<T> work)
      throws SiteRefusal, LedgerException, IOException {
    var _ = collect(site.cards().card(serial));
    return site.accounts().withCard(serial, work);
  }

  /**
   * Moves the balances of a card's predecessors to it. Doing this at each use completes an
   * interrupted replacement, and forwards later refunds and aid, without watching any account.
   *
   * @return what could not be moved now
   */
  private long collect(CustodialCard card) throws LedgerException, IOException {
    if (card.isReplaced()) {
      return 0;
    }
    long uncollected = 0;
    for (CustodialCard old : site.cards().predecessors(card)) {
      long units = query(old.serial()).units();
      try {
        if (units > 0) {
          var _ = site.accounts().withCard(old.serial(), account -> forward(account, card));
        }
      } catch (SiteRefusal | IOException e) {
        // The new card must work even if the old one's account does not.
        LOG.warn("cannot empty card {} yet: {}", old.serial(), FailureText.describe(e));
        uncollected += query(old.serial()).units();
      }
    }
    return uncollected;
  }

  private long forward(CustodialAccount old, CustodialCard successor)
      throws SiteRefusal, LedgerException, IOException {
    long units = old.balanceUnits();
    if (units > 0) {
      PublicKey recipient = site.cards().account(successor.serial());
      var _ = old.transfer(FORWARD + old.nextSequenceNumber(), recipient, units);
    }
    return units;
  }

  /** Finds out whether a card can replace another. */
  Candidate classify(CustodialCard card, CustodialCard old)
      throws SiteRefusal, LedgerException, IOException {
    if (query(card.serial()).isUnused()) {
      return Candidate.UNUSED;
    }
    PublicKey account = site.cards().account(card.serial());
    return forwardedTo(old.serial()).contains(account)
        ? Candidate.FORMER_SUCCESSOR
        : Candidate.IN_USE;
  }

  /** Returns the accounts that have got a card's balance in a replacement, even in a lost one. */
  Set<PublicKey> forwardedTo(String serial) throws SiteRefusal, LedgerException, IOException {
    return site.accounts().withCard(serial, CardFunds::successors);
  }

  private static Set<PublicKey> successors(CustodialAccount old) throws LedgerException {
    return old.sent().stream()
        .filter(each -> each.orderId().equals(old.orderId(FORWARD + each.sequenceNumber())))
        .filter(TransferOrder.class::isInstance)
        .map(each -> ((TransferOrder) each).recipient())
        .collect(Collectors.toSet());
  }

  void requireBalance(CustodialAccount account, long units) throws SiteRefusal {
    if (units > account.balanceUnits()) {
      throw new SiteRefusal(
          "INSUFFICIENT_BALANCE", "the card has only " + amount(account.balanceUnits()));
    }
  }

  static SiteRefusal notSigned(IOException cause) {
    return new SiteRefusal("NOT_SIGNED", "the card is unchanged: " + FailureText.describe(cause));
  }

  String amount(long units) {
    return site.token().format(units) + " " + site.token().symbol();
  }
}
