package io.meshpay.state.rules;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.shard.ShardPostings;
import io.meshpay.state.store.AccountCursor;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.EntryReservations;
import io.meshpay.state.store.Int128;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Everything that the payment rules know about shards: whose account this is, whether another shard
 * has room for a payee, and how a payee is paid. On a single machine every account is local, the
 * only refusal is ACCOUNTS_FULL, and {@link #pay} adds to a balance.
 *
 * <p>A payment to another shard becomes a posting, which {@link CrossShardCredits} hands to the
 * relay. Use only on the ledger's thread.
 */
final class ShardPort {
  private final AccountStore store;
  private final Shard shard;
  private final Issuers issuers;
  private final VoteLimiter limiter;
  private final StateDigest digest;
  private final EntryReservations reservations;
  private final LedgerChangeTracker changes;
  private final ShardEntries entries;
  private final ForeignCapacity capacity;
  private final AccountCursor payee = new AccountCursor();
  private final Int128 balance = new Int128();
  private final ShardPostings outgoing = new ShardPostings();
  private long outgoingPosition;

  /** Those of the latest leadership, or null if this ledger has never led. */
  private volatile @Nullable PayeeReservations payeeReservations;

  /** The accounts with a thaw vote, collected while the store is scanned. */
  private final List<PublicKey> thawing = new ArrayList<>();

  ShardPort(
      AccountStore store,
      Shard shard,
      Issuers issuers,
      VoteLimiter limiter,
      StateDigest digest,
      EntryReservations reservations,
      LedgerChangeTracker changes) {
    this.store = store;
    this.shard = shard;
    this.issuers = issuers;
    this.limiter = limiter;
    this.digest = digest;
    this.reservations = reservations;
    this.changes = changes;
    entries = new ShardEntries(store, shard);
    capacity = new ForeignCapacity(shard, entries, reservations);
    if (!shard.isWhole()) {
      reservations.include(this::reservedPayees);
    }
  }

  private long reservedPayees() {
    PayeeReservations current = payeeReservations;
    return current == null ? 0 : current.count();
  }

  // Deciding a vote.

  /**
   * Refuses a request that was routed to the wrong shard; returns whether it did. The error is a
   * temporary one, because this shard knows nothing about the account.
   */
  boolean refusesPayer(DirectBuffer payer, int offset, LedgerVerdict verdict) {
    boolean isForeign = !shard.owns(payer, offset);
    if (isForeign) {
      verdict.refuse(ErrorCode.NOT_VOTING, 0);
    }
    return isForeign;
  }

  /** Returns whether the account belongs to this ledger. */
  boolean isLocal(DirectBuffer account, int offset) {
    return shard.owns(account, offset);
  }

  /** Returns whether some accounts belong to other ledgers. */
  boolean hasOtherShards() {
    return !shard.isWhole();
  }

  /** Loads the recipient into the change, or notes there that it belongs to another shard. */
  void loadRecipient(TransferOrderDecoder order, PaymentChange change) {
    int destination = shard.foreignShardOf(order.buffer(), PaymentChange.recipientOffset(order));
    if (destination == Shard.OWN) {
      change.loadRecipient(store, order);
    } else {
      change.sendTo(destination);
    }
  }

  /** Returns whether the loaded recipient is known to exist, in any shard. */
  boolean knowsRecipient(TransferOrderDecoder order, PaymentChange change) {
    return change.isToOtherShard() ? hasForeignEntry(order) : change.recipient().isKnown();
  }

  /** Returns whether executing a prepared vote's order may create an entry, in any shard. */
  boolean mayCreateEntry(TransferOrderDecoder order, PaymentChange change) {
    return change.isToOtherShard() ? !hasForeignEntry(order) : change.concernsReservation();
  }

  private boolean hasForeignEntry(TransferOrderDecoder order) {
    int recipient = PaymentChange.recipientOffset(order);
    return shard.payees().contains(order.buffer(), recipient, (int) order.token());
  }

  /**
   * Refuses a vote that needs entries in this shard, unless it has room; returns whether it did. A
   * replica that is elected again does not know its room until the next call of {@link #lead}.
   */
  boolean refusesEntries(boolean hasRoom, LedgerVerdict verdict) {
    PayeeReservations current = payeeReservations;
    boolean isStale = current != null && current.isStale();
    if (isStale || !hasRoom) {
      verdict.refuse(isStale ? ErrorCode.OVERLOADED : ErrorCode.ACCOUNTS_FULL, 0);
    }
    return isStale || !hasRoom;
  }

  /** Refuses a vote if its recipient's shard may have no room for it; returns whether it did. */
  boolean refusesRecipient(TransferOrderDecoder order, LedgerVerdict verdict) {
    PaymentChange change = verdict.change();
    if (!change.isToOtherShard() || hasForeignEntry(order)) {
      return false;
    }
    boolean isFromGateway = issuers.has(order.buffer(), PaymentChange.senderOffset(order));
    if (capacity.allows(change.recipientShard(), 1, isFromGateway)) {
      return false;
    }
    TransferOrder refused = TransferOrder.read(order.buffer(), order.offset());
    refuseAndReserve(change.recipientShard(), refused, change.sender(), verdict);
    return true;
  }

  /** Like {@link #refusesRecipient}, for all the transfers that a thaw lists. */
  boolean refusesRecipients(ThawOrder thaw, AccountCursor payer, LedgerVerdict verdict) {
    boolean isFromGateway = issuers.has(ThawRules.key(thaw.payer()), 0);
    for (TransferOrder order : thaw.orders()) {
      DirectBuffer recipient = ThawRules.key(order.recipient());
      int destination = shard.foreignShardOf(recipient, 0);
      if (destination != Shard.OWN
          && !shard.payees().contains(recipient, 0, order.token())
          && !capacity.allows(destination, thaw.orders().size(), isFromGateway)) {
        refuseAndReserve(destination, order, payer, verdict);
        return true;
      }
    }
    return false;
  }

  /** Asks the recipient's shard for an entry, unless the payer has asked too often. */
  private void refuseAndReserve(
      int destination, TransferOrder order, AccountCursor payer, LedgerVerdict verdict) {
    DirectBuffer sender = ThawRules.key(order.sender());
    if (!limiter.refusesReservation(sender, 0, payer.balance(), verdict)) {
      capacity.refuse(destination, order, issuers.has(sender, 0), verdict);
    }
  }

  // Applying a change.

  /** Counts a transfer's vote or posts its execution. Call it before the change is applied. */
  void record(TransferOrderDecoder order, PaymentChange change, long journalPosition) {
    if (shard.isWhole()) {
      return;
    }
    if (change.isVote()) {
      capacity.countVotes(change.recipientShard(), 1);
      return;
    }
    endVotes(order.buffer(), PaymentChange.senderOffset(order), change.sender().head());
    if (change.isToOtherShard()) {
      int recipient = PaymentChange.recipientOffset(order);
      int token = (int) order.token();
      post(
          change.recipientShard(),
          order.buffer(),
          recipient,
          token,
          order.amount(),
          journalPosition);
    }
  }

  /** Pays an account as part of the change at a position: directly, or by a posting. */
  void pay(DirectBuffer account, int offset, int token, long amount, long journalPosition) {
    int destination = shard.foreignShardOf(account, offset);
    if (destination != Shard.OWN) {
      post(destination, account, offset, token, amount, journalPosition);
    } else if (amount != 0) {
      addToBalance(account, offset, token, amount, journalPosition);
    }
  }

  void addToBalance(
      DirectBuffer account, int offset, int token, long amount, long journalPosition) {
    payee.load(store, account, offset, token);
    PayeeReservations current = payeeReservations;
    if (current != null && !payee.hasPair()) {
      current.release(account, offset, token);
    }
    payee.balance().readBalance(balance);
    PaymentChange.replaceBalance(account, offset, payee.balance(), balance.add(amount), digest);
    payee.storeBalance(store, account, offset, journalPosition);
    changes.addAccounts(payee.isKnown() ? 0 : 1);
  }

  /** Adds a posting to the change at a position. */
  private void post(
      int destination,
      DirectBuffer account,
      int offset,
      int token,
      long amount,
      long journalPosition) {
    if (outgoingPosition != journalPosition) {
      outgoing.clear();
      outgoingPosition = journalPosition;
    }
    long previous = entries.lastSent(destination);
    for (int i = outgoing.count() - 1; i >= 0; i--) {
      previous = outgoing.destination(i) == destination ? outgoing.previous(i) : previous;
    }
    outgoing.add(destination, previous, account, offset, token, amount);
    entries.send(destination, journalPosition);
    shard.payees().add(account, offset, token);
  }

  /** Counts the foreign payees of a new vote for a thaw. */
  void startThawVote(ThawOrder thaw) {
    countVotes(thaw, 1);
  }

  /** Stops counting the account's votes that end when its next sequence number is spent. */
  void endVotes(DirectBuffer account, int offset, AccountRecord head) {
    if (shard.isWhole()) {
      return;
    }
    countPendingTransfer(head, -1);
    if (head.hasThawVoteAtNextNumber()) {
      countThawVote(account, offset, head, -1);
    }
  }

  private void countPendingTransfer(AccountRecord head, int votes) {
    if (head.pendingKind() == OrderKind.TRANSFER) {
      capacity.countVotes(
          shard.foreignShardOf(head.buffer(), AccountRecord.PENDING_RECIPIENT_OFFSET), votes);
    }
  }

  private void countThawVote(DirectBuffer account, int offset, AccountRecord head, int votes) {
    ThawOrder thaw = ThawVoteStorage.load(store, account, offset, head);
    if (thaw != null) {
      countVotes(thaw, votes);
    }
  }

  private void countVotes(ThawOrder thaw, int votes) {
    for (TransferOrder order : thaw.orders()) {
      capacity.countVotes(shard.foreignShardOf(ThawRules.key(order.recipient()), 0), votes);
    }
  }

  // Opening the ledger.

  /** Remembers a pair that another shard has had since genesis. */
  void addForeignPair(DirectBuffer account, int offset, int token) {
    shard.payees().add(account, offset, token);
  }

  /** Counts a head record that was found while the ledger is being opened. */
  void countHead(DirectBuffer account, int offset, AccountRecord head) {
    if (shard.isWhole()) {
      return;
    }
    if (!shard.owns(account, offset)) {
      throw new IllegalStateException("the store holds an account that is not in " + shard);
    }
    countPendingTransfer(head, 1);
    if (head.hasThawVote()) {
      thawing.add(PublicKey.read(account, offset));
    }
  }

  /**
   * Completes the opening of the ledger, after the scan of its store.
   *
   * @param fixedEntries the number of entries that an unsharded ledger has without any balance
   */
  void open(int fixedEntries) {
    if (shard.isWhole()) {
      return;
    }
    AccountRecord head = new AccountRecord();
    for (PublicKey account : thawing) {
      if (store.load(ThawRules.key(account), 0, AccountStore.HEAD_SLOT, head)) {
        countThawVote(ThawRules.key(account), 0, head, 1);
      }
    }
    thawing.clear();
    if (changes.position() == 0) {
      entries.addToGenesis(0);
    }
    reservations.share(
        shard.count(),
        entries.memberGenesis() + fixedEntries + shard.count(),
        entries.ownGenesis());
  }

  /**
   * Counts an opening balance of any shard, which must already be stored if it belongs to this
   * shard.
   */
  void countOpeningBalance() {
    if (!shard.isWhole()) {
      entries.addToGenesis(1);
      reservations.share(shard.count(), reservations.memberGenesis() + 1, entries.ownGenesis());
    }
  }

  // For CrossShardCredits.

  Shard shard() {
    return shard;
  }

  ShardEntries entries() {
    return entries;
  }

  ForeignCapacity capacity() {
    return capacity;
  }

  ShardPostings outgoing() {
    return outgoingPosition == changes.position() ? outgoing : ShardPostings.NONE;
  }

  /** Thread-safe. */
  void lead(PayeeReservations latest) {
    payeeReservations = latest;
  }

  @Nullable PayeeReservations payeeReservations() {
    return payeeReservations;
  }
}
