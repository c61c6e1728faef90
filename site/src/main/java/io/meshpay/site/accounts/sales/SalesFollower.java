package io.meshpay.site.accounts.sales;

import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.flow.ReceiptLookup;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.session.Waiting;
import io.meshpay.gateway.ledger.LedgerClock;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.KeyedLock;
import io.meshpay.gateway.site.SiteLedger;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.site.accounts.sales.SalesSite.StallAccount;
import io.meshpay.site.accounts.sales.index.SalesIndex;
import io.meshpay.site.accounts.sales.index.StallPayment;
import io.meshpay.site.accounts.sales.index.StallTotals;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the sales index of one stall equal to its account on the mesh.
 *
 * <p>Each round asks a quorum for the account's balance and sequence number. Unless the index
 * explains both, it reads the new history of all authorities in parallel. An authority cannot
 * invent a payment, because each has a certificate, and cannot hide or delay one, because the
 * others list it. Thaws and voided payouts change the balance without an entry in that history, so
 * they are looked up when a difference remains.
 *
 * <p>Recording is idempotent, and a checkpoint is saved only after its payments. A kill or a
 * restored ledger therefore only repeats reads.
 */
final class SalesFollower {
  /** A difference in fewer consecutive rounds is attributed to payments in flight. */
  static final int SUSPECT_ROUNDS_MAX = 3;

  private static final long READ_WAIT_MILLIS = 2_000;
  private static final long CHECKPOINT_MILLIS = TimeUnit.MINUTES.toMillis(1);
  private static final long RESCAN_NANOS = TimeUnit.MINUTES.toNanos(10);
  private static final int UNCONFIRMED_MAX = 256;

  private final StallAccount stall;
  private final int token;
  private final SalesIndex index;
  private final ClientCalls calls;
  private final StallHistory history;
  private final StallRecorder recorder;
  private final Executor readers;
  private final Waiting waiting;
  private final KeyedLock locks;
  private final LedgerClock clock;

  private final Map<String, Long> cursors = new ConcurrentHashMap<>();

  /** The authorities that are being read. A slow one keeps its reader over several rounds. */
  private final Set<String> reading = ConcurrentHashMap.newKeySet();

  /** The newest certificates recorded since the index last agreed with a quorum. */
  private final BlockingQueue<Certificate> unconfirmed = new ArrayBlockingQueue<>(UNCONFIRMED_MAX);

  private SalesIndex.Checkpoint saved;
  private long completeMillis;
  private @Nullable Long rescanNanos;
  private int suspectRounds;
  private @Nullable Signed previous;
  private volatile boolean isCurrent;
  private volatile long differenceUnits;

  /** The state of the account according to a quorum. */
  private record Signed(long ordersSent, long balanceUnits, boolean isAgreed) {
    boolean isExplainedBy(StallTotals totals) {
      return totals.ordersSent() == ordersSent && totals.balanceUnits() == balanceUnits;
    }

    boolean isAheadOf(StallTotals totals) {
      return totals.ordersSent() == ordersSent
          ? balanceUnits > totals.balanceUnits()
          : ordersSent > totals.ordersSent();
    }
  }

  SalesFollower(
      SalesSite site,
      StallAccount stall,
      SiteLedger ledger,
      ClientCalls calls,
      Executor readers,
      Waiting waiting)
      throws LedgerException {
    this.stall = stall;
    this.calls = calls;
    this.readers = readers;
    this.waiting = waiting;
    index = new SalesIndex(ledger.ledger());
    locks = ledger.locks();
    clock = ledger.clock();
    token = site.token().id();
    history = new StallHistory(calls::history, stall.key());
    recorder = new StallRecorder(site, stall, index, ledger, () -> calls.committee().issuers());
    saved = index.checkpoint(stall.id(), clock.wallMillis());
    completeMillis = saved.completeMillis();
    cursors.putAll(saved.cursors());
  }

  /** Returns whether the last round had a quorum, and no payment is known to be missing. */
  boolean isCurrent() {
    return isCurrent;
  }

  /** Returns the signed balance less that of the index if they differ persistently, or else 0. */
  long differenceUnits() {
    return differenceUnits;
  }

  /** Runs one round, after any that another thread is running. */
  IndexState round() throws IOException, LedgerException {
    try (var _ = locks.acquire("sales of " + stall.id())) {
      return compare();
    }
  }

  private IndexState compare() throws IOException, LedgerException {
    long startMillis = clock.wallMillis();
    Signed signed = query();
    boolean isQuiet = signed != null && signed.equals(previous);
    previous = signed;
    StallTotals totals = index.totals(stall.id());
    boolean isRead = true;
    if (signed == null || !isQuiet || !signed.isExplainedBy(totals)) {
      isRead = readAuthorities();
      totals = index.totals(stall.id());
    }
    if (signed == null) {
      isCurrent = false;
      return IndexState.INCOMPLETE;
    }
    if (signed.isAheadOf(totals)) {
      readUnlisted();
      totals = index.totals(stall.id());
    }
    boolean isBehind = signed.isAheadOf(totals);
    boolean isExplained = signed.isExplainedBy(totals);
    if (isExplained) {
      unconfirmed.clear();
    }
    // A busy stall's index is often ahead of the query, so that counts only while nothing moves.
    suspectRounds = isBehind || (isQuiet && !isExplained) ? suspectRounds + (isRead ? 1 : 0) : 0;
    boolean isStuck = suspectRounds >= SUSPECT_ROUNDS_MAX;
    differenceUnits = isStuck ? signed.balanceUnits() - totals.balanceUnits() : 0;
    isCurrent = !isBehind || (isRead && !isStuck);
    if (!isBehind || isStuck) {
      checkpoint(startMillis);
    }
    if (isStuck) {
      repair(isBehind);
    }
    if (isBehind || !isRead) {
      return IndexState.INCOMPLETE;
    }
    return isExplained && signed.isAgreed() ? IndexState.EXACT : IndexState.COMPLETE;
  }

