package io.meshpay.client.session;

import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.order.Order;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * What copies of a wallet have done with its account, as authorities show it, and what becomes of
 * that in this one. A wallet that was restored from a backup meets its own later payments so.
 */
final class OtherCopies {
  private final Wallet wallet;
  private final TimedCalls calls;
  private final Committee committee;
  private final String resumeCommand;
  private @Nullable String notice;

  OtherCopies(Wallet wallet, TimedCalls calls, String resumeCommand) {
    this.wallet = wallet;
    this.calls = calls;
    committee = calls.committee();
    this.resumeCommand = resumeCommand;
  }

  /** What the owner should be told of them; null if there is nothing. */
  @Nullable String notice() {
    return notice;
  }

  /**
   * Takes in what this account has sent and this wallet lacks, and notes that for the owner.
   *
   * @param first the lowest number that may be lacking
   * @param end the number behind the last
   * @param executedBelow a quorum has executed all with a number below
   * @return how many certificates weren't there
   */
  int takeIn(long first, long end, long executedBelow) throws IOException, WalletException {
    if (first >= end) {
      return 0;
    }
    NavigableMap<Long, Certificate> found =
        new OwnCertificates(calls, wallet.account()).fetch(first, end);
    return takeIn(found, executedBelow);
  }

  private int takeIn(NavigableMap<Long, Certificate> found, long executedBelow)
      throws IOException, WalletException {
    int taken = wallet.takeIn(committee, List.copyOf(found.values()), executedBelow);
    if (taken > 0) {
      notice =
          "took in "
              + (taken == 1 ? "a payment" : taken + " payments")
              + " of this account that the wallet didn't know of, up to number "
              + found.lastKey()
              + ": a copy of it has made them, or it was restored from a backup. Use one copy only";
    }
    return taken;
  }

  /**
   * An order of this account that authorities have voted for and that this wallet doesn't know.
   * Signing another with its number would be an equivocation, so it is to be finished first.
   */
  @Nullable Order unfinished(QueryOutcome.Answered account) {
    long known = Math.max(wallet.nextSequenceNumber(), account.nextSequenceNumber());
    return account.pendingOrders().stream()
        .filter(order -> order.sequenceNumber() >= known)
        .findFirst()
        .orElse(null);
  }

  /** The refusal of a payment whose account is frozen; null if it isn't. */
  PaymentResult.@Nullable Refused frozen(QueryOutcome.Answered account) {
    // Of a number that this wallet has finished with it holds a certificate, whatever else is said.
    boolean isFinished =
        wallet.pendingOrder() == null && account.nextSequenceNumber() < wallet.nextSequenceNumber();
    return account.isFrozen() && !isFinished
        ? new PaymentResult.Refused("ACCOUNT_FROZEN", Wording.frozen(committee, account))
        : null;
  }

  /**
   * The number of the pending order is spent. If a quorum confirms that, nothing can come of the
   * order any more, unless it was this order that was executed: then the payment is made, and
   * authorities have its certificate.
   */
  PaymentResult onSpent(Order order) throws IOException, WalletException {
    return switch (calls.query(wallet.account())) {
      case QueryOutcome.NoQuorum none ->
          new PaymentResult.NoQuorum(
              none.answeredPower(), none.quorum(), none.answers(), staysPending());
      case QueryOutcome.Answered account ->
          account.nextSequenceNumber() > order.sequenceNumber()
              ? spent(order, account.nextSequenceNumber())
              : outcomeUnknown(order);
    };
  }

  private PaymentResult spent(Order order, long next) throws IOException, WalletException {
    NavigableMap<Long, Certificate> found =
        new OwnCertificates(calls, wallet.account()).fetch(order.sequenceNumber(), next);
    Certificate spent = found.remove(order.sequenceNumber());
    if (spent != null && spent.order().equals(order)) {
      wallet.certified(spent);
      wallet.finish(true);
      takeIn(found, next);
      return new PaymentResult.Confirmed(spent, true);
    }
    if (spent != null) {
      wallet.supersede(spent, true);
      takeIn(found, next);
      return numberSpent(order, spent.order());
    }
    wallet.supersede();
    takeIn(found, next);
    return outcomeUnknown(order);
  }

