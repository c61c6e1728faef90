package io.meshpay.state.rules;

import static io.meshpay.state.store.AccountStore.HEAD_SLOT;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.OrderRules;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.EntryReservations;
import io.meshpay.state.store.Int128;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The state machine of all accounts: applies votes and executions according to the {@link
 * PaymentRules}.
 *
 * <p>It is not thread-safe and has no I/O or per-call allocation, and only its {@link VoteLimiter}
 * knows the time. Callers verify signatures, epochs and certificates first. Each call reaches its
 * verdict before it changes any state, so a refusal changes nothing. A repeated call returns the
 * same verdict and changes nothing. An exception indicates a bug or a failed store; after an
 * exception in the middle of a change, the ledger rejects all further calls.
 *
 * <p>A ledger may hold only one {@link Shard} of the accounts. It then refuses the requests of
 * other shards' payers with NOT_VOTING, and pays their accounts through the {@link ShardPort}.
 *
 * <p>The store has one entry per pair of account and token. The set of pairs depends only on which
 * certificates were executed. The sequence in which they were executed determines which token an
 * account's head record (the one that stores its pending order) holds, but this is not externally
 * visible. {@link EntryReservations} explains why executions never run out of capacity.
 */
public final class Ledger {
  private final AccountStore store;
  private final PaymentRules rules;
  private final ShardPort shards;

  private final StateDigest digest = new StateDigest();
  private final EquivocationLog equivocations = new EquivocationLog();
  private final EntryReservations reservations;
  private final LedgerChangeTracker changes = new LedgerChangeTracker();
  private final LedgerWithdrawals withdrawals;
  private final SupplyLimit supply;
  private final LedgerThaws thaws;
  private final CrossShardCredits credits;
  private final LedgerInitializer initializer;

  /** A scratch verdict for replayed changes. */
  private final LedgerVerdict replayVerdict = new LedgerVerdict();

  private final AccountRecord pendingHead = new AccountRecord();

  /** Opens a ledger without issuers, whose supply is fixed at genesis. */
  public Ledger(AccountStore store, TokenSet tokens, AccountKeyCheck keys) {
    this(store, tokens, Issuers.NONE, keys);
  }

  /**
   * Opens a ledger without carried orders, retired gateways or thaws; see {@link #open}.
   *
   * @param store used exclusively by this ledger; the caller closes it
   * @param tokens the committee's tokens
   * @param issuers the accounts of the committee's gateways
   * @param keys validates the key of each new account
   * @throws IllegalStateException if the store's records are inconsistent
   */
  public Ledger(AccountStore store, TokenSet tokens, Issuers issuers, AccountKeyCheck keys) {
    this(store, tokens, issuers, keys, CarriedOrders.NONE, OrderFingerprint.DISABLED, Shard.WHOLE);
  }

  /**
   * Opens the ledger of a committee's epoch over {@code store}, scanning it once.
   *
   * @param carried all orders that the epoch's opening carries; empty in the genesis epoch
   * @param salt secret random numbers; used only if the committee allows thaws and the store is new
   * @throws IllegalStateException if the store's records are inconsistent
   */
  public static Ledger open(
      AccountStore store,
      Committee committee,
      Collection<? extends Order> carried,
      AccountKeyCheck keys,
      LongSupplier salt) {
    return open(store, committee, carried, keys, salt, Shard.WHOLE);
  }

  /**
   * Opens one shard of the ledger of a committee's epoch.
   *
   * @param carried the carried orders of all shards
   * @param salt secret random numbers, also for the {@link Shard#payees()} of a new shard object
   * @throws IllegalStateException if the store is inconsistent or belongs to another shard
   */
  public static Ledger open(
      AccountStore store,
      Committee committee,
      Collection<? extends Order> carried,
      AccountKeyCheck keys,
      LongSupplier salt,
      Shard shard) {
    // This check of the store's owner comes before anything else is written to the store.
    var _ = new ShardEntries(store, shard);
    if (!shard.isWhole()) {
      shard.payees().open(store.entriesMax(), salt);
    }
    return new Ledger(
        store,
        TokenSet.of(committee),
        Issuers.of(committee),
        keys,
        new CarriedOrders(carried),
        committee.requiresEpochs() ? OrderFingerprint.open(store, salt) : OrderFingerprint.DISABLED,
        shard);
  }

