package io.meshpay.state.rules;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.store.AccountCursor;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.Int128;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Decides whether a thaw gets this authority's vote, and what its execution pays. The rules only
 * read accounts; {@link LedgerThaws} applies the changes.
 *
 * <p>A thaw has number n+1 and lists transfers of number n. An authority votes for it only if it
 * lists the order that this authority has helped to certify, and afterwards votes only for listed
 * orders. Any two quorums share an honest authority, so a certified thaw lists every order that has
 * or will get a certificate under n.
 *
 * <p>Each {@code allows} method refuses in the verdict when it returns false.
 */
final class ThawRules {
  private final AccountStore store;
  private final PaymentRules rules;

  ThawRules(PaymentRules rules) {
    this.store = rules.store();
    this.rules = rules;
  }

  /** Runs the checks that do not depend on the payer's account. */
  boolean allowsOrders(ThawOrder thaw, LedgerVerdict verdict) {
    if (rules.shards().refusesPayer(key(thaw.payer()), 0, verdict)) {
      return false;
    }
    if (!rules.fingerprints().isEnabled()) {
      verdict.refuse(ErrorCode.UNSUPPORTED, 0);
      return false;
    }
    // The number after the thaw's must exist.
    if (thaw.sequenceNumber() == Long.MAX_VALUE) {
      verdict.refuse(ErrorCode.SEQUENCE_TOO_HIGH, 0);
      return false;
    }
    return thaw.orders().stream()
        .allMatch(order -> rules.isPayable(order.token(), order.amount(), verdict));
  }

  /**
   * Decides on a vote by the rules that also hold in a replay. The limits on keys, supply and
   * capacity are separate.
   */
  void decideVote(ThawOrder thaw, AccountCursor payer, LedgerVerdict verdict) {
    AccountRecord head = payer.head();
    // A thaw applies while the next sequence number is its own or that of its transfers.
    long due =
        Math.clamp(head.nextSequenceNumber(), thaw.thawedSequenceNumber(), thaw.sequenceNumber());
    if (!PaymentRules.isNext(payer, due, verdict)) {
      return;
    }
    ThawOrder voted = ThawVoteStorage.load(store, key(thaw.payer()), 0, head);
    if (thaw.equals(voted)) {
      verdict.accept(false);
    } else if (voted != null) {
      verdict.refuse(ErrorCode.THAW_PENDING, 0);
    } else if (!rules.refusesRetired(key(thaw.payer()), 0, verdict)
        && allowsOwnNumber(thaw, head, verdict)
        && allowsList(thaw, head, verdict)
        && allowsFunds(thaw, head, verdict)) {
      verdict.accept(true);
    }
  }

  /**
   * A thaw uses the only vote for its sequence number, so no other order may be pending or carried
   * under it.
   */
  private boolean allowsOwnNumber(ThawOrder thaw, AccountRecord head, LedgerVerdict verdict) {
    if (!isPartlyPaid(thaw, head)) {
      return true;
    }
    if (head.hasPending()) {
      verdict.refuseInFavourOfPending(store, key(thaw.payer()), head);
    } else if (head.carriesOrders()) {
      verdict.refuse(ErrorCode.SEVERAL_CARRIED, 0);
    }
    return !head.hasPending() && !head.carriesOrders();
  }

  private boolean allowsList(ThawOrder thaw, AccountRecord head, LedgerVerdict verdict) {
    boolean isComplete =
        isPartlyPaid(thaw, head)
            ? listsExecuted(thaw, head)
            : listsPending(thaw, head) && listsCarried(thaw, head);
    if (!isComplete) {
      verdict.refuse(ErrorCode.THAW_INCOMPLETE, 0);
    }
    return isComplete;
  }

  /** Returns whether an order has been executed under the thawed number. */
  static boolean isPartlyPaid(ThawOrder thaw, AccountRecord head) {
    return head.nextSequenceNumber() == thaw.sequenceNumber();
  }

  /** False also if the executed order is unknown: a withdrawal, or from an earlier epoch. */
  boolean listsExecuted(ThawOrder thaw, AccountRecord head) {
    return thaw.orders().stream().anyMatch(order -> isExecuted(order, head));
  }

  private boolean listsPending(ThawOrder thaw, AccountRecord head) {
    return !head.hasPending()
        || thaw.lists(PendingOrderStorage.read(store, key(thaw.payer()), head));
  }

  private boolean listsCarried(ThawOrder thaw, AccountRecord head) {
    return rules.carried().of(key(thaw.payer()), 0, head).stream()
        .allMatch(order -> thaw.lists(order) || isCancellable(order));
  }

