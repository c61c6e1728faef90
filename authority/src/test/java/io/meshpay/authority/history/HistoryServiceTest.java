package io.meshpay.authority.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.AuditFixture;
import io.meshpay.authority.AuthorityFixture;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.peer.sync.AntiEntropy;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.core.data.OpenedStorage;
import io.meshpay.node.run.RetrySchedule;
import io.meshpay.pipeline.commit.NotLeaderException;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.ExecutionsRequest;
import io.meshpay.protocol.message.ExecutionsResponse;
import io.meshpay.protocol.message.HistoryRequest;
import io.meshpay.protocol.message.HistoryResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.SettlementRequest;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.message.SyncResponse;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.transport.Link;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.DiskFaults;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalEnvironment;
import io.meshpay.state.journal.write.JournalSettings;
import io.meshpay.state.journal.write.JournalSync;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.LedgerVerdict;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.shard.ShardCredit;
import io.meshpay.state.shard.ShardPostings;
import io.meshpay.testing.Await;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the history service on a real state, with injected transient failures. */
@Timeout(60)
final class HistoryServiceTest {
  private static final int BYTES_MAX = 1 << 16;

  @TempDir Path temporary;
  private final BlockingQueue<Message> answers = new LinkedBlockingQueue<>();
  private AuthorityFixture folder;
  private AuditFixture fixture;
  private DataDirectory directory;
  private OpenedStorage state;
  private final DiskFaults journalFaults = new DiskFaults();
  private final DiskFaults indexFaults = new DiskFaults();
  private Disk journalDisk;
  private Disk indexDisk;
  private HistoryService service;
  private int messageBytesMax = BYTES_MAX;
  private volatile boolean isStopped;
  private volatile boolean isDeposed;
  private final AtomicLong nanos = new AtomicLong();

  @BeforeEach
  void open() throws Exception {
    folder = new AuthorityFixture(temporary);
    fixture = new AuditFixture(folder);
    directory = folder.openData();
    state = folder.openState(directory, folder.config);
    journalDisk = journalFaults.wrap(state.rebuild().journal());
    indexDisk = indexFaults.wrap(directory.history());
    start(this::openHistory);
  }

  private void start(HistoryService.ReaderFactory readers) throws IOException {
    service =
        new HistoryService(
            "authority-1",
            readers,
            new StoredEpochs(
                folder.committee,
                new EpochDirectories(DataDirectory.DISK, folder.config.data(), 1),
                null,
                false),
            this::read,
            () -> isStopped,
            state.tokens(),
            messageBytesMax,
            nanos::get);
    service.start();
  }

  private HistoryReader openHistory() throws IOException {
    return HistoryReader.open(
        indexDisk,
        journalDisk,
        null,
        state.rebuild().identity(),
        state.journal(),
        Executors.newSingleThreadExecutor());
  }

  private void waitSeconds(long seconds) {
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
  }

  private <T> CompletableFuture<T> read(Function<Ledger, T> read, Consumer<T> use) {
    if (isDeposed) {
      return CompletableFuture.failedFuture(new NotLeaderException());
    }
    T value = read.apply(state.ledger());
    use.accept(value);
    return CompletableFuture.completedFuture(value);
  }

  @AfterEach
  void close() throws Exception {
    service.close(TimeUnit.SECONDS.toMillis(30));
    state.journal().close();
    state.store().close();
    directory.close();
  }

  private void pay(long sequenceNumber) {
    TransferOrder order = fixture.order(folder.payer, 1, sequenceNumber);
    fixture.append(state.journal(), order);
    fixture.append(state.journal(), fixture.certificate(order, folder.authorityKey));
    state.journal().commit();
  }

  private Message ask() throws InterruptedException {
    return ask(new SyncRequest(9, folder.payer.publicKey(), 0, Short.MAX_VALUE));
  }

  private Message ask(Message.Request request) throws InterruptedException {
    byte[] query = MessageCodec.encode(request);
    service.onMessage(new Keeping(), new UnsafeBuffer(query), 0, query.length);
    return answers.take();
  }

