package io.meshpay.cluster.credit;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.archive.PrunableSegment;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalEnvironment;
import io.meshpay.state.journal.write.JournalSettings;
import io.meshpay.state.journal.write.JournalSync;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.shard.ShardPostings;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The relay of shard 0 over a real journal. The simulator tests it together with the ledger. */
final class CreditRelayTest implements CreditRelay.Effects {
  private static final CreditRelayLimits LIMITS = new CreditRelayLimits(1500, 2000, 1, 4);
  private static final JournalIdentity IDENTITY =
      new JournalIdentity(
              1, Accounts.COMMITTEE.committee().id(), Accounts.COMMITTEE.memberKey(0).publicKey())
          .ofShard(Shard.of(Accounts.MAP, 0));

  private record Sent(long id, List<Long> positions) {}

  private final long[] lastCredits = new long[3];
  private final long[] confirmed = new long[3];
  private final Map<Integer, Sent> inFlight = new HashMap<>();
  private final List<String> alarms = new ArrayList<>();
  private byte[] lastRequest = {};
  private boolean wantsReport;
  private long nowNanos;
  private int readersOpened;
  private FileDisk disk;
  private Journal journal;
  private JournalTail tail;
  private CreditRelay relay;

  @BeforeEach
  void open(@TempDir Path folder) throws IOException {
    disk = FileDisk.open(folder);
    int bytes = JournalSettings.SEGMENT_BYTES_MIN;
    journal =
        Journal.open(
            new JournalEnvironment(disk, () -> 0, () -> 1, Runnable::run),
            IDENTITY,
            new JournalSettings(bytes, bytes, JournalSync.COMMIT),
            0);
    tail =
        new JournalTail(() -> {
          readersOpened++;
          return JournalReader.open(disk, IDENTITY);
        });
    relay = newRelay();
  }

  @AfterEach
  void close() throws IOException {
    tail.close();
    journal.close();
  }

  private CreditRelay newRelay() {
    return new CreditRelay(
        0, new CreditRelay.Start(journal.position(), lastCredits.clone()), tail, LIMITS, this);
  }

  private void pay(int... destinations) {
    for (int to : destinations) {
      TransferCertificate paid = Accounts.payment(0, to);
      ShardPostings postings = new ShardPostings();
      UnsafeBuffer payee = new UnsafeBuffer(paid.order().recipient().toBytes());
      postings.add(to, lastCredits[to], payee, 0, TestCommittee.USD, 1);
      byte[] bytes = paid.toBytes();
      UnsafeBuffer digest = new UnsafeBuffer(paid.order().digest().toBytes());
      lastCredits[to] =
          journal.appendExecution(new UnsafeBuffer(bytes), 0, bytes.length, digest, postings);
    }
    journal.commit();
  }

  private long poll() throws IOException {
    long delayNanos;
    do {
      delayNanos = relay.poll(journal.durablePosition(), nowNanos);
    } while (delayNanos == 0);
    return delayNanos;
  }

  private Sent sentTo(int destination) {
    return Objects.requireNonNull(inFlight.get(destination));
  }

  private void respond(int destination, long watermark) throws IOException {
    long id = sentTo(destination).id();
    inFlight.remove(destination);
    relay.onResponse(destination, id, watermark, nowNanos);
    poll();
  }

  /** Confirms batches until there are no more, and returns their positions. */
  private List<Long> drain(int destination) throws IOException {
    List<Long> positions = new ArrayList<>();
    while (inFlight.containsKey(destination)) {
      positions.addAll(sentTo(destination).positions());
      respond(destination, positions.getLast());
    }
    return positions;
  }

  private void startEmpty() throws IOException {
    poll();
    respond(1, 0);
    respond(2, 0);
  }

  @Override
  public void send(int destination, long requestId, CreditQueue.Batch batch) {
    assertTrue(batch.bytes() <= LIMITS.batchBytesMax());
    lastRequest = CreditRequest.encode(0, destination, new byte[3], batch);
    List<Long> positions = new ArrayList<>();
    CreditRequest.parse(lastRequest, 3).forEachWhile(credit -> positions.add(credit.position()));
    assertNull(inFlight.put(destination, new Sent(requestId, positions)), "one request at a time");
  }

  @Override
  public boolean wantsReport(int destination) {
    return wantsReport && destination == 1;
  }

  @Override
  public void confirmed(int destination, long position) {
    confirmed[destination] = position;
  }

  @Override
  public void ahead(int destination, long watermark) {
    alarms.add("ahead");
  }

  @Override
  public void regressed(int destination, long watermark, long confirmedWatermark) {
    alarms.add("regressed");
  }

  @Test
  void aNewLeaderContinuesAfterTheWatermark() throws IOException {
    pay(1, 2, 1, 1, 2);
    relay = newRelay();
    poll();
    assertEquals(List.of(), sentTo(1).positions());

    respond(1, 1);

    assertEquals(2, confirmed[1]);
    assertEquals(List.of(3L, 4L), drain(1));
    assertEquals(5, confirmed[1]);
    assertEquals(0, relay.deliveredPosition());
  }

  private void removeAllSegments() throws IOException {
    journal.rotate();
    journal.commit();
    for (PrunableSegment segment : PrunableSegment.find(disk, IDENTITY, journal.position(), 0)) {
      disk.delete(segment.fileName());
    }
  }

