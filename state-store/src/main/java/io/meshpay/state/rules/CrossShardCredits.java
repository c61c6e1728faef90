package io.meshpay.state.rules;

import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.shard.CreditResult;
import io.meshpay.state.shard.ReservationLog;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.shard.ShardCredit;
import io.meshpay.state.shard.ShardPostings;
import io.meshpay.state.store.AccountCursor;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.EntryReservations;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;

/**
 * The side of a {@link Ledger} that faces the relay between the shards of an authority. The payment
 * rules see shards only through the {@link ShardPort}.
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
  private final EntryReservations reservations;
  private final LedgerChangeTracker changes;
  private final ShardPort port;
  private final ShardEntries entries;
  private final ForeignCapacity capacity;
  private final AccountCursor payee = new AccountCursor();

  CrossShardCredits(
      PaymentRules rules, EntryReservations reservations, LedgerChangeTracker changes) {
    this.reservations = reservations;
    this.changes = changes;
    store = rules.store();
    tokens = rules.tokens();
    issuers = rules.issuers();
    port = rules.shards();
    shard = port.shard();
    entries = port.entries();
    capacity = port.capacity();
  }

  ForeignCapacity capacity() {
    return capacity;
  }

  /**
   * Takes over the reservations of earlier leaders. Call it at the start of each leadership, before
   * the first vote or {@link #report}. Thread-safe.
   *
   * @param records everything that earlier leaders have appended to their logs
   * @throws IllegalArgumentException if the records are truncated
   */
  public void lead(byte[] records, ReservationLog log) {
    port.lead(new PayeeReservations(store, shard.payees(), records, log));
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
        port.addToBalance(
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
      store.prefetch(postings.buffer(), postings.accountOffset(i), false);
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
    return port.outgoing();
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
    PayeeReservations current =
        Objects.requireNonNull(port.payeeReservations(), "the shard is not led");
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
}