  /**
   * A thaw cancels a carried withdrawal that has no vote in this epoch. It is not executed in the
   * opening, so no quorum has acknowledged a receipt for it, and no gateway has paid it out. Its
   * old certificate needs new votes, which the voters of the thaw refuse.
   */
  private boolean isCancellable(Order carried) {
    return carried instanceof WithdrawalOrder;
  }

  private boolean isExecuted(TransferOrder order, AccountRecord head) {
    return order.sequenceNumber() + 1 == head.nextSequenceNumber()
        && rules.fingerprints().of(new UnsafeBuffer(order.toBytes()), 0) == head.fingerprint();
  }

  /** Returns the listed orders that have not moved money yet. */
  List<TransferOrder> unpaid(ThawOrder thaw, AccountRecord head) {
    return thaw.orders().stream().filter(order -> !isExecuted(order, head)).toList();
  }

  /** Returns the payments that remain, each reduced by what an executed duplicate has paid. */
  List<TransferOrder> due(ThawOrder thaw, AccountRecord head) {
    List<TransferOrder> executed = new ArrayList<>(thaw.orders());
    executed.removeAll(unpaid(thaw, head));
    List<TransferOrder> due = new ArrayList<>();
    for (TransferOrder payment : thaw.payments()) {
      long rest = payment.amount();
      for (TransferOrder order : executed) {
        rest -= thaw.paymentFor(order).equals(payment) ? order.amount() : 0;
      }
      if (rest > 0) {
        due.add(
            new TransferOrder(
                payment.orderId(),
                payment.sender(),
                payment.recipient(),
                payment.token(),
                rest,
                payment.sequenceNumber(),
                payment.timestampMicros(),
                payment.signature()));
      }
    }
    return due;
  }

  /**
   * The balances must cover all payments to other accounts together. Issuers have the supply limit
   * instead.
   */
  private boolean allowsFunds(ThawOrder thaw, AccountRecord head, LedgerVerdict verdict) {
    if (rules.issuers().has(key(thaw.payer()), 0)) {
      return true;
    }
    List<TransferOrder> due = due(thaw, head);
    List<TransferOrder> outgoing = toOthers(due);
    for (TransferOrder order : due) {
      Int128 balance = balance(thaw.payer(), order.token());
      if (balance.compareTo(order.amount()) < 0
          || balance.compareTo(total(outgoing, order.token())) < 0) {
        verdict.refuse(ErrorCode.INSUFFICIENT_BALANCE, balance.clampToLong());
        return false;
      }
    }
    return true;
  }

  private static List<TransferOrder> toOthers(List<TransferOrder> orders) {
    return orders.stream().filter(order -> !order.recipient().equals(order.sender())).toList();
  }

  /** Whatever an issuer pays beyond its balance must stay within the supply limit. */
  boolean allowsSupply(
      ThawOrder thaw, AccountRecord head, SupplyLimit supply, LedgerVerdict verdict) {
    List<TransferOrder> due = toOthers(due(thaw, head));
    for (TransferOrder order : due) {
      Int128 balance = balance(thaw.payer(), order.token());
      Int128 total = total(due, order.token());
      if (balance.compareTo(total) < 0
          && !supply.allows(key(thaw.payer()), 0, order.token(), total)) {
        verdict.refuse(ErrorCode.INSUFFICIENT_BALANCE, balance.clampToLong());
        return false;
      }
    }
    return true;
  }

  /** New recipients must have valid keys. */
  boolean allowsRecipients(ThawOrder thaw, LedgerVerdict verdict) {
    for (TransferOrder order : thaw.orders()) {
      if (!load(order.recipient(), order.token()).isKnown()
          && !rules.keys().isAcceptable(key(order.recipient()), 0)) {
        verdict.refuse(ErrorCode.INVALID_ACCOUNT_KEY, 0);
        return false;
      }
    }
    return true;
  }

  /** Returns how many entries the execution may create for recipients in this shard. */
  int reservations(ThawOrder thaw) {
    return (int)
        thaw.orders().stream()
            .filter(order -> rules.shards().isLocal(key(order.recipient()), 0))
            .filter(order -> !load(order.recipient(), order.token()).hasPair())
            .count();
  }

  /** Returns the sum of the orders' amounts in one token. */
  static Int128 total(List<? extends Order> orders, int token) {
    Int128 total = new Int128();
    for (Order order : orders) {
      total.add(order.token() == token ? order.amount() : 0);
    }
    return total;
  }

  private Int128 balance(PublicKey account, int token) {
    Int128 balance = new Int128();
    load(account, token).balance().readBalance(balance);
    return balance;
  }

  AccountCursor load(PublicKey account, int token) {
    AccountCursor cursor = new AccountCursor();
    cursor.load(store, key(account), 0, token);
    return cursor;
  }

  static DirectBuffer key(PublicKey account) {
    return new UnsafeBuffer(account.toBytes());
  }
}
