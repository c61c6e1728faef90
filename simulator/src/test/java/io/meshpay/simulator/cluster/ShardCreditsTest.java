package io.meshpay.simulator.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cluster.credit.CreditRelayLimits;
import io.meshpay.cluster.credit.CreditRequest;
import io.meshpay.cluster.credit.ShardCredits;
import io.meshpay.cluster.log.ReplicatedFiles;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.pipeline.AuthorityIdentity;
import io.meshpay.pipeline.FailureListeners;
import io.meshpay.pipeline.PipelineLimits;
import io.meshpay.pipeline.commit.LocalCommit;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.message.MessageLimits;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.SignatureMode;
import io.meshpay.simulator.replica.EpochStart;
import io.meshpay.simulator.replica.SimulatedAuthorityStorage;
import io.meshpay.simulator.replica.SimulatedGenesis;
import io.meshpay.simulator.replica.SimulatedMachine;
import io.meshpay.simulator.replica.SteppedPipeline;
import io.meshpay.state.disk.DiskFile;
import io.meshpay.state.disk.ReadableDisk;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.recovery.StateRebuilder;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.shard.ShardCredit;
import io.meshpay.state.shard.ShardPostings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How the leader of shard 0 stores reservations, and handles input that no correct shard sends. */
final class ShardCreditsTest {
  private static final int UNKNOWN_TOKEN = 99;

  private final SimulatedGenesis genesis = SimulatedGenesis.of(1, 2);
  private final List<CompletableFuture<byte[]>> calls = new ArrayList<>();
  private final List<String> dataLosses = new ArrayList<>();
  private final ManualFiles files = new ManualFiles();
  private SimulatedAuthorityStorage storage;
  private SteppedPipeline opened;
  private ShardCredits credits;

  @BeforeEach
  void open() throws IOException {
    Committee committee = genesis.committee();
    Shard shard = Shard.of(ShardMap.of(committee, 2), 0);
    int messageBytesMax = MessageLimits.of(committee, 1).messageBytesMax();
    SplittableRandom random = new SplittableRandom(1);
    storage =
        new SimulatedAuthorityStorage(
            new SimulatedMachine(random),
            "",
            EpochStart.of(genesis, shard, genesis.entriesMax()),
            0,
            messageBytesMax,
            random);
    opened =
        SteppedPipeline.open(
            storage.recover(storage.newLifecycle(Lifecycle.Mode.SINGLE, Lifecycle.Start.NORMAL)),
            new AuthorityIdentity(committee, 0, genesis.members().getFirst()),
            SignatureMode.QUICK.verifier(),
            new PipelineLimits(8, messageBytesMax, 4, 1, false),
            () -> 0,
            new FailureListeners(_ -> {}, _ -> {}),
            LocalCommit::new);
    lead();
  }

  private void lead() {
    ShardCredits.Transport transport =
        (_, _) -> {
          calls.add(new CompletableFuture<>());
          return calls.getLast();
        };
    credits =
        new ShardCredits(
            opened.pipeline(),
            opened.ledger(),
            opened.journal(),
            CreditRelayLimits.forShards(2),
            new ShardCredits.Ports(
                storage::openReader, files, transport, () -> {}, dataLosses::add),
            0);
  }

  /** Returns a capacity message from shard 1 without figures, which is a query or a report. */
  private static byte[] capacityMessage() {
    byte[] message = new byte[2 + 3 * Long.BYTES];
    message[0] = 1;
    return message;
  }

  private CompletableFuture<byte[]> receive(long position, long previous, int token) {
    ShardPostings postings = new ShardPostings();
    postings.add(0, previous, Buffers.of(genesis.gatewayKey(0).publicKey().toBytes()), 0, token, 5);
    byte[] credit = new byte[ShardCredit.BYTES_MAX];
    int length =
        ShardCredit.write(
            1, position, 0, postings, new UnsafeBuffer(credit), 0, new UnsafeBuffer(credit), 0);
    byte[] request =
        new FieldWriter()
            .u8(0)
            .u8(1)
            .bytes(capacityMessage())
            .raw(Arrays.copyOf(credit, length))
            .toBytes();
    CompletableFuture<byte[]> response = credits.receive(CreditRequest.parse(request, 2));
    opened.driver().run();
    return response;
  }