  private Ledger(
      AccountStore store,
      TokenSet tokens,
      Issuers issuers,
      AccountKeyCheck keys,
      CarriedOrders carried,
      OrderFingerprint fingerprints,
      Shard shard) {
    this.store = store;
    reservations = new EntryReservations(store, issuers.size() > 0);
    VoteLimiter limiter = new VoteLimiter(issuers);
    shards = new ShardPort(store, shard, issuers, limiter, digest, reservations, changes);
    rules =
        new PaymentRules(
            store,
            tokens,
            issuers,
            keys,
            new PreferredOrders(),
            carried,
            fingerprints,
            limiter,
            shards);
    credits = new CrossShardCredits(rules, reservations, changes);
    withdrawals = new LedgerWithdrawals(rules, digest, equivocations, reservations, changes);
    supply = new SupplyLimit(store, issuers, carried);
    thaws = new LedgerThaws(rules, digest, reservations, supply, changes);
    initializer = new LedgerInitializer(rules, digest, reservations, withdrawals, changes);
    initializer.open();
  }

  /**
   * Credits an opening balance. Allowed only before the first vote or execution. Give every shard
   * all balances; it stores its own and counts the others.
   *
   * @param account a buffer with the 32 key bytes at {@code offset}
   * @param amount from 1 to 2^63-1, in the token's smallest unit
   * @throws IllegalArgumentException if the token is unknown, the amount is out of range, the key
   *     is invalid, or the entries exceed {@link AccountStore#entriesMax()}
   * @throws IllegalStateException if the ledger has changed since genesis
   */
  public void credit(DirectBuffer account, int offset, int token, long amount) {
    initializer.credit(account, offset, token, amount);
  }

  /**
   * Prefetches an order's accounts into the CPU cache before a vote or execution. Changes no state.
   */
  public void prefetch(TransferOrderDecoder order) {
    store.prefetch(order.buffer(), PaymentChange.senderOffset(order), true);
    store.prefetch(order.buffer(), PaymentChange.recipientOffset(order), false);
  }

  /** Prefetches the account whose key is at offset 0, with its pending order. */
  public void prefetchPayer(DirectBuffer payer) {
    store.prefetch(payer, 0, true);
  }

  /**
   * Copies the pending transfer of the account whose key is at offset 0.
   *
   * @throws IllegalStateException if it has none
   */
  public void readPendingTransfer(DirectBuffer payer, MutableDirectBuffer into, int offset) {
    if (!store.load(payer, 0, HEAD_SLOT, pendingHead)) {
      throw new IllegalStateException("the payer of a pending transfer has no account");
    }
    var _ = PendingOrderStorage.restore(payer, 0, pendingHead, into, offset);
  }

  /**
   * Decides whether to vote for an order whose signature and epoch are valid.
   *
   * <p>If accepted, the order is the sender's pending order, either newly or from an earlier call.
   * Refusals, in the order checked: UNKNOWN_TOKEN, INVALID_AMOUNT, UNKNOWN_ACCOUNT,
   * SEQUENCE_ALREADY_USED, SEQUENCE_TOO_HIGH, CONFLICTING_ORDER (with the pending or the
   * {@linkplain #prefer preferred} order), THAW_PENDING, SEVERAL_CARRIED, UNKNOWN_GATEWAY (the
   * sender is a retired gateway), INSUFFICIENT_BALANCE, INVALID_ACCOUNT_KEY, ACCOUNTS_FULL,
   * OVERLOADED (see {@link ForeignCapacity} and {@link VoteLimiter}).
   *
   * @param order all 172 verified bytes
   */
  public void vote(TransferOrderDecoder order, LedgerVerdict verdict) {
    changes.requireIntact();
    rules.decideVote(order, false, verdict);
    commit(order, verdict);
  }

  /**
   * Decides like {@link #vote} on an order that has a verified certificate of an earlier epoch. If
   * the order is one of several carried orders, it can get the vote.
   */
  public void recertify(TransferOrderDecoder order, LedgerVerdict verdict) {
    changes.requireIntact();
    rules.decideVote(order, true, verdict);
    commit(order, verdict);
  }

  /**
   * Sets the orders to vote for where an account has signed several with its next sequence number.
   * A preferred order that cannot get a vote is ignored. Executions are unaffected.
   *
   * @param orders replace the previous preferences; at most one per account
   */
  public void prefer(Collection<TransferOrder> orders) {
    rules.preferredOrders().replace(orders);
  }

  /**
   * Visits orders that have a vote but are not executed, one part per call; see {@link
   * AccountStore#forEachPending}.
   */
  public int forEachPending(int part, Consumer<Order> visitor) {
    PendingOrderScan scan = new PendingOrderScan(visitor);
    int next = store.forEachPending(part, scan);
    scan.finish(store);
    return next;
  }