  private PaymentResult numberSpent(Order order, Order by) {
    return new PaymentResult.Refused(
        "NUMBER_SPENT",
        "number "
            + order.sequenceNumber()
            + " of this account was spent by another payment, of "
            + Wording.payment(committee, by)
            + ", which a copy of this wallet began and which is in its history now; "
            + Wording.payment(committee, order)
            + " was not paid: pay again if it shall be");
  }

  private PaymentResult outcomeUnknown(Order order) {
    return new PaymentResult.Refused(
        "OUTCOME_UNKNOWN",
        "number "
            + order.sequenceNumber()
            + " of this account is spent, by this payment or by one of a copy of this wallet; ask"
            + " the payee whether it has "
            + Wording.payment(committee, order)
            + " before you pay again");
  }

  /**
   * So many authorities have voted for another order with the number of the pending one that this
   * gets no quorum; or they haven't yet, and will vote for that one alone.
   *
   * @param rival the other order, as one of them has it
   */
  PaymentResult onConflict(Order order, @Nullable Order rival) throws IOException, WalletException {
    PaymentResult result = giveWay(order);
    if (result != null) {
      return result;
    }
    return rival != null
        ? finish(rival, order)
        : new PaymentResult.Refused(
            "CONFLICTING_ORDER",
            "authorities have voted for another payment of this account with the same number, which"
                + " a copy of this wallet began; "
                + staysPending());
  }

  /**
   * Looks whether authorities have voted for another order with the number of the pending one. That
   * is as much this account's own: if it is nearer to a quorum it is finished instead, as each vote
   * for this one could be the one that freezes the account.
   *
   * @return what came of it; null if votes for the pending order are to be asked for
   */
  @Nullable PaymentResult giveWay(Order order) throws IOException, WalletException {
    switch (calls.query(wallet.account())) {
      case QueryOutcome.NoQuorum none -> {
        return new PaymentResult.NoQuorum(
            none.answeredPower(), none.quorum(), none.answers(), staysPending());
      }
      case QueryOutcome.Answered account -> {
        PaymentResult frozen = frozen(account);
        if (frozen != null) {
          return frozen;
        }
        if (account.nextSequenceNumber() > order.sequenceNumber()) {
          return spent(order, account.nextSequenceNumber());
        }
        Order first =
            account.pendingOrders().stream()
                .filter(each -> each.sequenceNumber() == order.sequenceNumber())
                .findFirst()
                .orElse(order);
        return first.equals(order) ? null : finish(first, order);
      }
    }
  }

  private PaymentResult finish(Order other, Order instead) throws IOException {
    return switch (calls.pay(other, wallet.evidence(), new Successor(wallet))) {
      case PaymentOutcome.Confirmed _, PaymentOutcome.Certified _ -> numberSpent(instead, other);
      case PaymentOutcome.NoQuorum none ->
          new PaymentResult.NoQuorum(
              none.votedPower(), none.quorum(), none.answers(), staysPending());
      case PaymentOutcome.Refused refused ->
          new PaymentResult.Refused(
              refused.code().name(),
              "the payment of "
                  + Wording.payment(committee, other)
                  + ", which a copy of this wallet began and which is to be finished first, is"
                  + " refused: "
                  + refused.code().advice()
                  + ". "
                  + staysPending());
    };
  }

  private String staysPending() {
    return "the payment stays pending; finish it with: " + resumeCommand;
  }

  /** Keeps the certificate of an order that takes the place of the pending one. */
  private record Successor(Wallet wallet) implements TimedCalls.Keeper {
    @Override
    public void certified(Certificate certificate) throws IOException {
      wallet.supersede(certificate, false);
    }

    @Override
    public void ended(PaymentOutcome outcome) throws IOException {
      if (outcome instanceof PaymentOutcome.Confirmed) {
        wallet.confirmAll();
      }
    }
  }
}
