package io.meshpay.state.rules;

import static io.meshpay.state.rules.ThawRules.key;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.store.AccountCursor;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.EntryReservations;
import java.util.List;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The thaw state machine of a {@link Ledger}. A thaw unfreezes an account whose payer has signed
 * conflicting transfers: it pays all of them, because any of them may have a certificate that no
 * authority has seen. {@link ThawRules} explains the votes.
 *
 * <p>Once a thaw is final, each transfer that it paid can get an ordinary certificate as a receipt
 * for its payee. That certificate is journaled once and moves no money. A lagging authority may
 * execute one such certificate before the thaw, which then skips that transfer.
 *
 * <p>Thaws are rare, so this class allocates. Use only on the ledger's thread. Callers verify the
 * signatures of a thaw and of its transfers first.
 */
public final class LedgerThaws {
  private final AccountStore store;
  private final PaymentRules paymentRules;
  private final ThawRules rules;
  private final StateDigest digest;
  private final EntryReservations reservations;
  private final SupplyLimit supply;
  private final ShardPort shards;
  private final LedgerChangeTracker changes;

  LedgerThaws(
      PaymentRules paymentRules,
      StateDigest digest,
      EntryReservations reservations,
      SupplyLimit supply,
      LedgerChangeTracker changes) {
    this.store = paymentRules.store();
    this.paymentRules = paymentRules;
    this.rules = new ThawRules(paymentRules);
    this.digest = digest;
    this.reservations = reservations;
    this.supply = supply;
    this.shards = paymentRules.shards();
    this.changes = changes;
  }

  /**
   * Decides on a vote, like {@link Ledger#vote}. Refusals, in the order checked: UNSUPPORTED (the
   * committee allows no thaws), UNKNOWN_TOKEN, INVALID_AMOUNT, UNKNOWN_ACCOUNT,
   * SEQUENCE_ALREADY_USED, SEQUENCE_TOO_HIGH, THAW_PENDING, UNKNOWN_GATEWAY, CONFLICTING_ORDER or
   * SEVERAL_CARRIED (under the thaw's own number), THAW_INCOMPLETE, INSUFFICIENT_BALANCE,
   * INVALID_ACCOUNT_KEY, ACCOUNTS_FULL, OVERLOADED.
   */
  public void vote(ThawOrder thaw, LedgerVerdict verdict) {
    changes.requireIntact();
    if (!rules.allowsOrders(thaw, verdict)) {
      return;
    }
    AccountCursor payer = payerOf(thaw);
    rules.decideVote(thaw, payer, verdict);
    if (verdict.hasChanged()
        && rules.allowsSupply(thaw, payer.head(), supply, verdict)
        && rules.allowsRecipients(thaw, verdict)
        && allowsCapacity(thaw, verdict)
        && !shards.refusesRecipients(thaw, payer, verdict)
        && !paymentRules
            .limiter()
            .refusesSpending(key(thaw.payer()), 0, payer.balance(), quotaNeeded(thaw), verdict)) {
      applyVote(thaw, payer, changes.countVote());
    }
  }

  /** Counts the entries for the thaw's vote, and the payees that may be new in any shard. */
  private int quotaNeeded(ThawOrder thaw) {
    return ThawVoteStorage.newEntries(store, thaw)
        + (shards.hasOtherShards() ? thaw.orders().size() : rules.reservations(thaw));
  }

  private boolean allowsCapacity(ThawOrder thaw, LedgerVerdict verdict) {
    DirectBuffer payer = key(thaw.payer());
    int entries =
        ThawVoteStorage.newEntries(store, thaw)
            + (new ExecutedThawEntry(store, payer, 0).exists() ? 0 : 1)
            + rules.reservations(thaw);
    boolean hasRoom = reservations.hasRoomFor(entries, paymentRules.issuers().has(payer, 0));
    return entries == 0 || !shards.refusesEntries(hasRoom, verdict);
  }

  private void applyVote(ThawOrder thaw, AccountCursor payer, long journalPosition) {
    DirectBuffer account = key(thaw.payer());
    int reserved = rules.reservations(thaw);
    changes.begin();
    EntryQuota.spend(payer.balance(), quotaNeeded(thaw));
    reservations.reserve(reserved);
    shards.startThawVote(thaw);
    ThawVoteStorage.store(store, thaw, journalPosition);
    new ExecutedThawEntry(store, account, 0).store(store, account, 0, journalPosition);
    payer.head().markThawVote(thaw.sequenceNumber(), reserved);
    payer.storeExisting(store, account, 0, journalPosition);
    changes.end();
  }

