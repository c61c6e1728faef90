package io.meshpay.pipeline.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.pipeline.PipelineFixture;
import io.meshpay.pipeline.TempJournalDirectory;
import io.meshpay.pipeline.commit.LocalCommit;
import io.meshpay.pipeline.lanes.WorkSharingPool;
import io.meshpay.pipeline.metrics.PipelineCounters;
import io.meshpay.pipeline.metrics.PipelineTimings;
import io.meshpay.pipeline.request.RequestKind;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.AccountInfoRequestDecoder;
import io.meshpay.protocol.sbe.MessageHeaderDecoder;
import io.meshpay.protocol.sbe.TransferOrderEncoder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.rules.AccountView;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.QuotaSettings;
import io.meshpay.state.rules.TokenSet;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.state.store.WriteBackAccountStore;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class ParallelApplierTest {
  private static final int BATCH_MAX = 256;
  private static final int ACCOUNTS = 400;
  private static final int KNOWN = 350;
  private static final TokenSet TOKENS = TokenSet.of(1, 2);

  /** An apply stage with its own ledger, whose account cache is small enough to cause evictions. */
  private static final class Stage implements AutoCloseable {
    final Ledger ledger =
        Ledger.open(
            new WriteBackAccountStore(new HeapAccountStore(KNOWN + 60), 512),
            TestCommittee.of(1).withEpochs().committee(),
            List.of(),
            (key, offset) -> true,
            () -> 7);
    final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    final PipelineCounters counters = new PipelineCounters();
    private final TempJournalDirectory folder = new TempJournalDirectory(UnaryOperator.identity());
    private final WorkSharingPool pool;
    private final ApplyStage stage;

    Stage(int helpers) {
      for (int account = 0; account < KNOWN; account++) {
        ledger.credit(key(account), 0, 1 + account % 2, 1000);
      }
      Journal journal =
          folder.openLarge(TempJournalDirectory.identity(TestCommittee.of(1, 1, 1, 1)));
      pool = new WorkSharingPool(helpers, 1, 50_000, PipelineFixture.usualThreads());
      stage =
          new ApplyStage(
              ledger,
              journal,
              new LocalCommit(journal),
              new RequestApplier(ledger, journal, new AccountView(TOKENS), counters),
              new ParallelApplier(ledger, BATCH_MAX, pool),
              new PipelineTimings(System::nanoTime, true));
      stage.setVoting(true);
    }

    /** Applies a batch and returns the outcome of each request, and the ledger's state. */
    List<String> apply(List<Sent> messages) {
      Slot[] batch = messages.stream().map(sent -> sent.slot(threads)).toArray(Slot[]::new);
      stage.handle(batch, batch.length);
      List<String> outcomes = new ArrayList<>();
      for (Slot slot : batch) {
        outcomes.add(outcome(slot));
      }
      UnsafeBuffer digest = new UnsafeBuffer(new byte[Digest.BYTES]);
      ledger.copyStateDigest(digest, 0);
      outcomes.add(
          Digest.read(digest, 0)
              + " after %d, %d accounts, %d entries, %d reserved, %d conflicts, %d votes, %d executions"
                  .formatted(
                      ledger.journalPosition(),
                      ledger.accounts(),
                      ledger.entries(),
                      ledger.entriesReserved(),
                      ledger.equivocations().seen(),
                      counters.votes(),
                      counters.executions()));
      return outcomes;
    }

    private static String outcome(Slot slot) {
      String told =
          "%s %d, changed %b, after %d"
              .formatted(slot.refusal, slot.detail, slot.hasChange, slot.journalPosition);
      boolean isAnswerInMessage =
          slot.refusal == ErrorCode.CONFLICTING_ORDER || slot.kind == RequestKind.ACCOUNT_INFO;
      if (isAnswerInMessage) {
        byte[] answer = new byte[slot.messageBytes];
        slot.message.getBytes(0, answer);
        told += Arrays.toString(answer);
      }
      return slot.isRefused() ? told : told + Digest.read(slot.leaf, 0);
    }

    @Override
    public void close() {
      pool.close();
      folder.delete();
    }
  }

  /** A request that is copied into a separate slot for each stage under test. */
  private record Sent(RequestKind kind, UnsafeBuffer message, boolean isRefused) {
    /**
     * Returns a new slot with this request.
     *
     * @param readers collects the threads that read a number from the slot
     */
    Slot slot(Set<Thread> readers) {
      UnsafeBuffer noting =
          new UnsafeBuffer(new byte[1024]) {
            @Override
            public long getLong(int index, ByteOrder order) {
              readers.add(Thread.currentThread());
              return super.getLong(index, order);
            }
          };
      Slot slot = new Slot(noting);
      slot.kind = kind;
      slot.message.putBytes(0, message, 0, message.capacity());
      slot.messageBytes = message.capacity();
      slot.digest.putBytes(0, message, 0, Digest.BYTES);
      if (isRefused) {
        slot.refuse(ErrorCode.BAD_SIGNATURE, 0);
      }
      return slot;
    }
  }

  private static UnsafeBuffer key(int account) {
    UnsafeBuffer key = new UnsafeBuffer(new byte[PublicKey.BYTES]);
    key.putLong(0, 31L * account, ByteOrder.LITTLE_ENDIAN);
    key.putInt(28, account, ByteOrder.LITTLE_ENDIAN);
    return key;
  }

  /** Returns a random request, usually a valid payment, among accounts of which a few are hot. */
  private static Sent random(Random random, long[] sequenceNumbers) {
    int sender = account(random);
    if (random.nextInt(20) == 0) {
      UnsafeBuffer request = new UnsafeBuffer(new byte[64]);
      int at =
          MessageHeaderDecoder.ENCODED_LENGTH + AccountInfoRequestDecoder.accountEncodingOffset();
      key(sender).getBytes(0, request, at, PublicKey.BYTES);
      return new Sent(RequestKind.ACCOUNT_INFO, request, false);
    }
    boolean isVote = random.nextBoolean();
    long number = sequenceNumbers[sender] + (random.nextInt(10) == 0 ? random.nextInt(3) - 1 : 0);
    int token = random.nextInt(10) == 0 ? random.nextInt(4) : 1 + sender % 2;
    int amount = random.nextInt(random.nextInt(10) == 0 ? 2000 : 50);
    boolean isRefused = random.nextInt(20) == 0;
    UnsafeBuffer order = new UnsafeBuffer(new byte[TransferOrder.BYTES]);
    new TransferOrderEncoder()
        .wrap(order, 0)
        .token(token)
        .amount(amount)
        .sequenceNumber(Math.max(0, number));
    order.putBytes(TransferOrderEncoder.senderEncodingOffset(), key(sender), 0, PublicKey.BYTES);
    order.putBytes(
        TransferOrderEncoder.recipientEncodingOffset(), key(account(random)), 0, PublicKey.BYTES);
    boolean isPayable = !isRefused && amount > 0 && token >= 1 && token <= 2;
    if (!isVote && isPayable && number == sequenceNumbers[sender]) {
      sequenceNumbers[sender]++;
    }
    return new Sent(isVote ? RequestKind.TRANSFER : RequestKind.CONFIRMATION, order, isRefused);
  }

  private static int account(Random random) {
    return random.nextInt(random.nextInt(20) == 0 ? 3 : ACCOUNTS);
  }

  /** Returns a vote request or certificate for a thaw that lists a transfer and a rival of it. */
  private static Sent thaw(RequestKind kind, Sent transfer) {
    TransferOrder listed = TransferOrder.read(transfer.message(), 0);
    byte[] signature = new byte[Signature.BYTES];
    Arrays.fill(signature, (byte) 1);
    List<TransferOrder> orders = List.of(listed, listed.withSignature(Signature.of(signature)));
    ThawOrder thaw =
        new ThawOrder(listed.sender(), listed.sequenceNumber() + 1, orders, listed.signature());
    return new Sent(kind, new UnsafeBuffer(thaw.toBytes()), false);
  }

  private static Sent transfer(RequestKind kind, int sender, int amount) {
    UnsafeBuffer order = new UnsafeBuffer(new byte[TransferOrder.BYTES]);
    new TransferOrderEncoder().wrap(order, 0).token(1).amount(amount);
    order.putBytes(TransferOrderEncoder.senderEncodingOffset(), key(sender), 0, PublicKey.BYTES);
    order.putBytes(
        TransferOrderEncoder.recipientEncodingOffset(), key(sender + 2), 0, PublicKey.BYTES);
    return new Sent(kind, order, false);
  }

  /** Workers must respect a vote for a thaw, and must leave the fingerprints that thaws need. */
  @Test
  void thawsSeeTheSameStateAfterParallelBatches() {
    try (Stage alone = new Stage(0);
        Stage helped = new Stage(2)) {
      List<Sent> thawVotes = new ArrayList<>();
      List<Sent> votes = new ArrayList<>();
      List<Sent> executions = new ArrayList<>();
      List<Sent> thaws = new ArrayList<>();
      for (int sender = 0; sender < 200; sender += 4) {
        Sent listed = transfer(RequestKind.CONFIRMATION, sender, 5);
        if (sender < 40) {
          thawVotes.add(thaw(RequestKind.THAW, listed));
        }
        votes.add(transfer(RequestKind.TRANSFER, sender, sender % 8 == 0 ? 5 : 6));
        executions.add(listed);
        thaws.add(thaw(RequestKind.THAW_CONFIRMATION, listed));
      }
      for (List<Sent> batch : List.of(thawVotes, votes, executions, thaws)) {
        assertEquals(alone.apply(batch), helped.apply(batch));
      }
      assertEquals(10 + 45, helped.counters.votes());
      assertEquals(2 * 50, helped.counters.executions());
    }
  }

  @Test
  void votesDecidedByWorkersAreRateLimitedToo() {
    try (Stage alone = new Stage(0);
        Stage helped = new Stage(2)) {
      QuotaSettings twentyOrders = new QuotaSettings(0, 1000, 20, 1000, 0, 1000);
      List<Sent> votes = new ArrayList<>();
      for (int sender = 0; sender < 200; sender += 4) {
        votes.add(transfer(RequestKind.TRANSFER, sender, 5));
      }
      alone.ledger.limiter().enforce(twentyOrders, ACCOUNTS, () -> 0, () -> 7);
      helped.ledger.limiter().enforce(twentyOrders, ACCOUNTS, () -> 0, () -> 7);

      assertEquals(alone.apply(votes), helped.apply(votes));
      assertEquals(20, helped.counters.votes());
      assertEquals(30, helped.counters.votesDeferred());
    }
  }

  @Test
  void parallelResultsEqualSequentialResults() {
    Random random = Seed.random();
    int threadsMax = 0;
    for (int round = 0; round < 5; round++) {
      try (Stage alone = new Stage(0);
          Stage helped = new Stage(2)) {
        long[] sequenceNumbers = new long[ACCOUNTS];
        for (int step = 0; step < 200; step++) {
          List<Sent> messages = new ArrayList<>();
          int size = 1 + random.nextInt(BATCH_MAX);
          while (messages.size() < size) {
            messages.add(random(random, sequenceNumbers));
          }
          assertEquals(alone.apply(messages), helped.apply(messages));
        }
        assertEquals(1, alone.threads.size());
        threadsMax = Math.max(threadsMax, helped.threads.size());
        assertTrue(alone.counters.votes() > 1000, alone.counters.votes() + " votes");
        assertTrue(alone.counters.executions() > 1000, alone.counters.executions() + " executions");
      }
    }
    // On a busy machine, a round may end before any helper is scheduled.
    assertTrue(threadsMax > 1, "nobody has helped");
  }
}
