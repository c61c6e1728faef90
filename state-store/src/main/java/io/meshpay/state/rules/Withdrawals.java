package io.meshpay.state.rules;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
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
 * What a {@link Ledger} does with payments that leave MeshPay.
 *
 * <p>A vote holds the amount back, as for any order. The certificate moves it from the payer's
 * balance to what is locked, so that he can go on paying. Then a gateway's receipt says what has
 * become of it: paid out, it is the gateway's, whose balance is below zero by what circulates;
 * voided, it is the payer's again. No clock has a say, and nothing else ends a lock.
 *
 * <p>An account has one withdrawal at a time. So an authority that lags needs no more room than
 * others: it executes the next one only when it has been brought the receipt of the last.
 *
 * <p>Gateways may sign contradicting receipts. Balances follow the one of lowest {@link
 * Settlement#rank}, whatever the order of arrival, so all authorities converge. Only receipts of
 * the rank that arrived first are acknowledged, so no two contradicting receipts both get a quorum.
 *
 * <p>For the ledger's thread. Receipts, like orders, are verified before.
 */
public final class Withdrawals {
  private final AccountStore store;
  private final PaymentRules rules;
  private final StateDigest digest;
  private final EquivocationLog equivocations;
  private final EntryReservations room;
  private final Changes changes;

  private final AccountCursor payer = new AccountCursor();
  private final AccountCursor credited = new AccountCursor();
  private final WithdrawalEntry entry = new WithdrawalEntry();
  private final ReceiptEntry ended = new ReceiptEntry();
  private final Int128 units = new Int128();
  private final ReserveShares shares = new ReserveShares();
  private long conflicts;
  private boolean hadWithdrawals;
  private boolean hadReceipts;

  /** For changes that nobody waits for a verdict on. */
  private final Verdict restored = new Verdict();

  Withdrawals(
      AccountStore store,
      PaymentRules rules,
      StateDigest digest,
      EquivocationLog equivocations,
      EntryReservations room,
      Changes changes) {
    this.store = store;
    this.rules = rules;
    this.digest = digest;
    this.equivocations = equivocations;
    this.room = room;
    this.changes = changes;
  }

  /**
   * Decides on a vote, as {@link Ledger#vote} does. After CONFLICTING_ORDER come
   * WITHDRAWAL_UNDER_WAY, INSUFFICIENT_BALANCE and ACCOUNTS_FULL.
   *
   * @param order the whole 277 bytes as they were verified
   */
  public void vote(WithdrawalOrderDecoder order, Verdict verdict) {
    changes.requireIntact();
    decideVote(order, verdict);
    recordEquivocation(order, verdict);
    if (verdict.hasChanged()) {
      if (room.isInReserve()) {
        shares.use(PublicKey.read(order.buffer(), senderOffset(order)));
      }
      pend(order, changes.countVote());
    }
  }

  private void decideVote(WithdrawalOrderDecoder order, Verdict verdict) {
    DirectBuffer buffer = order.buffer();
    int sender = senderOffset(order);
    if (!rules.isPayable(order.token(), order.amount(), verdict)) {
      return;
    }
    payer.load(store, buffer, sender, (int) order.token());
    if (!PaymentRules.isNext(payer, order.sequenceNumber(), verdict)) {
      return;
    }
    if (payer.head().hasPending()) {
      PaymentRules.decideRepeat(
          store, OrderKind.WITHDRAWAL, buffer, order.offset(), payer.head(), verdict);
      return;
    }
    TransferOrderDecoder favourite = rules.favourites().of(buffer, sender, order.sequenceNumber());
    if (favourite != null && rules.isVotable(store, favourite)) {
      verdict.refuseInFavourOf(favourite);
      return;
    }
    entry.load(store, buffer, sender);
    payer.balance().readBalance(units);
    if (entry.isCertified()) {
      verdict.refuse(ErrorCode.WITHDRAWAL_UNDER_WAY, entry.number());
    } else if (units.compareTo(order.amount()) < 0) {
      verdict.refuse(ErrorCode.INSUFFICIENT_BALANCE, units.clampToLong());
    } else if (!room.hasRoomForWithdrawal(entry.isThere() ? 1 : 2)
        || (room.isInReserve() && !shares.isLeft(PublicKey.read(buffer, sender)))) {
      verdict.refuse(ErrorCode.ACCOUNTS_FULL, 0);
    } else {
      verdict.accept(true);
    }
  }

  private void pend(WithdrawalOrderDecoder order, long journalPosition) {
    DirectBuffer buffer = order.buffer();
    int sender = senderOffset(order);
    changes.begin();
    entry.pend(order);
    entry.store(store, buffer, sender, journalPosition);
    ended.load(store, buffer, sender, order.sequenceNumber());
    ended.store(store, journalPosition);
    PendingOrder.put(order, payer.head());
    payer.storeHead(store, buffer, sender, journalPosition);
    changes.end();
  }

  /**
   * Executes a certified withdrawal, as {@link Ledger#execute} does. It is refused with
   * WITHDRAWAL_UNDER_WAY as well, until the receipt of the one before is there.
   *
   * @param orderDigest the order's, from 0
   */
  public void execute(WithdrawalOrderDecoder order, DirectBuffer orderDigest, Verdict verdict) {
    changes.requireIntact();
    decideExecution(order, verdict);
    recordEquivocation(order, verdict);
    if (verdict.hasChanged()) {
      lock(order, orderDigest, changes.countExecution());
    }
  }

  private void decideExecution(WithdrawalOrderDecoder order, Verdict verdict) {
    DirectBuffer buffer = order.buffer();
    int sender = senderOffset(order);
    long number = order.sequenceNumber();
    if (!rules.isExecutable(order.token(), order.amount(), number, verdict)) {
      return;
    }
    payer.load(store, buffer, sender, (int) order.token());
    if (!PaymentRules.isTurn(payer.head(), number, verdict)) {
      return;
    }
    entry.load(store, buffer, sender);
    if (entry.isCertified()) {
      verdict.refuse(ErrorCode.WITHDRAWAL_UNDER_WAY, entry.number());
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
    if (payer.head().reservesEntry()) {
      room.release();
    }
    changes.addAccounts(payer.isKnown() ? 0 : 1);
    PaymentChange.endTurn(buffer, sender, payer.head(), digest);
    move(buffer, sender, -order.amount(), order.amount());
    entry.certify(order, orderDigest);
    entry.store(store, buffer, sender, journalPosition);
    payer.storeAll(store, buffer, sender, journalPosition);
    changes.end();
  }

  /** Adds to the payer's balance, and to what is locked. */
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
   * Ends a withdrawal as a gateway's receipt says. Refusals: MISSING_PREDECESSOR, if its
   * certificate wasn't executed; UNKNOWN_WITHDRAWAL, if that was for another order, or with the
   * detail {@link Settlement#CONTRADICTED} if a contradicting receipt came first. That refusal may
   * come with a change, which the caller must journal.
   *
   * @param receipt of a gateway of the committee
   */
  public void settle(SettlementDecoder receipt, Verdict verdict) {
    changes.requireIntact();
    Settlement given = Settlement.readBlock(receipt.buffer(), receipt.offset());
    DirectBuffer buffer = receipt.buffer();
    int account = accountOffset(receipt);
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
    } else if (entry.isThere() && (!entry.isCertified() || number < entry.number())) {
      // It ended under a version that kept no receipts, in a pruned segment. Its payer cannot
      // withdraw again without an acknowledgement; no gateway pays on an acknowledgement alone.
      verdict.accept(false);
    } else if (!entry.isCertified()
        || number != entry.number()
        || !entry.isOf(buffer, orderDigestOffset(receipt))) {
      verdict.refuse(ErrorCode.UNKNOWN_WITHDRAWAL, 0);
    } else {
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

  /** Takes a further receipt of the withdrawal whose entry is loaded. */
  private void settleAgain(Settlement receipt, Verdict verdict) {
    Settlement prevailing = ended.receipt(receipt.account(), receipt.sequenceNumber());
    if (!receipt.orderDigest().equals(prevailing.orderDigest())) {
      verdict.refuse(ErrorCode.UNKNOWN_WITHDRAWAL, 0);
    } else if (receipt.rank() == ended.firstRank()) {
      verdict.accept(false);
    } else {
      // One pair is proof enough, which also bounds what a gateway can add to the journal.
      boolean isNews = receipt.supersedes(prevailing) || !ended.hasConflict();
      verdict.refuseContradicted(isNews);
      if (isNews) {
        recordConflict(receipt, prevailing, changes.next());
      }
    }
  }

  private void recordConflict(Settlement receipt, Settlement prevailing, long journalPosition) {
    changes.begin();
    if (receipt.supersedes(prevailing)) {
      credit(beneficiary(prevailing), ended.token(), -ended.amount(), journalPosition);
      credit(beneficiary(receipt), ended.token(), ended.amount(), journalPosition);
      ended.prevail(receipt);
    }
    conflicts += ended.hasConflict() ? 0 : 1;
    ended.markConflict();
    ended.store(store, journalPosition);
    changes.end();
  }

  /** The account that a receipt gives the locked amount to. */
  private DirectBuffer beneficiary(Settlement receipt) {
    return receipt.outcome() == Outcome.SETTLED
        ? rules.issuers().account(receipt.gateway())
        : new UnsafeBuffer(receipt.account().toBytes());
  }

  /** The prevailing receipt of a withdrawal; null if this authority knows of none. */
  public @Nullable Settlement receipt(PublicKey account, long sequenceNumber) {
    changes.requireIntact();
    ended.load(store, new UnsafeBuffer(account.toBytes()), 0, sequenceNumber);
    return ended.isEnded() ? ended.receipt(account, sequenceNumber) : null;
  }

  /** How many withdrawals since genesis have contradicting receipts. */
  public long conflicts() {
    return conflicts;
  }

  /** Takes note of an entry that the store holds when the ledger is opened. */
  void countEntry(int slot, AccountRecord record) {
    hadWithdrawals |= slot == AccountStore.WITHDRAWAL_SLOT;
    if (slot == AccountStore.RECEIPT_SLOT) {
      hadReceipts = true;
      conflicts += ReceiptEntry.hasConflict(record) ? 1 : 0;
    }
  }

  /** Whether the store may have been written by a version that kept no receipts. */
  public boolean lacksReceipts() {
    return hadWithdrawals && !hadReceipts;
  }

  /** Records the receipt with which such a version ended a withdrawal. Moves no money. */
  public void recordEarlierReceipt(Order withdrawal, Settlement receipt, long journalPosition) {
    ended.load(store, new UnsafeBuffer(receipt.account().toBytes()), 0, receipt.sequenceNumber());
    if (!ended.isEnded()) {
      ended.end(receipt, withdrawal.token(), withdrawal.amount());
      ended.store(store, journalPosition);
    }
    hadReceipts = true;
  }

  /** The account may be the payer, whose record must therefore be stored before. */
  private void credit(DirectBuffer account, int token, long amount, long journalPosition) {
    credited.load(store, account, 0, token);
    credited.balance().readBalance(units);
    PaymentChange.replaceBalance(account, 0, credited.balance(), units.add(amount), digest);
    credited.storeBalance(store, account, 0, journalPosition);
  }

  /**
   * Repeats the vote that the journal holds at the next position.
   *
   * @throws IllegalStateException as {@link Ledger#restoreVote}
   */
  public void restoreVote(WithdrawalOrderDecoder order) {
    changes.requireIntact();
    decideVote(order, restored);
    // Whether there was room is for that day to say.
    boolean isGiven = restored.hasChanged() || restored.error() == ErrorCode.ACCOUNTS_FULL;
    require(isGiven, "vote");
    pend(order, changes.next());
  }

  /**
   * Repeats the execution that the journal holds at the next position.
   *
   * @throws IllegalStateException as {@link Ledger#restoreVote}
   */
  public void restoreExecution(WithdrawalOrderDecoder order, DirectBuffer orderDigest) {
    changes.requireIntact();
    decideExecution(order, restored);
    require(restored.hasChanged(), "withdrawal");
    recordEquivocation(order, restored);
    lock(order, orderDigest, changes.next());
  }

  /**
   * Repeats the end of a withdrawal that the journal holds at the next position.
   *
   * @throws IllegalStateException as {@link Ledger#restoreVote}
   */
  public void restoreSettlement(SettlementDecoder receipt) {
    settle(receipt, restored);
    require(restored.hasChanged(), "end of a withdrawal");
  }

  private void require(boolean isPossible, String what) {
    if (!isPossible) {
      throw new IllegalStateException(
          "no %s is possible at position %d".formatted(what, changes.position() + 1));
    }
  }

  private void recordEquivocation(WithdrawalOrderDecoder order, Verdict verdict) {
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
