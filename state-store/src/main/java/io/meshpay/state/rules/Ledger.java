package io.meshpay.state.rules;

import static io.meshpay.state.store.AccountStore.HEAD_SLOT;
import static io.meshpay.state.store.AccountStore.WITHDRAWAL_SLOT;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.OrderRules;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.store.AccountCursor;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.EntryReservations;
import io.meshpay.state.store.Int128;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The state of all accounts, and how votes and executions change it by the {@link PaymentRules}.
 *
 * <p>A plain object for one thread, without clock or I/O. It allocates nothing per call.
 * Signatures, epochs and certificates are checked before it is asked. Each call decides first, and
 * then carries out; a refusal changes nothing, and repeating a call gives the same verdict and
 * changes nothing. An exception is a bug or a broken store; if it comes while something is carried
 * out, the ledger refuses every further call.
 *
 * <p>Where there are cores for it, other threads take part: see {@link LedgerHelper}. Rejected: a
 * ledger for each part of the accounts, as in FastPay. A payment then changes two of them, and one
 * order of all changes, which the journal, its tree and every replay rest on, would have to be made
 * between them.
 *
 * <p>An entry of the store is a pair of account and token. Which pairs there are depends on the
 * executed certificates alone; which of an account's pairs stands in its head depends on their
 * order too, and shows nowhere outside. {@link EntryReservations} says why executions never lack
 * room.
 */
public final class Ledger {
  private final AccountStore store;
  private final PaymentRules rules;
  private final Favourites favourites = new Favourites();

  private final StateDigest digest = new StateDigest();
  private final EquivocationLog equivocations = new EquivocationLog();
  private final EntryReservations room;
  private final Changes changes = new Changes();
  private final Withdrawals withdrawals;
  private final SupplyLimit supply;

  /** For changes that nobody waits for a verdict on. */
  private final Verdict restored = new Verdict();

  /** Opens a ledger that no money comes to after genesis. */
  public Ledger(AccountStore store, TokenSet tokens, AccountKeyCheck keys) {
    this(store, tokens, Issuers.NONE, keys);
  }

  /**
   * Opens the ledger over what {@code store} holds, which it scans once.
   *
   * @param store used by this ledger alone from now on; closed by its owner
   * @param tokens the committee's
   * @param issuers its gateways' accounts
   * @param keys asked about the key of each account that would be new
   * @throws IllegalStateException if the store's records contradict themselves
   */
  public Ledger(AccountStore store, TokenSet tokens, Issuers issuers, AccountKeyCheck keys) {
    this.store = store;
    this.room = new EntryReservations(store, issuers.size() > 0);
    this.rules = new PaymentRules(tokens, issuers, keys, favourites);
    withdrawals = new Withdrawals(store, rules, digest, equivocations, room, changes);
    supply = new SupplyLimit(store, issuers);
    store.forEach(this::countEntry);
    issuers.forEach(this::openIssuer);
  }

  /** Issuers have all entries from the start: see {@link EntryReservations} for why. */
  private void openIssuer(DirectBuffer account) {
    AccountCursor issuer = new AccountCursor();
    for (int i = 0; i < rules.tokens().size(); i++) {
      issuer.load(store, account, 0, rules.tokens().id(i));
      if (!issuer.hasPair()) {
        changes.addAccounts(issuer.isKnown() ? 0 : 1);
        issuer.storeBalance(store, account, 0, 0);
      }
    }
  }

  private void countEntry(DirectBuffer account, int offset, int slot, AccountRecord record) {
    if (slot == HEAD_SLOT) {
      changes.addAccounts(1);
      if (record.reservesEntry()) {
        room.reserve();
      }
    } else if (slot != record.token()
        || (slot != WITHDRAWAL_SLOT && record.nextSequenceNumber() != 0)) {
      throw new IllegalStateException("slot " + slot + " holds a record of another one");
    }
    withdrawals.countEntry(slot, record);
    changes.found(record.journalPosition());
    digest.addEntry(account, offset, slot, record);
  }

  /**
   * Opens a balance, or adds to it, before the first vote or execution.
   *
   * @param account a buffer with the 32 key bytes at {@code offset}
   * @param amount from 1 to 2^63-1, in the token's smallest unit
   * @throws IllegalArgumentException if the token is unknown, the amount out of range, the key not
   *     acceptable, or there are more entries than {@link AccountStore#entriesMax()}
   * @throws IllegalStateException if the ledger has changed since genesis
   */
  public void credit(DirectBuffer account, int offset, int token, long amount) {
    changes.requireIntact();
    if (changes.position() != 0) {
      throw new IllegalStateException("genesis is over");
    }
    if (!rules.tokens().contains(token)) {
      throw new IllegalArgumentException("unknown token " + token);
    }
    if (amount < 1) {
      throw new IllegalArgumentException("amount " + amount);
    }
    AccountCursor recipient = new AccountCursor();
    recipient.load(store, account, offset, token);
    if (!recipient.isKnown() && !rules.keys().isAcceptable(account, offset)) {
      throw new IllegalArgumentException("unacceptable key of an account");
    }
    if (!recipient.hasPair() && !room.isLeft()) {
      throw new IllegalArgumentException("more than " + store.entriesMax() + " entries");
    }
    Int128 balance = new Int128();
    recipient.balance().readBalance(balance);
    balance.add(amount);
    changes.begin();
    PaymentChange.replaceBalance(account, offset, recipient.balance(), balance, digest);
    recipient.storeBalance(store, account, offset, 0);
    changes.addAccounts(recipient.isKnown() ? 0 : 1);
    changes.end();
  }