  /**
   * Executes a certified thaw, like {@link Ledger#execute}: pays the listed transfers that are
   * unpaid, and spends both numbers.
   *
   * <p>Refuses with THAW_INCOMPLETE if this authority has executed an order that the thaw does not
   * list. That takes more Byzantine authorities than the committee tolerates.
   */
  public void execute(ThawOrder thaw, LedgerVerdict verdict) {
    changes.requireIntact();
    AccountCursor payer = decideExecution(thaw, verdict);
    if (verdict.hasChanged()) {
      applyExecution(thaw, payer, changes.countExecution());
    }
  }

  private AccountCursor decideExecution(ThawOrder thaw, LedgerVerdict verdict) {
    AccountCursor payer = payerOf(thaw);
    if (!rules.allowsOrders(thaw, verdict)) {
      return payer;
    }
    AccountRecord head = payer.head();
    long next = head.nextSequenceNumber();
    if (next < thaw.thawedSequenceNumber()) {
      verdict.refuse(ErrorCode.MISSING_PREDECESSOR, next);
    } else if (ThawRules.isPartlyPaid(thaw, head) && !rules.listsExecuted(thaw, head)) {
      verdict.refuse(ErrorCode.THAW_INCOMPLETE, 0);
    } else {
      verdict.accept(next <= thaw.sequenceNumber());
    }
    return payer;
  }

  private void applyExecution(ThawOrder thaw, AccountCursor payer, long journalPosition) {
    DirectBuffer account = key(thaw.payer());
    AccountRecord head = payer.head();
    List<TransferOrder> unpaid = rules.unpaid(thaw, head);
    List<TransferOrder> due = rules.due(thaw, head);
    changes.begin();
    changes.addAccounts(payer.isKnown() ? 0 : 1);
    while (head.nextSequenceNumber() <= thaw.sequenceNumber()) {
      reservations.release(head.reservationsOfNextNumber());
      shards.endVotes(account, 0, head);
      PaymentChange.advanceSequence(account, 0, head, OrderFingerprint.UNKNOWN, digest);
    }
    head.awaitsCertificates(!unpaid.isEmpty());
    payer.storeHead(store, account, 0, journalPosition);
    ExecutedThawEntry executed = new ExecutedThawEntry(store, account, 0);
    executed.set(thaw.sequenceNumber(), unpaid);
    executed.store(store, account, 0, journalPosition);
    for (TransferOrder order : due) {
      shards.pay(account, 0, order.token(), -order.amount(), journalPosition);
      shards.pay(key(order.recipient()), 0, order.token(), order.amount(), journalPosition);
    }
    changes.end();
  }

  /**
   * Decides on an ordinary vote for any transfer that a final thaw lists. Changes nothing. Refuses
   * with MISSING_PREDECESSOR until this authority has executed the thaw, and with
   * SEQUENCE_ALREADY_USED for a {@linkplain ThawOrder#isMerged merged} transfer.
   *
   * @param thaw acknowledged by a quorum of this epoch, so that no committee change can drop it
   */
  public void voteForReceipt(ThawOrder thaw, Digest listed, LedgerVerdict verdict) {
    changes.requireIntact();
    if (!rules.allowsOrders(thaw, verdict)) {
      return;
    }
    long next = payerOf(thaw).head().nextSequenceNumber();
    if (thaw.orders().stream()
        .anyMatch(each -> each.digest().equals(listed) && thaw.isMerged(each))) {
      verdict.refuse(ErrorCode.SEQUENCE_ALREADY_USED, next);
    } else if (next > thaw.sequenceNumber()) {
      verdict.accept(false);
    } else {
      verdict.refuse(ErrorCode.MISSING_PREDECESSOR, next);
    }
  }