  /** Returns every pending transfer and withdrawal, sorted by payer. Scans the store. */
  public List<Order> pendingOrders() {
    changes.requireIntact();
    List<Order> orders = new ArrayList<>();
    PendingOrderScan scan = new PendingOrderScan(orders::add);
    store.forEach(scan);
    scan.finish(store);
    orders.sort(CanonicalOrder.ORDERS);
    return orders;
  }

  /** Passes everything that survives the epoch to {@code sink}. Scans the store. */
  public void export(StateSink sink) {
    changes.requireIntact();
    new LedgerExport(store, rules.carried()).run(sink);
  }

  /**
   * Executes the order of a verified certificate, unless it was already executed.
   *
   * <p>Funds, sender, keys and capacity are never reasons to refuse, because a quorum has checked
   * them. A balance may therefore be negative until the payment that funded it arrives. Refusals:
   * MISSING_PREDECESSOR, and the {@link OrderRules} errors for an order that no honest authority
   * would vote for. See {@link LedgerThaws} for the certificate of an order that a thaw paid.
   *
   * @param order all 172 bytes that the certificate's votes cover
   */
  public void execute(TransferOrderDecoder order, LedgerVerdict verdict) {
    changes.requireIntact();
    rules.decideExecution(order, verdict);
    if (isReceiptOfThaw(order, verdict)) {
      thaws.recordReceipt(order, verdict.change().sender(), changes.countExecution());
    } else {
      commit(order, verdict);
    }
  }

  /** Returns whether this is the first certificate of an order that a thaw has already paid. */
  private boolean isReceiptOfThaw(TransferOrderDecoder order, LedgerVerdict verdict) {
    return verdict.isAccepted()
        && !verdict.hasChanged()
        && thaws.decideSpentCertificate(order, verdict.change().sender().head(), verdict);
  }

  private void commit(TransferOrderDecoder order, LedgerVerdict verdict) {
    recordEquivocation(order, verdict);
    if (!verdict.hasChanged()) {
      return;
    }
    PaymentChange change = verdict.change();
    // A carried order may have a certificate, so no limit can refuse it.
    boolean isLimited = change.isVote() && !change.sender().head().carriesOrders();
    if (!isLimited || !refusesOverLimit(order, verdict)) {
      applyChange(order, change, change.isVote() ? changes.countVote() : changes.countExecution());
    }
  }

  /** Checks a new vote against the limits on supply, capacity and rate, which a replay skips. */
  private boolean refusesOverLimit(TransferOrderDecoder order, LedgerVerdict verdict) {
    PaymentChange change = verdict.change();
    DirectBuffer buffer = order.buffer();
    int payer = PaymentChange.senderOffset(order);
    if (!change.isCovered(order) && !supply.allows(order)) {
      verdict.refuse(ErrorCode.INSUFFICIENT_BALANCE, change.available().clampToLong());
      return true;
    }
    if (change.concernsReservation()) {
      boolean hasRoom = reservations.hasRoomForTransfer(rules.issuers().has(buffer, payer));
      if (shards.refusesEntries(hasRoom, verdict)) {
        return true;
      }
    }
    if (shards.refusesRecipient(order, verdict)) {
      return true;
    }
    boolean isToNew = shards.mayCreateEntry(order, change);
    return limiter().refusesTransfer(buffer, payer, change.sender().balance(), isToNew, verdict);
  }

  private void recordEquivocation(TransferOrderDecoder order, LedgerVerdict verdict) {
    if (verdict.isEquivocation()) {
      int sender = PaymentChange.senderOffset(order);
      equivocations.record(
          verdict,
          OrderKind.TRANSFER,
          order.buffer(),
          order.offset(),
          sender,
          order.sequenceNumber());
    }
  }

  private void applyChange(TransferOrderDecoder order, PaymentChange change, long journalPosition) {
    changes.begin();
    count(change);
    shards.record(order, change, journalPosition);
    change.journalPosition(journalPosition);
    change.apply(order, digest);
    change.store(order, store);
    changes.end();
  }

  private void count(PaymentChange change) {
    if (change.concernsReservation()) {
      if (change.isVote()) {
        reservations.reserve(1);
      } else {
        reservations.release(change.reservationsEnded());
      }
    }
    changes.addAccounts(change.newAccounts());
  }

  /** Returns the part of the ledger that handles withdrawals. */
  public LedgerWithdrawals withdrawals() {
    return withdrawals;
  }