  private static long watermarkOf(CompletableFuture<byte[]> response) {
    return new UnsafeBuffer(response.resultNow()).getLong(0, ByteOrder.LITTLE_ENDIAN);
  }

  private void poll() throws IOException {
    for (int i = 0; i < 3; i++) {
      credits.poll(0);
      opened.driver().run();
    }
  }

  @Test
  void anInvalidCreditOrAGapChangesNothingAndLeavesThePipelineRunning() {
    Digest before = StateRebuilder.digestOf(opened.ledger());

    assertTrue(receive(3, 0, UNKNOWN_TOKEN).isCompletedExceptionally());
    assertEquals(0, watermarkOf(receive(7, 3, 1)));

    assertEquals(before, StateRebuilder.digestOf(opened.ledger()));
    assertEquals(0, opened.journal().position());
    assertEquals(3, watermarkOf(receive(3, 0, 1)));
    assertEquals(3, watermarkOf(receive(3, 0, 1)));
    assertEquals(1, opened.journal().position());
  }

  @Test
  void aWatermarkBeyondTheJournalOfAConfirmedLeaderIsDataLoss() throws IOException {
    poll();
    calls.getFirst().complete(new FieldWriter().i64(4).raw(capacityMessage()).toBytes());
    poll();
    assertEquals(
        List.of(
            "the journal of shard 0 ends at position 0, but shard 1 has its credit from position 4"),
        dataLosses);
  }

  @Test
  void deliveryIsReportedOnceConfirmedAndFailsWithTheLeadership() throws IOException {
    assertEquals(3, watermarkOf(receive(3, 0, 1)));
    CompletableFuture<Void> reached = credits.delivered(1);
    CompletableFuture<Void> later = credits.delivered(2);
    poll();
    assertFalse(reached.isDone());

    calls.getFirst().complete(new FieldWriter().i64(0).raw(capacityMessage()).toBytes());
    poll();
    assertEquals(Future.State.SUCCESS, reached.state());
    assertFalse(later.isDone());
    credits.close();
    assertTrue(later.isCompletedExceptionally());
  }

  /** Asks for an entry for a gateway's payee in shard 0. */
  private CompletableFuture<byte[]> reserve(int number) {
    byte[] payee = new byte[PublicKey.BYTES];
    payee[PublicKey.BYTES - 1] = (byte) number;
    byte[] query =
        new FieldWriter()
            .raw(capacityMessage())
            .raw(payee)
            .raw(new byte[] {1, 0, 0, 0})
            .i64(number)
            .u8(1)
            .toBytes();
    byte[] request = new FieldWriter().u8(0).u8(1).bytes(query).toBytes();
    CompletableFuture<byte[]> response = credits.receive(CreditRequest.parse(request, 2));
    opened.driver().run();
    return response;
  }

  @Test
  void aReservationIsAnsweredAfterItsCommitAndPassesToLaterLeaders() throws IOException {
    for (int number = 1; number <= 3; number++) {
      double before = opened.ledger().usage();
      CompletableFuture<byte[]> response = reserve(number);
      assertFalse(response.isDone());
      files.written.complete(null);
      assertEquals(Future.State.SUCCESS, response.state());
      double after = opened.ledger().usage();
      assertTrue(after > before);

      credits.close();
      lead();
      assertEquals(after, opened.ledger().usage());
      assertEquals(Future.State.SUCCESS, reserve(number).state());
    }
  }

  /** Files whose latest write is reported as committed when the test says so. */
  private static final class ManualFiles implements ReplicatedFiles {
    private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
    CompletableFuture<Void> written = new CompletableFuture<>();

    @Override
    public ReadableDisk disk() {
      return disk;
    }

    @Override
    public boolean hasEnded() {
      return false;
    }

    @Override
    public CompletableFuture<Void> put(String name, byte[] bytes) {
      throw new AssertionError(name);
    }

    @Override
    public CompletableFuture<Void> write(String name, long offset, byte[] bytes) {
      try (DiskFile file = disk.exists(name) ? disk.open(name) : disk.create(name, 0)) {
        file.writeFully(ByteBuffer.wrap(bytes), offset);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      written = new CompletableFuture<>();
      return written;
    }

    @Override
    public CompletableFuture<Void> delete(String name) {
      throw new AssertionError(name);
    }
  }
}