  /**
   * Says that a vote or an execution of the order will follow soon, so that the memory of its
   * accounts is fetched together with that of others. Changes nothing.
   */
  public void prefetch(TransferOrderDecoder order) {
    store.prefetch(order.buffer(), PaymentChange.senderOffset(order));
    store.prefetch(order.buffer(), PaymentChange.recipientOffset(order));
  }

  /**
   * Decides on a vote for an order whose signature and epoch are good.
   *
   * <p>Accepted means that the order is the sender's pending one, now or since before. Refusals, in
   * the order of their checks: UNKNOWN_TOKEN, INVALID_AMOUNT, UNKNOWN_ACCOUNT,
   * SEQUENCE_ALREADY_USED, SEQUENCE_TOO_HIGH, CONFLICTING_ORDER (with the pending order, or the
   * {@linkplain #favour favoured} one), INSUFFICIENT_BALANCE, INVALID_ACCOUNT_KEY, ACCOUNTS_FULL.
   *
   * @param order the whole 172 bytes as they were verified
   */
  public void vote(TransferOrderDecoder order, Verdict verdict) {
    changes.requireIntact();
    rules.decideVote(store, order, verdict);
    commit(order, verdict);
  }

  /**
   * Says which order is to get the vote where an account has signed several with its next number,
   * unless it can't be voted for. Executions don't ask for it.
   *
   * @param orders take the place of those that were named before; at most one of each account
   */
  public void favour(Collection<TransferOrder> orders) {
    favourites.replace(orders);
  }

  /**
   * Visits orders that have a vote and aren't executed, a part of them with each call: see {@link
   * AccountStore#forEachPending}.
   */
  public int forEachPending(int part, Consumer<Order> visitor) {
    UnsafeBuffer order = new UnsafeBuffer(new byte[PendingOrder.BYTES_MAX]);
    List<UnsafeBuffer> withdrawing = new ArrayList<>();
    int next =
        store.forEachPending(
            part,
            (account, offset, slot, head) -> {
              if (slot == HEAD_SLOT && head.pendingKind() == OrderKind.TRANSFER) {
                PendingOrder.restore(account, offset, head, order, 0);
                visitor.accept(TransferOrder.read(order, 0));
              } else if (slot == HEAD_SLOT) {
                byte[] key = new byte[PublicKey.BYTES];
                account.getBytes(offset, key);
                withdrawing.add(new UnsafeBuffer(key));
              }
            });
    AccountRecord head = new AccountRecord();
    for (UnsafeBuffer account : withdrawing) {
      if (store.load(account, 0, HEAD_SLOT, head)) {
        PendingOrder.restore(store, account, 0, head, order);
        visitor.accept(Order.read(head.pendingKind(), order, 0));
      }
    }
    return next;
  }

  /**
   * Executes the order of a verified certificate, or finds that it was executed before.
   *
   * <p>Never refused for funds, for an unknown sender, for a key or for room: a quorum checked
   * them. So balances may be negative here until what funded them arrives. Refusals:
   * MISSING_PREDECESSOR, and what {@link OrderRules} says of an order that no quorum with an honest
   * member votes for.
   *
   * @param order the whole 172 bytes that the certificate's votes are for
   */
  public void execute(TransferOrderDecoder order, Verdict verdict) {
    changes.requireIntact();
    rules.decideExecution(store, order, verdict);
    commit(order, verdict);
  }

  private void commit(TransferOrderDecoder order, Verdict verdict) {
    recordEquivocation(order, verdict);
    if (!verdict.hasChanged()) {
      return;
    }
    PaymentChange change = verdict.change();
    if (change.isVote() && !change.isCovered(order) && !supply.allows(order)) {
      verdict.refuse(ErrorCode.INSUFFICIENT_BALANCE, change.available().clampToLong());
      return;
    }
    if (change.isVote() && change.concernsReservation() && !hasRoomFor(order)) {
      verdict.refuse(ErrorCode.ACCOUNTS_FULL, 0);
      return;
    }
    carryOut(order, change, change.isVote() ? changes.countVote() : changes.countExecution());
  }