  /** Returns the part of the ledger that handles thaws. */
  public LedgerThaws thaws() {
    return thaws;
  }

  /** Returns the part of the ledger that exchanges credits with other shards. */
  public CrossShardCredits credits() {
    return credits;
  }

  /** Returns the rate limiter for votes. */
  public VoteLimiter limiter() {
    return rules.limiter();
  }

  /** Returns the shard whose accounts this ledger holds. Thread-safe. */
  public Shard shard() {
    return shards.shard();
  }

  /**
   * Returns the orders that are carried under an account's next sequence number, sorted by digest.
   */
  public List<Order> carriedOrders(PublicKey account) {
    changes.requireIntact();
    UnsafeBuffer key = new UnsafeBuffer(account.toBytes());
    AccountRecord head = new AccountRecord();
    return store.load(key, 0, HEAD_SLOT, head) ? rules.carried().of(key, 0, head) : List.of();
  }

  /**
   * Suspends digest updates during a long replay, for which a final scan is faster than incremental
   * updates.
   */
  public void pauseDigest() {
    digest.pause();
  }

  /** Recomputes the paused digest by scanning the store. */
  public void resumeDigest() {
    digest.resume(store);
  }

  /**
   * Replays the vote at the next journal position.
   *
   * <p>A journalled vote stands regardless of the current key check and capacity.
   *
   * @throws IllegalStateException if the vote is impossible in this state, meaning that the journal
   *     does not match the state
   */
  public void restoreVote(TransferOrderDecoder order) {
    changes.requireIntact();
    if (!rules.isReplayableVote(order, replayVerdict)) {
      throw new IllegalStateException(
          "no vote is possible at position " + (changes.position() + 1));
    }
    applyChange(order, replayVerdict.change(), changes.next());
  }

  /**
   * Replays the execution at the next journal position.
   *
   * @throws IllegalStateException as {@link #restoreVote}
   */
  public void restoreExecution(TransferOrderDecoder order) {
    changes.requireIntact();
    rules.decideExecution(order, replayVerdict);
    if (isReceiptOfThaw(order, replayVerdict)) {
      thaws.recordReceipt(order, replayVerdict.change().sender(), changes.next());
      return;
    }
    if (!replayVerdict.hasChanged()) {
      throw new IllegalStateException(
          "no execution is possible at position " + (changes.position() + 1));
    }
    recordEquivocation(order, replayVerdict);
    applyChange(order, replayVerdict.change(), changes.next());
  }

  /**
   * Copies an account's state into a view.
   *
   * @param account a buffer with the 32 key bytes at {@code offset}
   * @param view created for the same tokens as this ledger
   * @return whether the account exists; if not, the view is empty
   */
  public boolean readAccount(DirectBuffer account, int offset, AccountView view) {
    changes.requireIntact();
    return view.read(store, account, offset);
  }

  /**
   * Sums the balances and locked amounts of all accounts in one token, by scanning the store. At
   * quiescence this equals genesis plus deposits minus withdrawals.
   */
  public void readTotal(int token, Int128 into) {
    changes.requireIntact();
    into.set(0);
    Int128 term = new Int128();
    store.forEach((account, offset, slot, record) -> {
      if (record.token() == token) {
        record.readBalance(term);
        into.add(term);
        record.readLocked(term);
        into.add(term);
      }
    });
  }

  /** Writes the 32 bytes of the {@link StateDigest} at {@code offset}. */
  public void copyStateDigest(MutableDirectBuffer into, int offset) {
    digest.copyTo(into, offset);
  }

  /** Returns the number of accounts. */
  public long accounts() {
    return changes.accounts();
  }

  /**
   * Returns the number of store entries: one for each account and token ever paid, plus those of
   * withdrawals.
   */
  public long entries() {
    return store.entries();
  }

  /** See {@link EntryReservations#usage}. */
  public double usage() {
    return reservations.usage();
  }

  /** Returns the number of entries that outstanding votes may still create. */
  public long entriesReserved() {
    return reservations.reserved();
  }

  /**
   * Returns the number of changes since genesis: new votes, executions, settlements and credits.
   */
  public long journalPosition() {
    return changes.position();
  }

  /** Returns the number of votes since the ledger was opened, excluding duplicates. */
  public long votes() {
    return changes.votes();
  }

  /** Returns the number of executions since the ledger was opened, excluding duplicates. */
  public long executions() {
    return changes.executions();
  }

  /**
   * Returns the equivocations observed since the ledger was opened, with the most recent proofs.
   */
  public EquivocationLog equivocations() {
    return equivocations;
  }
}
