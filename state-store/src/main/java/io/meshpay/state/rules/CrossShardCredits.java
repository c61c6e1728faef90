package io.meshpay.state.rules;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.shard.CreditResult;
import io.meshpay.state.shard.ReservationLog;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.shard.ShardCredit;
import io.meshpay.state.shard.ShardPostings;
import io.meshpay.state.store.AccountCursor;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.EntryReservations;
import io.meshpay.state.store.Int128;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link Ledger} that moves money between the shards of an authority.
 *
 * <p>The payer's shard debits at once and records a posting for each foreign beneficiary in the
 * same journal record, which makes the journal a transactional outbox. A relay delivers those
 * postings as {@link ShardCredit}s, at least once. Each credit names its predecessor, and the
 * destination keeps a watermark for each source in its store, so it applies each credit exactly
 * once and in order. Like an execution, a credit is never refused for funds, keys or capacity.
 *
 * <p>The relay also carries capacity feedback: it passes a {@link #query} to the destination's
 * {@link #report}, and the result to {@link #accept}. {@link EntryReservations} has the rule.
 *
 * <p>Use only on the ledger's thread, unless a method says otherwise.
 */
public final class CrossShardCredits {
  private final AccountStore store;
  private final Shard shard;
  private final TokenSet tokens;
  private final Issuers issuers;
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

  CrossShardCredits(
      AccountStore store,
      PaymentRules rules,
      StateDigest digest,
      EntryReservations reservations,
      LedgerChangeTracker changes) {
    this.store = store;
    this.shard = rules.shard();
    this.tokens = rules.tokens();
    this.issuers = rules.issuers();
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

  /**
   * Takes over the reservations of earlier leaders. Call it at the start of each leadership, before
   * the first vote or {@link #report}. Thread-safe.
   *
   * @param records everything that earlier leaders have appended to their logs
   * @throws IllegalArgumentException if the records are truncated
   */
  public void lead(byte[] records, ReservationLog log) {
    payeeReservations = new PayeeReservations(store, shard.payees(), records, log);
  }

  /**
   * Applies the next credit of its source.
   *
   * @throws IllegalArgumentException if the credit is not for this shard; nothing has changed
   */
  public CreditResult apply(ShardCredit credit) {
    CreditResult result = apply(credit.source(), credit.position(), credit.postings());
    if (result == CreditResult.APPLIED && credit.hasCertificate()) {
      grantQuota(credit.buffer(), credit.orderOffset(), credit.postings());
    }
    return result;
  }

  /**
   * Completes the credit that was just applied for the transfer order at {@code offset}: if the
   * payer is a gateway, the payee gets its {@link EntryQuota}.
   */
  public void grantQuota(DirectBuffer order, int offset, ShardPostings postings) {
    if (postings.amount(0) != 0
        && issuers.has(order, offset + TransferOrderDecoder.senderEncodingOffset())) {
      changes.begin();
      payee.load(store, postings.buffer(), postings.accountOffset(0), postings.token(0));
      EntryQuota.add(payee.balance(), EntryQuota.PER_CREDIT);
      payee.storeBalance(store, postings.buffer(), postings.accountOffset(0), changes.position());
      changes.end();
    }
  }

  private CreditResult apply(int source, long sourcePosition, ShardPostings postings) {
    changes.requireIntact();
    requireOwn(source, postings);
    long watermark = entries.watermark(source);
    if (sourcePosition <= watermark) {
      return CreditResult.DUPLICATE;
    }
    if (postings.previous(0) != watermark) {
      return CreditResult.GAP;
    }
    changes.begin();
    long position = changes.next();
    for (int i = 0; i < postings.count(); i++) {
      if (postings.amount(i) != 0) {
        addToBalance(
            postings.buffer(),
            postings.accountOffset(i),
            postings.token(i),
            postings.amount(i),
            position);
      }
    }
    entries.receive(source, sourcePosition, postings.count(), position);
    changes.end();
    return CreditResult.APPLIED;
  }

  private void requireOwn(int source, ShardPostings postings) {
    boolean isOwn = source < shard.count() && postings.destination(0) == shard.index();
    for (int i = 0; i < postings.count(); i++) {
      isOwn &=
          shard.owns(postings.buffer(), postings.accountOffset(i))
              && tokens.contains(postings.token(i));
    }
    if (!isOwn) {
      throw new IllegalArgumentException(
          "a credit from shard %d is not for the accounts and tokens of %s"
              .formatted(source, shard));
    }
  }

  /**
   * Replays the credit at the next journal position.
   *
   * @throws IllegalStateException as {@link Ledger#restoreVote}
   */
  public void restore(ShardCredit credit) {
    restore(credit.source(), credit.position(), credit.postings());
    if (credit.hasCertificate()) {
      grantQuota(credit.buffer(), credit.orderOffset(), credit.postings());
    }
  }

  /**
   * Like {@link #restore(ShardCredit)}, for the fields of a CREDIT record; see {@link #grantQuota}.
   */
  public void restore(int source, long sourcePosition, ShardPostings postings) {
    String problem = "no credit is possible at position ";
    try {
      if (apply(source, sourcePosition, postings) != CreditResult.APPLIED) {
        throw new IllegalStateException(problem + (changes.position() + 1));
      }
    } catch (IllegalArgumentException e) {
      throw new IllegalStateException(problem + (changes.position() + 1), e);
    }
  }

  /** Prefetches the beneficiaries of a credit into the CPU cache. Changes no state. */
  public void prefetch(ShardPostings postings) {
    for (int i = 0; i < postings.count(); i++) {
      store.prefetch(postings.buffer(), postings.accountOffset(i));
    }
  }

  /** Returns the source's position of the last credit that was applied from it, or 0. */
  public long watermark(int source) {
    return entries.watermark(source);
  }

  /**
   * Returns the position of the last change with a credit for a shard, or 0. All credits are
   * delivered when it equals that shard's {@link #watermark} for this one.
   */
  public long lastSent(int destination) {
    return entries.lastSent(destination);
  }

  /** Returns the postings of the latest change; valid until the next change. */
  public ShardPostings outgoing() {
    return outgoingPosition == changes.position() ? outgoing : ShardPostings.NONE;
  }

  /**
   * Checks that the change that was just replayed had the recorded postings.
   *
   * @throws IllegalStateException as {@link Ledger#restoreVote}
   */
  public void requireOutgoing(ShardPostings recorded) {
    if (!outgoing().matches(recorded)) {
      throw new IllegalStateException(
          "the postings at position " + changes.position() + " do not follow from the change");
    }
  }

  /** Returns whether a vote is waiting for a report of this shard. Thread-safe. */
  public boolean wantsReport(int destination) {
    return capacity.wantsReport(destination);
  }

  /** Returns the request for a shard's {@link #report}. Thread-safe. */
  public byte[] query(int destination) {
    return capacity.query(destination).toBytes();
  }

  /**
   * Answers another shard's {@link #query}, and reserves entries for the new payees in it while
   * there is room. Send the answer only after the ledger's current position is committed.
   *
   * @return completes once the reservations are committed
   * @throws IllegalArgumentException if the query is malformed or not for this shard; nothing has
   *     changed
   */
  public CompletableFuture<byte[]> report(byte[] query) {
    changes.requireIntact();
    CapacityMessage asked = CapacityMessage.parse(query, shard);
    PayeeReservations current = Objects.requireNonNull(payeeReservations, "the shard is not led");
    if (current.isStale()) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("the leadership of " + shard + " has ended"));
    }
    List<CapacityMessage.Question> answers = new ArrayList<>();
    for (CapacityMessage.Question question : asked.questions()) {
      answers.add(question.answer(covers(question, current)));
    }
    byte[] report =
        new CapacityMessage(
                shard.index(),
                asked.sender(),
                changes.position(),
                entries.received(asked.sender()),
                reservations.growth(),
                answers)
            .toBytes();
    return current.commit().thenApply(_ -> report);
  }

  private boolean covers(CapacityMessage.Question question, PayeeReservations current) {
    CapacityMessage.Pair pair = question.pair();
    if (!tokens.contains(pair.token()) || !shard.owns(pair.account())) {
      return false;
    }
    return hasPair(pair.account(), pair.token())
        || current.reserve(
            pair, question.claimant(), reservations.hasRoomForTransfer(question.isFromGateway()));
  }

  private boolean hasPair(PublicKey account, int token) {
    payee.load(store, ThawRules.key(account), 0, token);
    return payee.hasPair();
  }

  /**
   * Takes a shard's {@link #report}. Reports may be lost, late or repeated. Thread-safe.
   *
   * @throws IllegalArgumentException if the report is malformed or not for this shard
   */
  public void accept(byte[] report) {
    capacity.accept(CapacityMessage.parse(report, shard));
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

  ForeignCapacity capacity() {
    return capacity;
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

  private void addToBalance(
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
  void post(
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
}