  /**
   * Handles the certificate of a transfer whose number is spent, which the verdict has accepted as
   * a duplicate.
   *
   * @param head the sender's head record
   * @return whether the certificate takes the next journal position; call {@link #recordReceipt}
   */
  boolean decideSpentCertificate(
      TransferOrderDecoder order, AccountRecord head, LedgerVerdict verdict) {
    if (lacksThawFor(order, head)) {
      verdict.refuse(ErrorCode.MISSING_PREDECESSOR, head.nextSequenceNumber());
    } else if (head.awaitsCertificates()) {
      verdict.accept(executedThawOf(order).remove(digestOf(order)));
    }
    return verdict.hasChanged();
  }

  /**
   * Returns whether another transfer was executed under this number. A thaw then pays this one, and
   * an acknowledgement before that thaw would claim a payment that this authority has not made.
   */
  private boolean lacksThawFor(TransferOrderDecoder order, AccountRecord head) {
    return head.fingerprint() != OrderFingerprint.UNKNOWN
        && order.sequenceNumber() == head.nextSequenceNumber() - 1
        && head.fingerprint() != paymentRules.fingerprints().of(order.buffer(), order.offset());
  }

  /** Records that the certificate of a transfer that a thaw paid is journaled. Moves no money. */
  void recordReceipt(TransferOrderDecoder order, AccountCursor sender, long journalPosition) {
    int offset = PaymentChange.senderOffset(order);
    ExecutedThawEntry executed = executedThawOf(order);
    changes.begin();
    var _ = executed.remove(digestOf(order));
    executed.store(store, order.buffer(), offset, journalPosition);
    sender.head().awaitsCertificates(executed.awaitsCertificates());
    sender.storeHead(store, order.buffer(), offset, journalPosition);
    // A payee in another shard gets the certificate for their history.
    shards.pay(
        order.buffer(),
        PaymentChange.recipientOffset(order),
        (int) order.token(),
        0,
        journalPosition);
    changes.end();
  }

  private ExecutedThawEntry executedThawOf(TransferOrderDecoder order) {
    return new ExecutedThawEntry(store, order.buffer(), PaymentChange.senderOffset(order));
  }

  private static Digest digestOf(TransferOrderDecoder order) {
    return TransferOrder.read(order.buffer(), order.offset()).digest();
  }

  /**
   * Returns the account's thaw for which this authority has voted, or null. It is kept until its
   * number is spent.
   */
  public @Nullable ThawOrder voted(PublicKey account) {
    changes.requireIntact();
    AccountRecord head = new AccountRecord();
    return store.load(key(account), 0, AccountStore.HEAD_SLOT, head)
        ? ThawVoteStorage.load(store, key(account), 0, head)
        : null;
  }

  /** Returns whether the account's last executed thaw has spent this sequence number. */
  public boolean isThawed(PublicKey account, long sequenceNumber) {
    changes.requireIntact();
    return new ExecutedThawEntry(store, key(account), 0).covers(sequenceNumber);
  }

  /**
   * Replays the vote at the next journal position.
   *
   * @throws IllegalStateException as {@link Ledger#restoreVote}
   */
  public void restoreVote(ThawOrder thaw) {
    changes.requireIntact();
    LedgerVerdict verdict = new LedgerVerdict();
    AccountCursor payer = payerOf(thaw);
    if (rules.allowsOrders(thaw, verdict)) {
      rules.decideVote(thaw, payer, verdict);
    }
    requireChange(verdict, "vote for a thaw");
    applyVote(thaw, payer, changes.next());
  }

  /**
   * Replays the execution at the next journal position.
   *
   * @throws IllegalStateException as {@link Ledger#restoreVote}
   */
  public void restoreExecution(ThawOrder thaw) {
    changes.requireIntact();
    LedgerVerdict verdict = new LedgerVerdict();
    AccountCursor payer = decideExecution(thaw, verdict);
    requireChange(verdict, "thaw");
    applyExecution(thaw, payer, changes.next());
  }

  private void requireChange(LedgerVerdict verdict, String what) {
    if (!verdict.hasChanged()) {
      throw new IllegalStateException(
          "no %s is possible at position %d".formatted(what, changes.position() + 1));
    }
  }

  /** Loads the payer. An unknown payer's head record gets a token that the thaw debits. */
  private AccountCursor payerOf(ThawOrder thaw) {
    int token = thaw.orders().getFirst().token();
    // An unknown token could be the number of a special slot; such a thaw is refused anyway.
    TokenSet tokens = paymentRules.tokens();
    return rules.load(thaw.payer(), tokens.contains(token) ? token : tokens.id(0));
  }
}
