package io.meshpay.pipeline;

import io.meshpay.pipeline.driver.DisruptorDriver;
import io.meshpay.pipeline.metrics.PipelineTimings;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.treehead.TreeHead;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalFailedException;
import io.meshpay.state.journal.write.JournalSync;
import io.meshpay.state.rules.AccountView;
import io.meshpay.state.rules.Issuers;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.TokenSet;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.testing.Await;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A test fixture that runs the first authority's pipeline over an in-memory ledger, with one link
 * to it.
 */
public final class PipelineFixture implements AutoCloseable {
  static final int MESSAGE_BYTES_MAX = 4096;

  /** A ring of 4,096 slots, batches of at most 256 requests, and one signature per vote. */
  static final PipelineLimits USUAL_LIMITS =
      new PipelineLimits(4096, MESSAGE_BYTES_MAX, 256, 1, false);

  private static final TokenSet TOKENS = TokenSet.of(TestCommittee.USD);

  /** The index of the payer whose key is also the gateway's. */
  static final int GATEWAY = 9;

  static final TestCommittee COMMITTEE =
      TestCommittee.of(1, 1, 1, 1).withGateways(payer(GATEWAY).publicKey());

  final TestCommittee committee;
  final RecordingLink link = new RecordingLink(MESSAGE_BYTES_MAX);
  final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  final CompletableFuture<JournalFailedException> diskFailure = new CompletableFuture<>();
  final Pipeline pipeline;
  final FrameReceiver receiver;
  private final TempJournalDirectory folder;
  final Journal journal;

  PipelineFixture() {
    this(USUAL_LIMITS, new HeapAccountStore(1000));
  }

  PipelineFixture(PipelineTimings timings) {
    this(
        USUAL_LIMITS,
        COMMITTEE,
        opening(new HeapAccountStore(1000)),
        new TempJournalDirectory(UnaryOperator.identity()),
        TempJournalDirectory::open,
        timings,
        usualThreads());
  }

  PipelineFixture(PipelineLimits limits, AccountStore store) {
    this(limits, store, UnaryOperator.identity());
  }

  /**
   * Starts a pipeline.
   *
   * @param disk wraps the journal's directory, for example to inject faults
   */
  PipelineFixture(PipelineLimits limits, AccountStore store, UnaryOperator<Disk> disk) {
    this(
        limits,
        COMMITTEE,
        opening(store),
        new TempJournalDirectory(disk),
        TempJournalDirectory::open,
        timings(),
        usualThreads());
  }

  /** Starts the first authority of another committee. */
  static PipelineFixture of(TestCommittee committee, Ledger ledger) {
    return new PipelineFixture(
        limits(false),
        committee,
        ledger,
        new TempJournalDirectory(UnaryOperator.identity()),
        TempJournalDirectory::open,
        timings(),
        usualThreads());
  }

  /** Starts a pipeline whose threads come from the given factory. */
  static PipelineFixture withThreads(ThreadFactory threads) {
    return new PipelineFixture(
        USUAL_LIMITS,
        COMMITTEE,
        opening(new HeapAccountStore(1000)),
        new TempJournalDirectory(UnaryOperator.identity()),
        TempJournalDirectory::open,
        timings(),
        threads);
  }

  /** Starts a pipeline whose journal fsyncs only at intervals of the given clock. */
  static PipelineFixture withIntervals(LongSupplier nanoClock) {
    return new PipelineFixture(
        USUAL_LIMITS,
        COMMITTEE,
        opening(new HeapAccountStore(1000)),
        new TempJournalDirectory(UnaryOperator.identity()),
        (folder, identity) -> folder.open(identity, JournalSync.INTERVAL, nanoClock),
        timings(),
        usualThreads());
  }

  /** Returns the limits for a machine with few or with many cores. */
  static PipelineLimits limits(boolean journalHasThread) {
    return new PipelineLimits(256, MESSAGE_BYTES_MAX, 256, 64, journalHasThread);
  }

