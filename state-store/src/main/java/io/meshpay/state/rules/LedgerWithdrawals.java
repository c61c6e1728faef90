package io.meshpay.state.rules;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.sbe.SettlementDecoder;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.sbe.WithdrawalOrderDecoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.store.AccountCursor;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.EntryReservations;
import io.meshpay.state.store.Int128;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The withdrawal state machine of a {@link Ledger}.
 *
 * <p>A vote reserves the amount, as for any order. Executing the certificate moves the amount from
 * the payer's balance to the payer's locked funds, so that the payer can make further payments. A
 * gateway's receipt then decides the outcome. If the withdrawal is settled, the amount goes to the
 * gateway, whose negative balance represents the money in circulation. If it is voided, the amount
 * returns to the payer. Only a receipt releases locked funds; there is no timeout.
 *
 * <p>An account has at most one open withdrawal. A lagging authority therefore needs no extra
 * capacity: it executes the next withdrawal only after it has the receipt of the previous
 * withdrawal.
 *
 * <p>Gateways may sign contradicting receipts. Balances follow the receipt with the lowest {@link
 * Settlement#rank}, regardless of which receipt arrived first, so all authorities converge. An
 * authority acknowledges only receipts with the same rank as the first one it received, so two
 * contradicting receipts never both get a quorum.
 *
 * <p>Use only on the ledger's thread. Callers verify receipts and orders first.
 */
public final class LedgerWithdrawals {
  private final AccountStore store;
  private final PaymentRules rules;
  private final StateDigest digest;
  private final EquivocationLog equivocations;
  private final EntryReservations reservations;
  private final ShardPort shards;
  private final LedgerChangeTracker changes;

  private final AccountCursor payer = new AccountCursor();

  private final WithdrawalEntry entry = new WithdrawalEntry();
  private final ReceiptEntry ended = new ReceiptEntry();
  private final Int128 units = new Int128();
  private final WithdrawalReserveQuota quota = new WithdrawalReserveQuota();
  private long conflicts;
  private boolean hadWithdrawals;
  private boolean hadReceipts;

  /** A scratch verdict for replayed changes. */
  private final LedgerVerdict replayVerdict = new LedgerVerdict();

  LedgerWithdrawals(
      PaymentRules rules,
      StateDigest digest,
      EquivocationLog equivocations,
      EntryReservations reservations,
      LedgerChangeTracker changes) {
    this.store = rules.store();
    this.rules = rules;
    this.digest = digest;
    this.equivocations = equivocations;
    this.reservations = reservations;
    this.shards = rules.shards();
    this.changes = changes;
  }

  /**
   * Decides on a vote, like {@link Ledger#vote}. The checks after CONFLICTING_ORDER are
   * WITHDRAWAL_UNDER_WAY, INSUFFICIENT_BALANCE, ACCOUNTS_FULL and OVERLOADED.
   *
   * @param order all 277 verified bytes
   */
  public void vote(WithdrawalOrderDecoder order, LedgerVerdict verdict) {
    vote(order, false, verdict);
  }

  /** Decides on a vote, like {@link Ledger#recertify}. */
  public void recertify(WithdrawalOrderDecoder order, LedgerVerdict verdict) {
    vote(order, true, verdict);
  }

  private void vote(WithdrawalOrderDecoder order, boolean hasCertificate, LedgerVerdict verdict) {
    changes.requireIntact();
    decideVote(order, hasCertificate, verdict);
    // A carried order may have a certificate, so no limit can refuse it.
    if (verdict.hasChanged()
        && !payer.head().carriesOrders()
        && (shards.refusesEntries(hasRoom(order.buffer(), senderOffset(order)), verdict)
            || refusesOverQuota(order, verdict))) {
      return;
    }
    recordEquivocation(order, verdict);
    if (verdict.hasChanged()) {
      if (reservations.isInReserve()) {
        quota.use(PublicKey.read(order.buffer(), senderOffset(order)));
      }
      applyVote(order, changes.countVote());
    }
  }

  /** Decides by the rules that also hold in a replay. The limit on capacity is separate. */
  private void decideVote(
      WithdrawalOrderDecoder order, boolean hasCertificate, LedgerVerdict verdict) {
    DirectBuffer buffer = order.buffer();
    int sender = senderOffset(order);
    if (shards.refusesPayer(buffer, sender, verdict)
        || !rules.isPayable(order.token(), order.amount(), verdict)) {
      return;
    }
    payer.load(store, buffer, sender, (int) order.token());
    if (isOpen(order)) {
      verdict.accept(false);
      return;
    }
    if (!PaymentRules.isNext(payer, order.sequenceNumber(), verdict)) {
      return;
    }
    if (payer.head().hasPending()) {
      rules.decideWithPendingOrder(
          OrderKind.WITHDRAWAL, buffer, order.offset(), payer.head(), verdict);
      return;
    }
    if (payer.head().hasThawVote()) {
      verdict.refuse(ErrorCode.THAW_PENDING, 0); // A thaw cannot list a withdrawal.
      return;
    }
    if (payer.head().carriesOrders()) {
      if (rules.allowsCarried(
          OrderKind.WITHDRAWAL, buffer, order.offset(), hasCertificate, verdict)) {
        verdict.accept(true);
      }
      return;
    }
    if (rules.refusesRetired(buffer, sender, verdict)) {
      return;
    }
    TransferOrderDecoder preferred =
        rules.preferredOrders().of(buffer, sender, order.sequenceNumber());
    if (rules.refusesInFavourOf(preferred, verdict)) {
      return;
    }
    entry.load(store, buffer, sender);
    payer.balance().readBalance(units);
    if (entry.isCertified()) {
      verdict.refuse(ErrorCode.WITHDRAWAL_UNDER_WAY, entry.sequenceNumber());
    } else if (units.compareTo(order.amount()) < 0) {
      verdict.refuse(ErrorCode.INSUFFICIENT_BALANCE, units.clampToLong());
    } else {
      verdict.accept(true);
    }
  }

  private boolean refusesOverQuota(WithdrawalOrderDecoder order, LedgerVerdict verdict) {
    return rules
        .limiter()
        .refusesSpending(
            order.buffer(), senderOffset(order), payer.balance(), quotaNeeded(), verdict);
  }

  /** The loaded payer's first withdrawal is free, so that every account can cash out. */
  private int quotaNeeded() {
    return entry.exists() ? 1 : 0;
  }

  private boolean hasRoom(DirectBuffer buffer, int sender) {
    return reservations.hasCapacityForWithdrawal(entry.exists() ? 1 : 2)
        && (!reservations.isInReserve() || quota.hasQuota(PublicKey.read(buffer, sender)));
  }

  /**
   * Returns whether the order is the loaded payer's executed, open withdrawal, and the committee
   * requires epochs. Ending a withdrawal requires its certificate, and after a committee change it
   * is possible that no member has that certificate in its history. Voting again is safe, because
   * the order is already final.
   */
  private boolean isOpen(WithdrawalOrderDecoder order) {
    if (!rules.fingerprints().isEnabled()
        || order.sequenceNumber() >= payer.head().nextSequenceNumber()) {
      return false;
    }
    entry.load(store, order.buffer(), senderOffset(order));
    return entry.isCertified()
        && entry.sequenceNumber() == order.sequenceNumber()
        && entry.isOf(
            new UnsafeBuffer(
                WithdrawalOrder.read(order.buffer(), order.offset()).digest().toBytes()),
            0);
  }

  private void applyVote(WithdrawalOrderDecoder order, long journalPosition) {
    DirectBuffer buffer = order.buffer();
    int sender = senderOffset(order);
    changes.begin();
    entry.load(store, buffer, sender);
    EntryQuota.spend(payer.balance(), quotaNeeded());
    entry.setPending(order);
    entry.store(store, buffer, sender, journalPosition);
    ended.load(store, buffer, sender, order.sequenceNumber());
    ended.store(store, journalPosition);
    PendingOrderStorage.put(order, payer.head());
    payer.storeExisting(store, buffer, sender, journalPosition);
    changes.end();
  }

  /**
   * Executes a certified withdrawal, like {@link Ledger#execute}. Also refuses with
   * WITHDRAWAL_UNDER_WAY until the previous withdrawal's receipt has arrived.
   *
   * @param orderDigest holds the order's digest at offset 0
   */
  public void execute(
      WithdrawalOrderDecoder order, DirectBuffer orderDigest, LedgerVerdict verdict) {
    changes.requireIntact();
    decideExecution(order, verdict);
    recordEquivocation(order, verdict);
    if (verdict.hasChanged()) {
      lock(order, orderDigest, changes.countExecution());
    }
  }

  private void decideExecution(WithdrawalOrderDecoder order, LedgerVerdict verdict) {
    DirectBuffer buffer = order.buffer();
    int sender = senderOffset(order);
    long number = order.sequenceNumber();
    if (shards.refusesPayer(buffer, sender, verdict)
        || !rules.isExecutable(order.token(), order.amount(), number, verdict)) {
      return;
    }
    payer.load(store, buffer, sender, (int) order.token());
    if (!PaymentRules.isNextToExecute(payer.head(), number, verdict)) {
      return;
    }
    entry.load(store, buffer, sender);
    if (entry.isCertified()) {
      verdict.refuse(ErrorCode.WITHDRAWAL_UNDER_WAY, entry.sequenceNumber());
      return;
    }
    verdict.accept(true);
    AccountRecord head = payer.head();
    if (head.hasPending()
        && verdict.isOtherPending(store, OrderKind.WITHDRAWAL, buffer, order.offset(), head)) {
      verdict.addEquivocation(head.pendingKind());
    }
  }

  private void lock(WithdrawalOrderDecoder order, DirectBuffer orderDigest, long journalPosition) {
    DirectBuffer buffer = order.buffer();
    int sender = senderOffset(order);
    changes.begin();
    reservations.release(payer.head().reservationsOfNextNumber());
    shards.endVotes(buffer, sender, payer.head());
    changes.addAccounts(payer.isKnown() ? 0 : 1);
    PaymentChange.advanceSequence(buffer, sender, payer.head(), OrderFingerprint.UNKNOWN, digest);
    move(buffer, sender, -order.amount(), order.amount());
    entry.certify(order.sequenceNumber(), (int) order.token(), order.amount(), orderDigest);
    entry.store(store, buffer, sender, journalPosition);
    payer.storeAll(store, buffer, sender, journalPosition);
    changes.end();
  }

  /** Adjusts the payer's balance and locked amount. */
  private void move(DirectBuffer buffer, int account, long toBalance, long toLocked) {
    AccountRecord record = payer.balance();
    digest.removeBalances(buffer, account, record);
    record.readBalance(units);
    record.writeBalance(units.add(toBalance));
    record.readLocked(units);
    record.writeLocked(units.add(toLocked));
    digest.addBalances(buffer, account, record);
  }

  /**
   * Settles or voids a withdrawal according to a gateway's receipt. Refusals: MISSING_PREDECESSOR
   * if its certificate was not executed; UNKNOWN_WITHDRAWAL if the certificate was for another
   * order or, with the detail {@link Settlement#CONTRADICTED}, if a contradicting receipt came
   * first. The last refusal may still change the state, and the caller must journal that change. A
   * retired gateway's receipt gets UNKNOWN_GATEWAY if it would change the state.
   *
   * @param receipt signed by a gateway of the committee
   */
  public void settle(SettlementDecoder receipt, LedgerVerdict verdict) {
    changes.requireIntact();
    Settlement given = Settlement.readBlock(receipt.buffer(), receipt.offset());
    DirectBuffer buffer = receipt.buffer();
    int account = accountOffset(receipt);
    if (shards.refusesPayer(buffer, account, verdict)) {
      return;
    }
    long number = given.sequenceNumber();
    ended.load(store, buffer, account, number);
    if (ended.isEnded()) {
      settleAgain(given, verdict);
      return;
    }
    entry.load(store, buffer, account);
    payer.load(store, buffer, account, entry.isCertified() ? entry.token() : rules.tokens().id(0));
    long next = payer.head().nextSequenceNumber();
    if (number >= next) {
      verdict.refuse(ErrorCode.MISSING_PREDECESSOR, next);
    } else if (entry.exists() && (!entry.isCertified() || number < entry.sequenceNumber())) {
      // The withdrawal may have ended in a pruned segment, under a version that stored no
      // receipts. Its payer cannot withdraw again without an acknowledgement. A thaw may also have
      // cancelled it, which is safe because no gateway pays on an acknowledgement alone.
      if (!refusesRetired(given, verdict)) {
        verdict.accept(false);
      }
    } else if (!entry.isCertified()
        || number != entry.sequenceNumber()
        || !entry.isOf(buffer, orderDigestOffset(receipt))) {
      verdict.refuse(ErrorCode.UNKNOWN_WITHDRAWAL, 0);
    } else if (!refusesRetired(given, verdict)) {
      verdict.accept(true);
      release(given, buffer, account, changes.next());
    }
  }

  private void release(Settlement receipt, DirectBuffer buffer, int account, long journalPosition) {
    long amount = entry.amount();
    int token = entry.token();
    changes.begin();
    move(buffer, account, 0, -amount);
    payer.storeBalance(store, buffer, account, journalPosition);
    entry.end();
    entry.store(store, buffer, account, journalPosition);
    credit(beneficiary(receipt), token, amount, journalPosition);
    ended.end(receipt, token, amount);
    ended.store(store, journalPosition);
    changes.end();
  }

  /** Handles an additional receipt for the withdrawal whose entry is loaded. */
  private void settleAgain(Settlement receipt, LedgerVerdict verdict) {
    Settlement prevailing = ended.receipt(receipt.account(), receipt.sequenceNumber());
    if (!receipt.orderDigest().equals(prevailing.orderDigest())) {
      verdict.refuse(ErrorCode.UNKNOWN_WITHDRAWAL, 0);
    } else if (receipt.rank() == ended.firstRank()) {
      verdict.accept(false);
    } else {
      // One conflicting pair is sufficient proof, which also bounds what a gateway can add to the
      // journal.
      boolean isNewInformation = receipt.supersedes(prevailing) || !ended.hasConflict();
      if (isNewInformation && refusesRetired(receipt, verdict)) {
        return;
      }
      verdict.refuseContradicted(isNewInformation);
      if (isNewInformation) {
        recordConflict(receipt, prevailing, changes.next());
      }
    }
  }

  /** Refuses a receipt of a retired gateway, whose key may be stolen; returns whether it did. */
  private boolean refusesRetired(Settlement receipt, LedgerVerdict verdict) {
    boolean isRetired = rules.issuers().isRetired(receipt.gateway());
    if (isRetired) {
      verdict.refuse(ErrorCode.UNKNOWN_GATEWAY, receipt.gateway());
    }
    return isRetired;
  }

  private void recordConflict(Settlement receipt, Settlement prevailing, long journalPosition) {
    changes.begin();
    if (receipt.supersedes(prevailing)) {
      credit(beneficiary(prevailing), ended.token(), -ended.amount(), journalPosition);
      credit(beneficiary(receipt), ended.token(), ended.amount(), journalPosition);
      ended.setPrevailingReceipt(receipt);
    }
    conflicts += ended.hasConflict() ? 0 : 1;
    ended.markConflict();
    ended.store(store, journalPosition);
    changes.end();
  }

  /** Returns the account that receives the locked amount under this receipt. */
  private DirectBuffer beneficiary(Settlement receipt) {
    return receipt.outcome() == Outcome.SETTLED
        ? rules.issuers().account(receipt.gateway())
        : new UnsafeBuffer(receipt.account().toBytes());
  }

  /** Returns the prevailing receipt of a withdrawal, or null if this authority has none. */
  public @Nullable Settlement receipt(PublicKey account, long sequenceNumber) {
    changes.requireIntact();
    ended.load(store, new UnsafeBuffer(account.toBytes()), 0, sequenceNumber);
    return ended.isEnded() ? ended.receipt(account, sequenceNumber) : null;
  }

  /** Returns the number of withdrawals since genesis that have contradicting receipts. */
  public long conflicts() {
    return conflicts;
  }

  /** Updates the counters for an entry found while the ledger is being opened. */
  void countEntry(int slot, AccountRecord record) {
    hadWithdrawals |= slot == AccountStore.WITHDRAWAL_SLOT;
    if (slot == AccountStore.RECEIPT_SLOT) {
      hadReceipts = true;
      conflicts += ReceiptEntry.hasConflict(record) ? 1 : 0;
    }
  }

  /** Returns whether the store may have been written by a version that stored no receipts. */
  public boolean lacksReceipts() {
    return hadWithdrawals && !hadReceipts;
  }

  /** Records the receipt of a withdrawal that such a version ended. Moves no money. */
  public void recordEarlierReceipt(Order withdrawal, Settlement receipt, long journalPosition) {
    ended.load(store, new UnsafeBuffer(receipt.account().toBytes()), 0, receipt.sequenceNumber());
    if (!ended.isEnded()) {
      ended.end(receipt, withdrawal.token(), withdrawal.amount());
      ended.store(store, journalPosition);
    }
    hadReceipts = true;
  }

  /** Credits an account. It may be the payer, so store the payer's record first. */
  private void credit(DirectBuffer account, int token, long amount, long journalPosition) {
    shards.pay(account, 0, token, amount, journalPosition);
  }

  /**
   * Replays the vote at the next journal position.
   *
   * @throws IllegalStateException as {@link Ledger#restoreVote}
   */
  public void restoreVote(WithdrawalOrderDecoder order) {
    changes.requireIntact();
    decideVote(order, true, replayVerdict);
    require(replayVerdict.hasChanged(), "vote");
    applyVote(order, changes.next());
  }

  /**
   * Replays the execution at the next journal position.
   *
   * @throws IllegalStateException as {@link Ledger#restoreVote}
   */
  public void restoreExecution(WithdrawalOrderDecoder order, DirectBuffer orderDigest) {
    changes.requireIntact();
    decideExecution(order, replayVerdict);
    require(replayVerdict.hasChanged(), "withdrawal");
    recordEquivocation(order, replayVerdict);
    lock(order, orderDigest, changes.next());
  }

  /**
   * Replays the settlement at the next journal position.
   *
   * @throws IllegalStateException as {@link Ledger#restoreVote}
   */
  public void restoreSettlement(SettlementDecoder receipt) {
    settle(receipt, replayVerdict);
    require(replayVerdict.hasChanged(), "settlement");
  }

  private void require(boolean isPossible, String what) {
    if (!isPossible) {
      throw new IllegalStateException(
          "no %s is possible at position %d".formatted(what, changes.position() + 1));
    }
  }

  private void recordEquivocation(WithdrawalOrderDecoder order, LedgerVerdict verdict) {
    if (verdict.isEquivocation()) {
      equivocations.record(
          verdict,
          OrderKind.WITHDRAWAL,
          order.buffer(),
          order.offset(),
          senderOffset(order),
          order.sequenceNumber());
    }
  }

  private static int senderOffset(WithdrawalOrderDecoder order) {
    return order.offset() + WithdrawalOrderDecoder.senderEncodingOffset();
  }

  private static int accountOffset(SettlementDecoder receipt) {
    return receipt.offset() + SettlementDecoder.accountEncodingOffset();
  }

  private static int orderDigestOffset(SettlementDecoder receipt) {
    return receipt.offset() + SettlementDecoder.orderDigestEncodingOffset();
  }
}
