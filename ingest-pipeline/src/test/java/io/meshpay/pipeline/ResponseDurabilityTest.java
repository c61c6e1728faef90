package io.meshpay.pipeline;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Crashes an authority at random points, on a disk that can fail and can lose or tear writes that
 * were not fsynced. Every response must still hold after the restart: votes, acknowledgements,
 * account information, and rejections that show a pending order.
 *
 * <p>Payers sign two orders for each sequence number, so an authority that lost a vote would
 * eventually vote twice.
 */
@Tag("slow")
final class ResponseDurabilityTest {
  private static final int RUNS = Seed.rounds(25, 100);
  private static final int PAYERS = 4;

  @Test
  void responsesRemainValidAfterAnyCrash() throws Exception {
    SplittableRandom seeds = Seed.splittable();
    int answers = 0;
    for (int i = 0; i < RUNS; i++) {
      long seed = seeds.nextLong();
      try {
        answers += new Run(seed).live().size();
      } catch (IOException | RuntimeException | AssertionError failure) {
        throw new AssertionError("run with seed " + seed, failure);
      }
    }
    assertTrue(answers > 10 * RUNS, answers + " answers are no test");
  }

  @Test
  void sameSeedGivesSameResponses() throws Exception {
    long seed = Seed.printed();
    assertEquals(new Run(seed).live(), new Run(seed).live());
  }

  /** One run of an authority across several crashes, with the responses that it has sent. */
  private static final class Run {
    private final SplittableRandom random;
    private SteppedAuthority authority;
    private final List<Message> answers = new ArrayList<>();

    /** By payer and sequence number, the only order that may have received a vote. */
    private final Map<String, Digest> votes = new HashMap<>();

    /** By payer, a lower bound of the next sequence number. */
    private final long[] nextNumbers = new long[PAYERS];

    /** By payer, the number of certified orders. */
    private final long[] certified = new long[PAYERS];

    private final Map<Digest, TransferOrder> orders = new HashMap<>();

    /** By the ID of an account request, the lowest sequence number that its response may report. */
    private final Map<Long, Long> asked = new HashMap<>();

    Run(long seed) throws IOException {
      random = new SplittableRandom(seed);
      authority = new SteppedAuthority(random.split());
    }

    List<Message> live() throws Exception {
      for (int life = 0; life < 4; life++) {
        if (random.nextBoolean()) {
          authority.disk.failAfter(random.nextInt(60));
        }
        for (int step = random.nextInt(60); step > 0; step--) {
          if (random.nextInt(3) == 0) {
            ask();
          } else {
            authority.step();
          }
          hear();
        }
        if (random.nextInt(3) == 0) {
          authority.disk.kill();
        } else {
          authority.disk.crash();
        }
        authority = authority.restart();
      }
      for (int payer = 0; payer < PAYERS; payer++) {
        authority.receive(info(payer));
        authority.receive(new TransferRequest(payer, 1, order(payer, nextNumbers[payer], 0)));
      }
      authority.finish();
      hear();
      return answers;
    }

    private void ask() {
      int payer = random.nextInt(PAYERS);
      switch (random.nextInt(4)) {
        case 0 -> authority.receive(info(payer));
        case 1 -> {
          // Three other authorities have voted, for whichever of the two orders they received
          // first.
          long number = Math.max(0, certified[payer] - random.nextInt(2));
          certified[payer] = number + 1;
          TransferCertificate certificate =
              authority.committee.certificate(order(payer, number, (int) (number % 2)), 1, 2, 3);
          authority.receive(new ConfirmationRequest(payer, certificate));
        }
        default ->
            authority.receive(
                new TransferRequest(payer, 1, order(payer, certified[payer], random.nextInt(2))));
      }
    }

    private AccountInfoRequest info(int payer) {
      long id = (long) asked.size() * PAYERS + payer;
      asked.put(id, nextNumbers[payer]);
      return new AccountInfoRequest(id, TestCommittee.key(payer).publicKey());
    }

    private TransferOrder order(int payer, long number, int variant) {
      TransferOrder order =
          authority.committee.order(
              TestCommittee.key(payer),
              TestCommittee.key((payer + 1) % PAYERS).publicKey(),
              1 + variant,
              number);
      orders.put(order.digest(), order);
      return order;
    }

    private void hear() throws Exception {
      while (authority.link().waiting() > 0) {
        Message answer = authority.link().take();
        answers.add(answer);
        switch (answer) {
          case TransferResponse vote -> voted(order(vote.orderDigest()));
          case ConfirmationResponse done ->
              reached((int) done.requestId(), order(done.orderDigest()).sequenceNumber() + 1);
          case AccountInfoResponse response -> {
            AccountInfo info = response.info();
            assertTrue(
                info.nextSequenceNumber() >= requireNonNull(asked.get(info.requestId())),
                "a certificate is forgotten");
            reached((int) (info.requestId() % PAYERS), info.nextSequenceNumber());
            if (info.pendingOrder() instanceof TransferOrder pending) {
              voted(pending);
            }
          }
          case ErrorMessage refusal -> {
            if (refusal.pendingOrder() instanceof TransferOrder pending) {
              voted(pending);
            }
          }
          default -> throw new AssertionError("an authority doesn't say " + answer);
        }
      }
    }

    private TransferOrder order(Digest digest) {
      return requireNonNull(orders.get(digest), "an answer to nobody's order");
    }

    private void voted(TransferOrder order) {
      String number = order.sender() + " " + order.sequenceNumber();
      Digest first = votes.putIfAbsent(number, order.digest());
      assertTrue(first == null || first.equals(order.digest()), "two votes for number " + number);
    }

    private void reached(int payer, long number) {
      nextNumbers[payer] = Math.max(nextNumbers[payer], number);
    }
  }
}