  /** Advances the clock while waiting, because the retry backoff starts at the failure. */
  private void awaitIndexed(long position) {
    while (service.indexedPosition() < position) {
      nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(1));
      Await.park();
    }
  }

  @Test
  void wakeUpBeforeTheWaitIsNotLost() throws Exception {
    HistoryQueue<String> queue = new HistoryQueue<>(_ -> 0, nanos::get);
    queue.wake();
    assertEquals(null, queue.poll(TimeUnit.DAYS.toMillis(1)));
  }

  @Test
  void indexesAnnouncedCommits() throws Exception {
    CompletableFuture<Runnable> onDurable = new CompletableFuture<>();
    service.followCommits(onDurable::complete);
    for (int payments = 1; payments <= 3; payments++) {
      assertEquals(2L * (payments - 1), service.flush().get());
      pay(payments - 1);
      onDurable.get().run();
      awaitIndexed(2L * payments);
    }
    assertEquals(3, assertInstanceOf(SyncResponse.class, ask()).certificates().size());
  }

  @Test
  void listsEveryPaymentThatWasDurableBeforeTheRequest() throws Exception {
    service.followCommits(_ -> {});
    HistoryRequest request =
        new HistoryRequest(9, folder.payer.publicKey(), HistoryRoles.BOTH, 0, 10);
    for (int payments = 1; payments <= 5; payments++) {
      pay(payments - 1);
      assertEquals(
          payments, assertInstanceOf(HistoryResponse.class, ask(request)).payments().size());
    }
  }

  private int listedFrom(long position, long requestId) throws InterruptedException {
    return assertInstanceOf(
            ExecutionsResponse.class, ask(new ExecutionsRequest(requestId, position)))
        .executions()
        .size();
  }

  private int certificatesSent(long requestId) throws InterruptedException {
    Message response = ask(new SyncRequest(requestId, folder.payer.publicKey(), 0, 100));
    return assertInstanceOf(SyncResponse.class, response).certificates().size();
  }

  @Test
  void onlyMembersThatAskGetBulkResponses() throws Exception {
    service.close(TimeUnit.SECONDS.toMillis(30));
    messageBytesMax = 600;
    start(this::openHistory);
    IntStream.range(0, 20).forEach(this::pay);
    awaitIndexed(40);
    assertEquals(14, listedFrom(1, AntiEntropy.BULK_REQUEST));
    assertEquals(2, certificatesSent(AntiEntropy.BULK_REQUEST));

    service.reserveFor(_ -> 1);
    assertEquals(20, listedFrom(1, AntiEntropy.BULK_REQUEST));
    assertEquals(20, certificatesSent(AntiEntropy.BULK_REQUEST));
    assertEquals(14, listedFrom(1, 9));
    assertEquals(2, certificatesSent(9));
  }

  @Test
  void listsLatePageWithoutReadingTheWholeSegment() throws Exception {
    TransferOrder order = fixture.order(folder.payer, 1, 0);
    int votes = 20_000;
    for (int i = 1; i <= votes; i++) {
      fixture.append(state.journal(), order);
      if (i % 200 == 0) {
        state.journal().commit();
      }
    }
    pay(0);
    awaitIndexed(votes + 2);
    long indexingBytes = journalFaults.bytesRead.getAndSet(0);

    assertEquals(1, listedFrom(votes, 9));

    long bytes = journalFaults.bytesRead.get();
    assertTrue(bytes < indexingBytes / 2, bytes + " of " + indexingBytes + " bytes were read");
  }

  @Tag("system")
  @Test
  void pagesAtAnyPositionReuseAFewReaders() throws Exception {
    AtomicLong opened = new AtomicLong();
    try (ExecutionPager pager =
        new ExecutionPager(() -> {
          opened.incrementAndGet();
          return JournalReader.open(journalDisk, state.rebuild().identity());
        })) {
      for (int payments = 1; payments <= 12; payments++) {
        pay(payments - 1);
        for (int first = payments - 1; first >= 0; first--) {
          ExecutionsResponse page =
              pager.find(new ExecutionsRequest(9, 2L * first + 1), 2L * payments, BYTES_MAX);
          assertEquals(
              LongStream.range(first, payments).boxed().toList(),
              page.executions().stream().map(each -> each.sequenceNumber()).toList());
        }
      }
    }
    assertEquals(2, opened.get());
  }

  @Test
  void deposedLeaderDoesNotClaimThatAWithdrawalHasNotEnded() throws Exception {
    isDeposed = true;
    SettlementRequest request = new SettlementRequest(9, folder.payer.publicKey(), 0);
    assertEquals(ErrorCode.NOT_VOTING, assertInstanceOf(ErrorMessage.class, ask(request)).code());
  }

  @Test
  void stoppedAuthorityServesCertificatesButNoReceipts() throws Exception {
    pay(0);
    awaitIndexed(2);
    SettlementRequest request = new SettlementRequest(9, folder.payer.publicKey(), 0);
    assertEquals(ErrorCode.NOT_ENDED, assertInstanceOf(ErrorMessage.class, ask(request)).code());
    isStopped = true;
    assertEquals(ErrorCode.NOT_VOTING, assertInstanceOf(ErrorMessage.class, ask(request)).code());
    assertEquals(1, assertInstanceOf(SyncResponse.class, ask()).certificates().size());
  }

  @Test
  void respondsToReadErrorAndServesNextRequest() throws Exception {
    pay(0);
    awaitIndexed(2);
    journalFaults.failAllWith(new OutOfMemoryError("heap"));
    ErrorMessage refusal = assertInstanceOf(ErrorMessage.class, ask());
    assertEquals(ErrorCode.NOT_VOTING, refusal.code());
    assertTrue(journalFaults.errors.get() > 0);
    journalFaults.recover();
    SyncResponse answer = assertInstanceOf(SyncResponse.class, ask());
    assertEquals(1, answer.certificates().size());
  }

  @Test
  void resumesIndexingAfterJournalReadError() throws Exception {
    pay(0);
    awaitIndexed(2);
    journalFaults.failAllWith(new StackOverflowError());
    pay(1);
    Await.until(() -> journalFaults.errors.get() > 0);
    journalFaults.recover();
    SyncResponse answer = assertInstanceOf(SyncResponse.class, ask());
    assertEquals(1, answer.certificates().size());
    assertEquals(2, service.indexedPosition());
    waitSeconds(1);
    awaitIndexed(4);
    assertEquals(2, assertInstanceOf(SyncResponse.class, ask()).certificates().size());
  }

  /** As after a full disk: nothing is lost, and no restart is needed. */
  @Test
  void resumesIndexingAfterIndexWriteFailure() throws Exception {
    pay(0);
    awaitIndexed(2);
    indexFaults.failAllWith(new OutOfMemoryError("as good as any failure"));
    CompletableFuture<Long> refused = service.flush();
    assertThrows(ExecutionException.class, () -> refused.get(30, TimeUnit.SECONDS));
    pay(1);
    for (int tries = indexFaults.errors.get() + 3; indexFaults.errors.get() < tries; ) {
      waitSeconds(RetrySchedule.MAX_SECONDS);
    }
    indexFaults.recover();
    waitSeconds(RetrySchedule.MAX_SECONDS);
    awaitIndexed(4);
    assertEquals(4, service.flush().get(30, TimeUnit.SECONDS));
    assertEquals(2, assertInstanceOf(SyncResponse.class, ask()).certificates().size());
  }

  @Test
  void reportsFlushFailureToCaller() throws Exception {
    pay(0);
    awaitIndexed(2);
    indexFaults.failAllWith(new OutOfMemoryError("heap"));
    CompletableFuture<Long> flush = service.flush();
    assertThrows(ExecutionException.class, () -> flush.get(30, TimeUnit.SECONDS));
    indexFaults.recover();
    assertInstanceOf(SyncResponse.class, ask());
  }

  @Test
  void doesNotServeStateThatMayNotBeDurable() throws Exception {
    UnsafeBuffer order = new UnsafeBuffer(new byte[TransferOrder.BYTES]);
    fixture.order(folder.payer, 1, 0).encode(order, 0);
    state.ledger().execute(new TransferOrderDecoder().wrap(order, 0), new LedgerVerdict());
    assertEquals(1, assertInstanceOf(SyncResponse.class, ask()).nextSequenceNumber());
    state
        .journal()
        .close(); // Close without journaling the execution, as if the disk had failed first.
    ErrorMessage refusal = assertInstanceOf(ErrorMessage.class, ask());
    assertEquals(ErrorCode.NOT_VOTING, refusal.code());
  }

  @Test
  void laggingIndexDoesNotDenyReceipt() throws Exception {
    SettlementRequest request = new SettlementRequest(9, folder.payer.publicKey(), 0);
    assertEquals(ErrorCode.NOT_ENDED, assertInstanceOf(ErrorMessage.class, ask(request)).code());
    UnsafeBuffer order = new UnsafeBuffer(new byte[TransferOrder.BYTES]);
    fixture.order(folder.payer, 1, 0).encode(order, 0);
    state.ledger().execute(new TransferOrderDecoder().wrap(order, 0), new LedgerVerdict());
    assertEquals(ErrorCode.OVERLOADED, assertInstanceOf(ErrorMessage.class, ask(request)).code());
  }

  @Test
  void servesPaymentFromAnotherShardToItsPayeeOnly() throws Exception {
    ShardMap map = ShardMap.of(folder.committee, 2);
    int source = map.shardOf(folder.payer.publicKey());
    PublicKey payee =
        IntStream.range(10, 99)
            .mapToObj(number -> TestCommittee.key(number).publicKey())
            .filter(key -> map.shardOf(key) != source)
            .findFirst()
            .orElseThrow();
    TransferCertificate certificate =
        folder.members.certificate(folder.members.order(folder.payer, payee, 5, 0), 0);
    JournalIdentity identity = fixture.identity().ofShard(Shard.of(map, 1 - source));
    FileDisk disk = FileDisk.open(Files.createDirectory(temporary.resolve("shard-journal")));
    FileDisk index = FileDisk.open(Files.createDirectory(temporary.resolve("shard-index")));
    try (Journal journal =
        Journal.open(
            new JournalEnvironment(disk, () -> 0, () -> 42, Runnable::run),
            identity,
            new JournalSettings(1 << 17, 1 << 17, JournalSync.COMMIT),
            0)) {
      journal.appendCredit(credit(source, 1 - source, certificate));
      journal.commit();
      service.close(TimeUnit.SECONDS.toMillis(30));
      start(() ->
          HistoryReader.open(
              index, disk, null, identity, journal, Executors.newSingleThreadExecutor()));
      awaitIndexed(1);

      HistoryResponse received = assertInstanceOf(HistoryResponse.class, ask(historyOf(payee)));
      assertEquals(1, received.payments().size());
      assertEquals(certificate, received.payments().getFirst().certificate());
      HistoryResponse sent =
          assertInstanceOf(HistoryResponse.class, ask(historyOf(folder.payer.publicKey())));
      assertEquals(List.of(), sent.payments());
    }
  }

  private static HistoryRequest historyOf(PublicKey account) {
    return new HistoryRequest(9, account, HistoryRoles.BOTH, 0, 10);
  }

  private static ShardCredit credit(int source, int destination, TransferCertificate certificate) {
    TransferOrder order = certificate.order();
    ShardPostings postings = new ShardPostings();
    postings.add(
        destination,
        0,
        new UnsafeBuffer(order.recipient().toBytes()),
        0,
        order.token(),
        order.amount());
    UnsafeBuffer document = new UnsafeBuffer(certificate.toBytes());
    ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
    int length =
        ShardCredit.write(
            source, 2, destination, postings, document, document.capacity(), bytes, 0);
    return new ShardCredit().wrap(bytes, 0, length);
  }

  private final class Keeping implements Link {
    @Override
    public int messageBytesMax() {
      return BYTES_MAX;
    }

    @Override
    public void send(DirectBuffer buffer, int offset, int length) {
      try {
        answers.add(MessageCodec.decode(buffer, offset, length));
      } catch (MalformedMessageException e) {
        throw new AssertionError(e);
      }
    }

    @Override
    public void flush() {}

    @Override
    public void completed(int frames) {}
  }
}