  public static ThreadFactory usualThreads() {
    return Thread.ofPlatform().daemon().name("pipeline-", 0).factory();
  }

  private static PipelineTimings timings() {
    return new PipelineTimings(System::nanoTime, true);
  }

  private PipelineFixture(
      PipelineLimits limits,
      TestCommittee committee,
      Ledger ledger,
      TempJournalDirectory folder,
      BiFunction<TempJournalDirectory, JournalIdentity, Journal> opening,
      PipelineTimings timings,
      ThreadFactory threads) {
    this.committee = committee;
    this.folder = folder;
    journal = opening.apply(folder, TempJournalDirectory.identity(committee));
    pipeline =
        new Pipeline(
            new AuthorityIdentity(committee.committee(), 0, committee.memberKey(0)),
            SignatureVerifiers.best(),
            new PipelineState(ledger, journal, new AccountView(TOKENS)),
            limits,
            new PipelineRuntime(
                () -> TestCommittee.NOW_MICROS,
                timings,
                plan -> new DisruptorDriver(plan, threads, null)),
            new FailureListeners(diskFailure::complete, failure::complete));
    receiver = pipeline.receiver(Map.of());
    pipeline.start();
    pipeline.setVoting(true);
  }

  /** Returns a ledger with the opening balances. */
  static Ledger opening(AccountStore store) {
    Issuers gateways = Issuers.of(List.of(payer(GATEWAY).publicKey()));
    Ledger ledger = new Ledger(store, TOKENS, gateways, AccountKeys::isAcceptable);
    for (int payer = 0; payer < 10; payer++) {
      credit(ledger, TestCommittee.key(payer).publicKey(), 1000);
    }
    return ledger;
  }

  static void credit(Ledger ledger, PublicKey account, long amount) {
    UnsafeBuffer key = new UnsafeBuffer(account.toBytes());
    ledger.credit(key, 0, TestCommittee.USD, amount);
  }

  /** Returns the reason why the journal is out of space, or null if it is not. */
  @Nullable IOException spaceFailure() {
    return journal.allocationFailure();
  }

  /** Returns the key of payer 0 to 9, each of which starts with 1,000 units. */
  static SigningKey payer(int number) {
    return TestCommittee.key(number);
  }

  void send(Message message) {
    ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    int length = MessageCodec.encode(message, buffer, 0);
    receiver.onFrame(link, buffer, 0, length);
  }

  void send(byte[] bytes) {
    receiver.onFrame(link, new UnsafeBuffer(bytes), 0, bytes.length);
  }

  Message request(Message message) throws InterruptedException, MalformedMessageException {
    send(message);
    return link.take();
  }

  /** Returns the certificates that the journal has durably. */
  List<Certificate> executed() throws IOException {
    return folder.certificates(TempJournalDirectory.identity(committee), journal.durablePosition());
  }

  /** Returns the head of the journal's Merkle tree. */
  TreeHead treeHead() throws Exception {
    return pipeline.treeHead().get(20, TimeUnit.SECONDS);
  }

  /**
   * Returns a summary of the whole state: the state digest, and the number of changes, which
   * includes votes. On return, all earlier requests have been answered, counted and timed.
   */
  String state() throws InterruptedException {
    try {
      String state = readState();
      Await.until(() -> pipeline.depth() == 0);
      return state;
    } catch (ExecutionException e) {
      throw new AssertionError(e);
    }
  }

  private String readState() throws InterruptedException, ExecutionException {
    return pipeline
        .read(ledger -> {
          UnsafeBuffer digest = new UnsafeBuffer(new byte[Digest.BYTES]);
          ledger.copyStateDigest(digest, 0);
          return Digest.read(digest, 0)
              + " after "
              + ledger.journalPosition()
              + " changes of "
              + ledger.accounts()
              + " accounts";
        })
        .get();
  }

  @Override
  public void close() {
    pipeline.close();
    folder.delete();
  }
}
