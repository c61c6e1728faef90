package io.meshpay.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.disk.SynchronizedDisk;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Simulates a power failure at a random point, which loses all writes that were not fsynced. The
 * ledger is then ahead of the disk, but every response already sent must be backed by the state
 * that survives.
 */
@Timeout(120)
@Tag("slow")
final class PowerCutTest {
  private static final int ROUNDS = 20 * Seed.ROUNDS;
  private static final int ROUNDS_MAX = 10 * ROUNDS;
  private static final List<String> KINDS =
      List.of("account", "acknowledgement", "pending order", "spent number", "vote");
  private static final int MESSAGES = 150;
  private static final int PAYERS = 4;

  private final SplittableRandom random = Seed.splittable();

  /** The number of responses checked, by kind; every kind must occur. */
  private final Map<String, Integer> told = new TreeMap<>();

  @Test
  void everyResponseSurvivesPowerFailure() throws Exception {
    long lost = 0;
    // What a round covers depends on how the threads form batches, so extra rounds may be needed.
    for (int round = 0; round < ROUNDS_MAX; round++) {
      lost += cutPower(random.nextBoolean());
      if (round >= ROUNDS && lost > ROUNDS && told.size() == KINDS.size()) {
        break;
      }
    }
    assertTrue(lost > ROUNDS, "the disk has lost " + lost + " changes");
    assertEquals(KINDS, List.copyOf(told.keySet()));
  }

  /** Cuts the power and returns the number of ledger changes that were lost. */
  private long cutPower(boolean journalHasThread) throws Exception {
    SimulatedDisk disk = new SimulatedDisk(random.split());
    List<Message> messages;
    List<Message> answers = new ArrayList<>();
    long applied;
    try (PipelineFixture running =
        new PipelineFixture(
            PipelineFixture.limits(journalHasThread),
            new HeapAccountStore(1000),
            _ -> SynchronizedDisk.of(disk))) {
      synchronized (disk) {
        disk.failAfter(random.nextInt(1 + random.nextInt(60)));
      }
      messages = messages(running.committee);
      messages.forEach(running::send);
      applied = running.pipeline.read(ledger -> ledger.journalPosition()).get();
      assertTrue(running.pipeline.drain(TimeUnit.SECONDS.toMillis(60)));
      for (int i = 0; i < messages.size(); i++) {
        answers.add(running.link.take());
      }
    }
    disk.crash();
    RecoveredStateHistory survivors = RecoveredStateHistory.read(disk);
    for (Message answer : answers) {
      check(answer, messages, survivors);
    }
    return applied - survivors.position();
  }

  private void check(Message answer, List<Message> messages, RecoveredStateHistory survivors) {
    switch (answer) {
      case TransferResponse vote -> {
        count("vote");
        assertTrue(survivors.hasVote(vote.orderDigest()), answer::toString);
      }
      case ConfirmationResponse acknowledgement -> {
        count("acknowledgement");
        assertTrue(survivors.hasExecution(acknowledgement.orderDigest()), answer::toString);
      }
      case AccountInfoResponse info -> {
        count("account");
        assertTrue(survivors.hadState(info.info()), answer::toString);
      }
      case ErrorMessage refusal when refusal.pendingOrder() instanceof TransferOrder pending -> {
        count("pending order");
        assertTrue(survivors.hasVote(pending.digest()), answer::toString);
      }
      case ErrorMessage refusal when refusal.code() == ErrorCode.SEQUENCE_ALREADY_USED -> {
        count("spent number");
        TransferRequest refused = (TransferRequest) messages.get((int) refusal.requestId());
        long next = survivors.nextSequenceNumber(refused.order().sender());
        assertTrue(next >= refusal.detail(), answer::toString);
      }
      case ErrorMessage refusal -> assertEquals(ErrorCode.NOT_VOTING, refusal.code());
      default -> throw new AssertionError(answer);
    }
  }

  private void count(String what) {
    told.merge(what, 1, Integer::sum);
  }

  /** Returns payments among a few accounts, with repeated steps and conflicting orders. */
  private List<Message> messages(TestCommittee committee) {
    List<Message> messages = new ArrayList<>();
    long[] next = new long[PAYERS];
    while (messages.size() < MESSAGES) {
      int payer = random.nextInt(PAYERS);
      long id = messages.size();
      // The certified order has amount 1; a conflicting order of amount 2 may get the vote first.
      TransferOrder order = order(committee, payer, 1, next[payer]);
      messages.add(
          switch (random.nextInt(6)) {
            case 0, 1 -> new TransferRequest(id, committee.committee().epoch(), order);
            case 2 ->
                new TransferRequest(
                    id, committee.committee().epoch(), order(committee, payer, 2, next[payer]));
            case 3 -> {
              next[payer]++;
              yield new ConfirmationRequest(id, committee.certificate(order, 1, 2, 3));
            }
            case 4 ->
                new TransferRequest(
                    id,
                    committee.committee().epoch(),
                    order(committee, payer, 3, Math.max(0, next[payer] - 1)));
            default -> new AccountInfoRequest(id, PipelineFixture.payer(payer).publicKey());
          });
    }
    return messages;
  }

  private static TransferOrder order(
      TestCommittee committee, int payer, long amount, long sequenceNumber) {
    return committee.order(
        PipelineFixture.payer(payer),
        PipelineFixture.payer((payer + 1) % PAYERS).publicKey(),
        amount,
        sequenceNumber);
  }
}
