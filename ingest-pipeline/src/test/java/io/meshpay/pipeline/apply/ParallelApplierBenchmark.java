package io.meshpay.pipeline.apply;

import io.meshpay.pipeline.TempJournalDirectory;
import io.meshpay.pipeline.commit.LocalCommit;
import io.meshpay.pipeline.lanes.WorkSharingPool;
import io.meshpay.pipeline.metrics.PipelineCounters;
import io.meshpay.pipeline.metrics.PipelineTimings;
import io.meshpay.pipeline.request.RequestKind;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.sbe.TransferOrderEncoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.rules.AccountView;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.TokenSet;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.ChronicleAccountStore;
import io.meshpay.state.store.WriteBackAccountStore;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the apply thread's time per payment by number of helper threads, with batches of 256
 * votes followed by 256 executions. Each helper needs its own core.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 8, time = 2)
@Measurement(iterations = 8, time = 2)
@Fork(1)
public class ParallelApplierBenchmark {
  private static final int BATCH = 256;

  @Param({"0", "1"})
  public int helpers;

  @Param({"10000", "1000000"})
  public int accounts;

  private final SplittableRandom random = new SplittableRandom(1);
  private final Slot[] batch = new Slot[BATCH];
  private final TransferOrderEncoder encoder = new TransferOrderEncoder();
  private final TempJournalDirectory folder = new TempJournalDirectory(UnaryOperator.identity());
  private long[] sequenceNumbers = {};
  private @Nullable WorkSharingPool pool;
  private @Nullable AccountStore store;
  private @Nullable ApplyStage stage;

  @Setup
  public void fill() throws IOException {
    AccountStore opened =
        new WriteBackAccountStore(
            ChronicleAccountStore.inMemory(accounts),
            Math.min(WriteBackAccountStore.CACHE_CELLS_MAX, 4 * Integer.highestOneBit(accounts)));
    TokenSet tokens = TokenSet.of(TestCommittee.USD);
    Ledger ledger = new Ledger(opened, tokens, (account, offset) -> true);
    UnsafeBuffer key = new UnsafeBuffer(new byte[PublicKey.BYTES]);
    for (int account = 0; account < accounts; account++) {
      putKey(key, 0, account);
      ledger.credit(key, 0, TestCommittee.USD, 1L << 40);
    }
    Arrays.setAll(batch, i -> new Slot(new UnsafeBuffer(new byte[TransferOrder.BYTES])));
    for (Slot slot : batch) {
      encoder.wrap(slot.message, 0).token(TestCommittee.USD).amount(1);
    }
    sequenceNumbers = new long[accounts];
    store = opened;
    WorkSharingPool called =
        new WorkSharingPool(helpers, 1, 10_000, Thread.ofPlatform().daemon().factory());
    pool = called;
    Journal journal = folder.openLarge(TempJournalDirectory.identity(TestCommittee.of(1, 1, 1, 1)));
    ApplyStage applying =
        new ApplyStage(
            ledger,
            journal,
            new LocalCommit(journal),
            new RequestApplier(ledger, journal, new AccountView(tokens), new PipelineCounters()),
            new ParallelApplier(ledger, BATCH, called),
            new PipelineTimings(System::nanoTime, true));
    applying.setVoting(true);
    stage = applying;
  }

  /** Writes a pseudo-random key, in which each word depends on all bits of the account number. */
  private static void putKey(UnsafeBuffer buffer, int offset, int account) {
    for (int at = 0; at < PublicKey.BYTES; at += Long.BYTES) {
      long mixed = (account * 32L + at + 1) * 0x9e3779b97f4a7c15L;
      buffer.putLong(offset + at, mixed ^ (mixed >>> 32), ByteOrder.LITTLE_ENDIAN);
    }
  }

  /**
   * Prepares a batch with distinct payers, because a payer's second order would have to wait for
   * the first.
   */
  @Setup(Level.Invocation)
  public void nextPayments() {
    int firstPayer = random.nextInt(accounts - BATCH);
    for (int i = 0; i < BATCH; i++) {
      UnsafeBuffer message = batch[i].message;
      putKey(message, TransferOrderDecoder.senderEncodingOffset(), firstPayer + i);
      putKey(message, TransferOrderDecoder.recipientEncodingOffset(), random.nextInt(accounts));
      encoder.wrap(message, 0).sequenceNumber(sequenceNumbers[firstPayer + i]++);
    }
  }

  @Benchmark
  @OperationsPerInvocation(BATCH)
  public void pay() {
    apply(RequestKind.TRANSFER);
    apply(RequestKind.CONFIRMATION);
  }

  private void apply(RequestKind kind) {
    for (Slot slot : batch) {
      slot.kind = kind;
    }
    Objects.requireNonNull(stage).handle(batch, BATCH);
    for (Slot slot : batch) {
      if (!slot.hasChange) {
        throw new IllegalStateException("not paid: " + slot.refusal);
      }
    }
  }

  @TearDown
  public void close() {
    Objects.requireNonNull(pool).close();
    Objects.requireNonNull(store).close();
    folder.delete();
  }
}