  @Test
  void aRarelyPaidDestinationGetsItsCreditFromAPrunedJournal() throws IOException {
    pay(1, 2, 2, 2);
    removeAllSegments();
    pay(2, 1);
    relay = newRelay();
    poll();
    respond(1, 1);
    assertEquals(5, confirmed[1]);
    assertEquals(List.of(6L), drain(1));
    assertEquals(6, confirmed[1]);
    assertEquals(List.of(), alarms);
  }

  @Test
  void aRemovedCreditThatItsDestinationLacksIsDataLossAndConfirmsNothing() throws IOException {
    pay(1, 2, 1, 2);
    removeAllSegments();
    pay(1);
    relay = newRelay();
    poll();
    for (int round = 0; round < 2; round++) {
      assertEquals(List.of(), alarms);
      respond(1, 1);
      respond(2, 2);
    }
    assertEquals(List.of("regressed", "regressed"), alarms);
    assertArrayEquals(new long[3], confirmed);
  }

  @Test
  void aWatermarkFromBeforeTheRemovalIsNoDataLoss() throws IOException {
    pay(1, 1);
    relay = newRelay();
    poll();
    removeAllSegments(); // An earlier leader has delivered the second credit meanwhile.
    respond(1, 1);
    assertEquals(0, confirmed[1]);
    respond(1, 2);
    assertEquals(2, confirmed[1]);
    assertEquals(List.of(), alarms);
  }

  @Test
  void aDestinationThatHasAllCreditsNeedsNoScan() throws IOException {
    pay(1, 2, 2, 2);
    relay = newRelay();
    poll();
    respond(1, 1);
    assertEquals(4, confirmed[1]);
    assertEquals(0, readersOpened);
  }

  @Test
  void anUnreachableDestinationNeitherBlocksOthersNorGrowsWithoutBound() throws IOException {
    startEmpty();
    pay(IntStream.range(0, 120).map(i -> 1 + i % 2).toArray());
    poll();

    assertEquals(LongStream.rangeClosed(1, 60).map(i -> 2 * i).boxed().toList(), drain(2));
    assertEquals(120, confirmed[2]);
    assertEquals(0, confirmed[1]);
    assertTrue(relay.queuedBytes() < 2L * LIMITS.queueBytesMax(), relay.queuedBytes() + " bytes");

    assertEquals(LongStream.rangeClosed(1, 60).map(i -> 2 * i - 1).boxed().toList(), drain(1));
    assertEquals(120, relay.deliveredPosition());
  }

  @Test
  void retriesAfterADelayAndIgnoresTheOldResponse() throws IOException {
    startEmpty();
    pay(1);
    poll();
    long failed = sentTo(1).id();
    inFlight.clear();

    relay.onFailure(1, failed, nowNanos);
    assertEquals(CreditRelay.RETRY_NANOS_MIN, poll());
    assertTrue(inFlight.isEmpty());
    nowNanos += CreditRelay.RETRY_NANOS_MIN;
    poll();
    relay.onResponse(1, failed, 1, nowNanos);
    poll();

    assertEquals(0, confirmed[1]);
    assertEquals(List.of(1L), drain(1));
  }

  @Test
  void resendsWhatADestinationHasNotApplied() throws IOException {
    startEmpty();
    pay(1, 1);
    poll();
    respond(1, 1);
    nowNanos += CreditRelay.RETRY_NANOS_MAX;
    poll();
    assertEquals(1, confirmed[1]);
    assertEquals(List.of(2L), drain(1));
  }

  @Test
  void impossibleWatermarksConfirmNothing() throws IOException {
    startEmpty();
    pay(1, 2);
    poll();
    respond(1, 1);
    respond(2, 3);
    pay(1);
    poll();
    respond(1, 0);

    assertEquals(List.of("ahead", "regressed"), alarms);
    assertArrayEquals(new long[] {0, 2, 1}, confirmed);
  }

  @Test
  void isSilentUnlessTheLedgerWantsAReport() throws IOException {
    startEmpty();
    assertEquals(CreditRelay.NEVER, poll());
    assertTrue(inFlight.isEmpty());
    wantsReport = true;
    poll();
    assertEquals(Set.of(1), inFlight.keySet());
  }

  @Test
  void damagedMessagesAreParsedOrRefused() throws IOException {
    startEmpty();
    pay(1, 1);
    poll();
    SplittableRandom random = Seed.splittable();
    int refused = 0;
    for (int round = 0; round < 20_000 * Seed.ROUNDS; round++) {
      int length = random.nextBoolean() ? lastRequest.length : 1 + random.nextInt(2000);
      byte[] damaged = Arrays.copyOf(lastRequest, length);
      damaged[random.nextInt(Math.min(length, 100))] = (byte) random.nextInt();
      try {
        CreditResponse response = CreditResponse.parse(damaged);
        assertArrayEquals(damaged, response.encode());
        CreditRequest request = CreditRequest.parse(damaged, 3);
        assertTrue(request.destination() < 3 && request.query().length <= length);
      } catch (IllegalArgumentException expected) {
        refused++;
      }
    }
    assertTrue(refused > 0);
  }
}
