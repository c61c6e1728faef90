package io.meshpay.system.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.TestCommittee;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A payer that offers each machine of a cluster a different order for every sequence number, and
 * then completes the one that the cluster voted for. Every response must agree with all that the
 * cluster had said before the request was sent. The cluster is the committee's first member.
 *
 * <p>Not thread-safe. It throws {@link AssertionError} from the handlers of its responses.
 */
final class DoubleSpender {
  private static final int CLUSTER = 0;
  private static final int QUORUM = 3;

  private final Committee committee;
  private final SigningKey key;
  private final PublicKey payee;
  private final List<RawLink> machines;
  private final List<RawLink> otherMembers;
  private final int refusalsWanted;
  private final LongConsumer onSigned;

  /** The order that the cluster voted for, by sequence number. */
  private final Map<Long, Digest> voted = new HashMap<>();

  private final List<TransferOrder> rivals = new ArrayList<>();
  private final Map<Integer, SignedLeaf> votes = new TreeMap<>();
  private @Nullable TransferCertificate certificate;
  private int refusals;
  private long ticks;

  /** The number of payments that the cluster has acknowledged, and the current sequence number. */
  private long acknowledged;

  private long conflictsRefused;

  /**
   * @param payee an account that nobody else pays
   * @param refusalsWanted how many rivals must be refused after the vote before a payment
   *     continues, so that votes are pending when a fault strikes
   * @param onSigned gets the time of each request to which the cluster signed a vote or an
   *     acknowledgement
   */
  DoubleSpender(
      Committee committee,
      SigningKey key,
      PublicKey payee,
      List<RawLink> machines,
      List<RawLink> otherMembers,
      int refusalsWanted,
      LongConsumer onSigned) {
    this.committee = committee;
    this.key = key;
    this.payee = payee;
    this.machines = machines;
    this.otherMembers = otherMembers;
    this.refusalsWanted = refusalsWanted;
    this.onSigned = onSigned;
  }

  long acknowledged() {
    return acknowledged;
  }

  long conflictsRefused() {
    return conflictsRefused;
  }

  /** Sends or repeats the requests of the current step. */
  void tick() {
    if (rivals.isEmpty()) {
      for (int machine = 0; machine < machines.size(); machine++) {
        rivals.add(sign(machine));
      }
    }
    RawLink next = machines.get((int) (ticks++ % machines.size()));
    read(next, ticks % 2 == 0);
    Digest digest = voted.get(acknowledged);
    if (digest == null) {
      for (int machine = 0; machine < machines.size(); machine++) {
        offer(machines.get(machine), rivals.get(machine));
      }
      return;
    }
    int index = rivals.stream().map(TransferOrder::digest).toList().indexOf(digest);
    TransferOrder chosen = rivals.get(index);
    if (!votes.containsKey(CLUSTER)) {
      machines.forEach(machine -> offer(machine, chosen));
    } else if (refusals < refusalsWanted) {
      offer(next, rivals.get((index + 1) % rivals.size()));
    } else if (votes.size() < QUORUM) {
      otherMembers.forEach(member -> collectVote(member, chosen));
    } else {
      confirm(chosen);
    }
  }

  private TransferOrder sign(int variant) {
    return TransferOrder.sign(
        key,
        committee.signingContext(),
        new UUID(variant, acknowledged),
        payee,
        TestCommittee.USD,
        1,
        acknowledged,
        TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()));
  }

  private void offer(RawLink machine, TransferOrder order) {
    long sentNanos = System.nanoTime();
    long number = order.sequenceNumber();
    machine.send(
        id -> new TransferRequest(id, committee.epoch(), order),
        response -> {
          if (response instanceof TransferResponse vote) {
            assertEquals(order.digest(), vote.orderDigest());
            observeVote(number, vote.orderDigest());
            onSigned.accept(sentNanos);
            if (number == acknowledged) {
              votes.put(CLUSTER, vote.vote());
            }
          } else if (response instanceof ErrorMessage error) {
            assertTrue(error.code() != ErrorCode.SEQUENCE_TOO_HIGH, () -> lost("a payment", error));
            if (error.pendingOrder() != null) {
              observeVote(number, error.pendingOrder().digest());
              conflictsRefused++;
              refusals += number == acknowledged ? 1 : 0;
            }
          }
        });
  }

  private void observeVote(long number, Digest digest) {
    assertEquals(
        voted.computeIfAbsent(number, _ -> digest),
        digest,
        () -> "two votes for sequence number " + number + " of " + key.publicKey());
  }

  private void collectVote(RawLink member, TransferOrder order) {
    member.send(
        id -> new TransferRequest(id, committee.epoch(), order),
        response -> {
          if (response instanceof TransferResponse vote && order.sequenceNumber() == acknowledged) {
            votes.put(vote.vote().authority(), vote.vote());
          }
        });
  }

  private void confirm(TransferOrder order) {
    TransferCertificate known = certificate;
    TransferCertificate presented =
        known != null
            ? known
            : new TransferCertificate(committee.epoch(), order, List.copyOf(votes.values()));
    certificate = presented;
    long sentNanos = System.nanoTime();
    for (RawLink machine : machines) {
      machine.send(
          id -> new ConfirmationRequest(id, presented),
          response -> {
            if (response instanceof ConfirmationResponse) {
              onSigned.accept(sentNanos);
              if (order.sequenceNumber() == acknowledged) {
                finish(presented);
              }
            }
          });
    }
  }

  private void finish(TransferCertificate executed) {
    otherMembers.forEach(
        member -> member.send(id -> new ConfirmationRequest(id, executed), _ -> {}));
    acknowledged++;
    rivals.clear();
    votes.clear();
    certificate = null;
    refusals = 0;
  }

  private void read(RawLink machine, boolean ofPayee) {
    long before = acknowledged;
    boolean hadVoted = voted.containsKey(before);
    machine.send(
        id -> new AccountInfoRequest(id, ofPayee ? payee : key.publicKey()),
        response -> {
          if (response instanceof AccountInfoResponse answer) {
            if (ofPayee) {
              checkPayee(answer.info(), before);
            } else {
              checkPayer(answer.info(), before, hadVoted);
            }
          }
        });
  }

  private void checkPayee(AccountInfo info, long before) {
    long credits =
        info.balances().stream().mapToLong(each -> each.balance().longValueExact()).sum();
    assertTrue(credits >= before, () -> lost("credit " + before, info));
    long presented = acknowledged + (certificate == null ? 0 : 1);
    assertTrue(credits <= presented, () -> "more than " + presented + " credits: " + info);
  }

  private void checkPayer(AccountInfo info, long before, boolean hadVoted) {
    long next = info.nextSequenceNumber();
    assertTrue(next >= before, () -> lost("payment " + before, info));
    if (info.pendingOrder() != null) {
      observeVote(next, info.pendingOrder().digest());
    } else {
      assertTrue(next > before || !hadVoted, () -> lost("the vote for " + before, info));
    }
  }

  private String lost(String what, Object evidence) {
    return "the cluster has lost " + what + " of " + key.publicKey() + ": " + evidence;
  }
}
