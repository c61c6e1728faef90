package io.meshpay.state.rules;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.OrderRules;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.state.store.AccountCursor;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an order gets this authority's vote and whether a certificate is executed.
 * Implements FastPay (Baudet, Danezis, Sonnino 2020, sections 4.2 and 4.3) with balances in
 * multiple tokens.
 *
 * <p>The rules only read accounts; the {@link Ledger} applies the changes. Callers verify
 * signatures, epochs and certificates first.
 *
 * <p>No rule depends on a clock. An order's timestamp is only the payer's claim, and an offline
 * site has no synchronised time. A computer without a battery-backed clock may boot with its clock
 * days behind. If the rules checked the time, two such authorities out of four would block every
 * payment.
 *
 * @param store the ledger's accounts
 * @param tokens the committee's tokens
 * @param issuers the accounts that may have a negative balance
 * @param keys validates the key of each new account
 * @param preferredOrders the order to vote for when an account has signed conflicting orders
 * @param carried the orders that the epoch's opening carries
 * @param fingerprints identifies executed transfers, if the committee allows thaws
 * @param limiter rate-limits votes
 * @param shards all that the rules know about shards
 */
record PaymentRules(
    AccountStore store,
    TokenSet tokens,
    Issuers issuers,
    AccountKeyCheck keys,
    PreferredOrders preferredOrders,
    CarriedOrders carried,
    OrderFingerprint fingerprints,
    VoteLimiter limiter,
    ShardPort shards) {

  /**
   * The paper's checks of a transfer order: the amount is positive, the sequence number is the
   * next, no other order is pending, and the balance is sufficient. Thaws and carried orders are
   * MeshPay's additions. {@link Ledger#vote} lists the refusals, and the ledger itself checks the
   * limits.
   *
   * @param hasCertificate whether the order came with a valid certificate of an earlier epoch
   */
  void decideVote(TransferOrderDecoder order, boolean hasCertificate, LedgerVerdict verdict) {
    DirectBuffer buffer = order.buffer();
    int payer = PaymentChange.senderOffset(order);
    if (shards.refusesPayer(buffer, payer, verdict)
        || !isPayable(order.token(), order.amount(), verdict)) {
      return;
    }
    PaymentChange change = verdict.change();
    change.loadSender(store, order);
    AccountRecord head = change.sender().head();
    if (!isNext(change.sender(), order.sequenceNumber(), verdict)) {
      return;
    }
    if (head.hasPending()) {
      decideWithPendingOrder(OrderKind.TRANSFER, buffer, order.offset(), head, verdict);
      return;
    }
    if (head.hasThawVote() && !allowsBesideThaw(order, head, verdict)) {
      return;
    }
    if (head.carriesOrders()) {
      if (!allowsCarried(OrderKind.TRANSFER, buffer, order.offset(), hasCertificate, verdict)) {
        return;
      }
      shards.loadRecipient(order, change);
    } else if (refusesRetired(buffer, payer, verdict)
        || refusesInFavourOf(preferredOrders.otherThan(order), verdict)
        || !allowsFunds(order, verdict)
        || !allowsRecipient(order, verdict)) {
      return;
    }
    change.prepareVote();
    verdict.accept(true);
  }

  private boolean allowsFunds(TransferOrderDecoder order, LedgerVerdict verdict) {
    boolean isCovered = isCovered(order, verdict.change());
    if (!isCovered) {
      verdict.refuse(ErrorCode.INSUFFICIENT_BALANCE, verdict.change().available().clampToLong());
    }
    return isCovered;
  }

  /** Loads the recipient. A new account must have a valid key. */
  private boolean allowsRecipient(TransferOrderDecoder order, LedgerVerdict verdict) {
    shards.loadRecipient(order, verdict.change());
    boolean isValid =
        shards.knowsRecipient(order, verdict.change())
            || keys.isAcceptable(order.buffer(), PaymentChange.recipientOffset(order));
    if (!isValid) {
      verdict.refuse(ErrorCode.INVALID_ACCOUNT_KEY, 0);
    }
    return isValid;
  }

  /** Returns whether the account exists and this is its next sequence number; otherwise refuses. */
  static boolean isNext(AccountCursor sender, long sequenceNumber, LedgerVerdict verdict) {
    if (!sender.isKnown()) {
      verdict.refuse(ErrorCode.UNKNOWN_ACCOUNT, 0);
      return false;
    }
    long next = sender.head().nextSequenceNumber();
    if (sequenceNumber != next) {
      boolean isUsed = sequenceNumber < next;
      verdict.refuse(isUsed ? ErrorCode.SEQUENCE_ALREADY_USED : ErrorCode.SEQUENCE_TOO_HIGH, next);
      return false;
    }
    return true;
  }

  /** After its vote for a thaw, an authority votes only for the transfers that the thaw lists. */
  private boolean allowsBesideThaw(
      TransferOrderDecoder order, AccountRecord head, LedgerVerdict verdict) {
    ThawOrder thaw =
        ThawVoteStorage.load(store, order.buffer(), PaymentChange.senderOffset(order), head);
    boolean isListed =
        thaw != null && thaw.lists(TransferOrder.read(order.buffer(), order.offset()));
    if (!isListed) {
      verdict.refuse(ErrorCode.THAW_PENDING, 0);
    }
    return isListed;
  }

  /**
   * Decides on an order of an account with several carried orders. Any of them may have a hidden
   * certificate, so only the one whose certificate is shown gets the vote. No other check applies,
   * because that certificate is final.
   */
  boolean allowsCarried(
      OrderKind kind,
      DirectBuffer order,
      int offset,
      boolean hasCertificate,
      LedgerVerdict verdict) {
    boolean isAllowed = hasCertificate && carried.contains(kind, order, offset);
    if (!isAllowed) {
      verdict.refuse(ErrorCode.SEVERAL_CARRIED, 0);
    }
    return isAllowed;
  }

  /** Refuses an order of a retired gateway; returns whether it did. */
  boolean refusesRetired(DirectBuffer payer, int offset, LedgerVerdict verdict) {
    int gateway = issuers.retiredIndex(payer, offset);
    if (gateway >= 0) {
      verdict.refuse(ErrorCode.UNKNOWN_GATEWAY, gateway);
    }
    return gateway >= 0;
  }

  private boolean isCovered(TransferOrderDecoder order, PaymentChange change) {
    return change.isCovered(order)
        || (change.isIssuable(order)
            && issuers.has(order.buffer(), PaymentChange.senderOffset(order)));
  }

  /** Refuses if the payer has a preferred order that could get a vote itself. */
  boolean refusesInFavourOf(@Nullable TransferOrderDecoder preferred, LedgerVerdict verdict) {
    if (preferred == null) {
      return false;
    }
    LedgerVerdict trial = new LedgerVerdict();
    decideVote(preferred, false, trial);
    if (trial.isAccepted()) {
      verdict.refuseInFavourOf(preferred);
    }
    return trial.isAccepted();
  }

  /**
   * Decides on an order whose sender already has a pending order.
   *
   * @param head the sender's head record
   */
  void decideWithPendingOrder(
      OrderKind kind, DirectBuffer order, int offset, AccountRecord head, LedgerVerdict verdict) {
    if (verdict.isOtherPending(store, kind, order, offset, head)) {
      verdict.refuseConflict(head.pendingKind());
    } else {
      verdict.accept(false);
    }
  }

  /**
   * Returns whether a journalled vote is possible in this state. Skips the key and capacity checks,
   * whose configuration may have changed since the vote.
   */
  boolean isReplayableVote(TransferOrderDecoder order, LedgerVerdict verdict) {
    PaymentChange change = verdict.change();
    change.loadSender(store, order);
    AccountCursor sender = change.sender();
    if (!isPayable(order.token(), order.amount(), verdict)
        || !sender.isKnown()
        || sender.head().hasPending()
        || sender.head().nextSequenceNumber() != order.sequenceNumber()
        || (sender.head().hasThawVote() && !allowsBesideThaw(order, sender.head(), verdict))
        || !(sender.head().carriesOrders()
            ? carried.contains(OrderKind.TRANSFER, order.buffer(), order.offset())
            : isCovered(order, change))) {
      return false;
    }
    shards.loadRecipient(order, change);
    change.prepareVote();
    return true;
  }

  /** See {@link Ledger#execute}. */
  void decideExecution(TransferOrderDecoder order, LedgerVerdict verdict) {
    if (shards.refusesPayer(order.buffer(), PaymentChange.senderOffset(order), verdict)
        || !isExecutable(order.token(), order.amount(), order.sequenceNumber(), verdict)) {
      return;
    }
    PaymentChange change = verdict.change();
    change.loadSender(store, order);
    AccountRecord head = change.sender().head();
    if (!isNextToExecute(head, order.sequenceNumber(), verdict)) {
      return;
    }
    shards.loadRecipient(order, change);
    change.prepareExecution(
        order,
        fingerprints.of(order.buffer(), order.offset()),
        issuers.has(order.buffer(), PaymentChange.senderOffset(order)));
    verdict.accept(true);
    if (head.hasPending()
        && verdict.isOtherPending(
            store, OrderKind.TRANSFER, order.buffer(), order.offset(), head)) {
      verdict.addEquivocation(head.pendingKind());
    } else if (head.hasPending()) {
      verdict.markWasPending();
    }
  }

  /** Returns whether a certificate with this sequence number is the account's next to execute. */
  static boolean isNextToExecute(AccountRecord head, long sequenceNumber, LedgerVerdict verdict) {
    long next = head.nextSequenceNumber();
    if (sequenceNumber > next) {
      verdict.refuse(ErrorCode.MISSING_PREDECESSOR, next);
    } else if (sequenceNumber < next) {
      verdict.accept(false);
    }
    return sequenceNumber == next;
  }

  boolean isPayable(long token, long amount, LedgerVerdict verdict) {
    return isValid(OrderRules.refusalOfVote(tokens.contains(token), amount), token, verdict);
  }

  boolean isExecutable(long token, long amount, long sequenceNumber, LedgerVerdict verdict) {
    return isValid(
        OrderRules.refusalOfCertificate(tokens.contains(token), amount, sequenceNumber),
        token,
        verdict);
  }

  private static boolean isValid(@Nullable ErrorCode refusal, long token, LedgerVerdict verdict) {
    if (refusal != null) {
      verdict.refuse(refusal, refusal == ErrorCode.UNKNOWN_TOKEN ? token : 0);
    }
    return refusal == null;
  }
}