  private @Nullable Signed query() throws IOException {
    return calls.query(stall.key()) instanceof QueryOutcome.Answered state
        ? new Signed(
            state.nextSequenceNumber(), state.balance(token).longValueExact(), state.isAgreed())
        : null;
  }

  /** Starts a read of every idle authority, and returns whether a quorum of them ended in time. */
  private boolean readAuthorities() throws IOException, LedgerException {
    Committee committee = calls.committee();
    List<CompletableFuture<Long>> reads = new ArrayList<>();
    for (int i = 0; i < committee.members().size(); i++) {
      if (reading.add(committee.members().get(i).name())) {
        reads.add(startRead(committee, i, completeMillis));
      }
    }
    long power = 0;
    try {
      while (!reads.isEmpty() && power < committee.quorum()) {
        waiting.await(
            CompletableFuture.anyOf(reads.toArray(CompletableFuture<?>[]::new)), READ_WAIT_MILLIS);
        int waitingBefore = reads.size();
        for (Iterator<CompletableFuture<Long>> each = reads.iterator(); each.hasNext(); ) {
          Future<Long> read = each.next();
          if (read.isDone()) {
            each.remove();
            power += read.get();
          }
        }
        if (reads.size() == waitingBefore) {
          break;
        }
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof LedgerException unavailable) {
        throw unavailable;
      }
      throw new IOException("cannot read the history of the stall " + stall.id(), e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the gateway is stopping");
    }
    return power >= committee.quorum();
  }

  private CompletableFuture<Long> startRead(
      Committee committee, int authority, long earliestMillis) {
    CompletableFuture<Long> power = new CompletableFuture<>();
    readers.execute(() -> {
      try {
        power.complete(read(committee, authority, earliestMillis));
      } catch (IOException | LedgerException | RuntimeException e) {
        power.completeExceptionally(e);
      }
    });
    return power;
  }

  /** Returns the authority's voting power if its new history was read to the end, or else 0. */
  private long read(Committee committee, int authority, long earliestMillis)
      throws IOException, LedgerException {
    AuthorityMember member = committee.members().get(authority);
    try {
      OptionalLong cursor =
          history.readAfter(
              authority,
              cursors.getOrDefault(member.name(), 0L),
              batch -> record(batch, earliestMillis));
      // After a committee change, the index may have been that of another member.
      if (cursor.isEmpty() || calls.committee().epoch() != committee.epoch()) {
        return 0;
      }
      cursors.put(member.name(), cursor.getAsLong());
      return member.votingPower();
    } finally {
      reading.remove(member.name());
    }
  }

  private void record(List<Certificate> batch, long earliestMillis) throws LedgerException {
    if (recorder.record(batch.stream().map(Certificate::order).toList(), earliestMillis) > 0) {
      for (Certificate certificate : batch) {
        while (!unconfirmed.offer(certificate)) {
          unconfirmed.poll();
        }
      }
    }
  }

  /** Records what has reached the account without a certificate in its history. */
  private void readUnlisted() throws IOException, LedgerException {
    Committee committee = calls.committee();
    List<ThawOrder> thaws = history.finalThaws(committee);
    if (calls.committee().epoch() == committee.epoch()) {
      for (ThawOrder thaw : thaws) {
        recorder.recordThaw(thaw, completeMillis);
      }
    }
    for (StallPayment payout : index.ofKind(stall.id(), StallPayment.Kind.PAYOUT)) {
      if (calls.findReceipt(stall.key(), payout.number()) instanceof ReceiptLookup.Found found
          && found.receipt().outcome() == Outcome.VOIDED) {
        long voidedMillis = TimeUnit.MICROSECONDS.toMillis(found.receipt().timestampMicros());
        recorder.recordVoided(payout, voidedMillis, completeMillis);
      }
    }
  }

  private void checkpoint(long nowMillis) throws LedgerException {
    completeMillis = nowMillis;
    if (Math.abs(nowMillis - saved.completeMillis()) >= CHECKPOINT_MILLIS) {
      SalesIndex.Checkpoint next = new SalesIndex.Checkpoint(nowMillis, Map.copyOf(cursors));
      index.save(stall.id(), next);
      saved = next;
    }
  }

  /**
   * If payments are missing, reads all history again, because an authority's positions change when
   * it downloads its history anew. If the index is ahead, an authority has listed a certificate
   * that the others never got. It is final, so they only need to receive it.
   */
  private void repair(boolean isBehind) throws IOException {
    if (!isBehind) {
      List<Certificate> certificates = new ArrayList<>();
      unconfirmed.drainTo(certificates);
      for (Certificate certificate : certificates) {
        var _ = calls.deliver(certificate);
      }
    } else if (rescanNanos == null || clock.nanos() - rescanNanos >= RESCAN_NANOS) {
      rescanNanos = clock.nanos();
      cursors.clear();
    }
  }
}