  private boolean hasRoomFor(TransferOrderDecoder order) {
    return room.hasRoomForTransfer(
        rules.issuers().has(order.buffer(), PaymentChange.senderOffset(order)));
  }

  private void recordEquivocation(TransferOrderDecoder order, Verdict verdict) {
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

  private void carryOut(TransferOrderDecoder order, PaymentChange change, long journalPosition) {
    changes.begin();
    count(change);
    change.journalPosition(journalPosition);
    change.apply(order, digest);
    change.store(order, store);
    changes.end();
  }

  private void count(PaymentChange change) {
    if (change.concernsReservation()) {
      if (change.isVote()) {
        room.reserve();
      } else {
        room.release();
      }
    }
    changes.addAccounts(change.newAccounts());
  }

  /** What the ledger does with payments that leave MeshPay. */
  public Withdrawals withdrawals() {
    return withdrawals;
  }

  /** For another thread to take part in the work of this ledger. */
  public LedgerHelper newHelper() {
    // A new account isn't shared, so what is decided about its key counts for nothing.
    PaymentRules keyless =
        new PaymentRules(rules.tokens(), rules.issuers(), (key, offset) -> true, favourites);
    return new LedgerHelper(keyless, store.share());
  }

  /** Gives a vote that a {@link LedgerHelper} has decided the next place among all changes. */
  public long admitVote() {
    return changes.countVote();
  }

  /** Likewise for an execution. */
  public long admitExecution() {
    return changes.countExecution();
  }

  /** Stores what a helper carried out but couldn't store. */
  public void store(TransferOrderDecoder order, Verdict verdict) {
    verdict.change().store(order, store);
  }

  /** Takes over into the digest what a helper has carried out; to be done before this is read. */
  public void drainFrom(LedgerHelper helper) {
    digest.drainFrom(helper.digest());
  }

  /**
   * Leaves the digest as it is while many changes are restored: to make it anew by a scan then
   * takes less than to keep it up to date.
   */
  public void pauseDigest() {
    digest.pause();
  }

  /** Makes the digest that was paused, of all that the store holds. */
  public void resumeDigest() {
    digest.resume(store);
  }

  /**
   * Repeats the vote that the journal holds at the next position.
   *
   * <p>A vote that was given stands, whatever the key check and the room say today.
   *
   * @throws IllegalStateException if it can't have been given here: the journal and the state that
   *     it is replayed onto don't belong together
   */
  public void restoreVote(TransferOrderDecoder order) {
    changes.requireIntact();
    if (!rules.isGivenVote(store, order, restored)) {
      throw new IllegalStateException(
          "no vote can have been given at position " + (changes.position() + 1));
    }
    carryOut(order, restored.change(), changes.next());
  }

  /**
   * Repeats the execution that the journal holds at the next position.
   *
   * @throws IllegalStateException as {@link #restoreVote}
   */
  public void restoreExecution(TransferOrderDecoder order) {
    changes.requireIntact();
    rules.decideExecution(store, order, restored);
    if (!restored.hasChanged()) {
      throw new IllegalStateException(
          "nothing can have been executed at position " + (changes.position() + 1));
    }
    recordEquivocation(order, restored);
    carryOut(order, restored.change(), changes.next());
  }

  /**
   * Copies out what is known of an account.
   *
   * @param account a buffer with the 32 key bytes at {@code offset}
   * @param view made for the same tokens as this ledger
   * @return whether the account exists; if not, the view is empty
   */
  public boolean readAccount(DirectBuffer account, int offset, AccountView view) {
    changes.requireIntact();
    return view.read(store, account, offset);
  }

  /**
   * Sums balances and locked amounts of all accounts in one token, by a scan of the store: at
   * quiescence what genesis and deposits brought in, less what withdrawals took out.
   */
  public void readTotal(int token, Int128 into) {
    changes.requireIntact();
    into.set(0);
    Int128 term = new Int128();
    store.forEach(
        (account, offset, slot, record) -> {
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

  /** How many accounts exist. */
  public long accounts() {
    return changes.accounts();
  }

  /**
   * How many entries the store holds: one for each account and token that was ever paid, and those
   * of withdrawals.
   */
  public long entries() {
    return store.entries();
  }

  /** See {@link EntryReservations#usage}. */
  public double usage() {
    return room.usage();
  }

  /** How many entries outstanding votes may yet create. */
  public long entriesReserved() {
    return room.reserved();
  }

  /** How many changes there were since genesis: new votes, executions and ends of withdrawals. */
  public long journalPosition() {
    return changes.position();
  }

  /** How many votes were given since opening, repeats not counted. */
  public long votes() {
    return changes.votes();
  }

  /** How many certificates were executed since opening, repeats not counted. */
  public long executions() {
    return changes.executions();
  }

  /** The conflicts met since opening, and the last proofs of them. */
  public EquivocationLog equivocations() {
    return equivocations;
  }
}
