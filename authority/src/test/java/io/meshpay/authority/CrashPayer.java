package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A payer in a crash test, with everything observed about its account, none of which a crash may
 * undo. It occasionally signs two different orders with the same sequence number.
 *
 * <p>Not thread-safe: used by one connection at a time.
 */
final class CrashPayer {
  private static final int AMOUNT_MAX = 1000;

  /** The number of executed payments kept for resending. Only the votes of older ones are kept. */
  private static final int HISTORY_MAX = 32;

  final int index;
  private final CrashFixture folder;
  private final SigningKey key;

  /** The digest of the order known to have been voted for, by sequence number. */
  private final List<Digest> votes = new ArrayList<>();

  private final TreeMap<Long, List<TransferOrder>> signed = new TreeMap<>();
  private final TreeMap<Long, TransferCertificate> certificates = new TreeMap<>();

  /** All lower sequence numbers were acknowledged as executed. */
  private volatile long executed;

  /** All lower sequence numbers were submitted for execution. */
  private long presented;

  CrashPayer(CrashFixture folder, int index) {
    this.folder = folder;
    this.index = index;
    key = folder.payers.get(index);
  }

  PublicKey account() {
    return key.publicKey();
  }

  long executed() {
    return executed;
  }

  /** Signs an order that will be sent. */
  TransferOrder sign(long number, RandomGenerator random) {
    TransferOrder order = signRival(number, random);
    signed.computeIfAbsent(number, absent -> new ArrayList<>()).add(order);
    return order;
  }

  /** Signs an order that conflicts with one already voted for. */
  TransferOrder signRival(long number, RandomGenerator random) {
    return TransferOrder.sign(
        key,
        folder.committee.signingContext(),
        new UUID(random.nextLong(), random.nextLong()),
        folder.accounts.get(random.nextInt(folder.accounts.size())),
        CrashFixture.hasBothTokens(index) ? 1 + random.nextInt(2) : 1,
        1 + random.nextInt(AMOUNT_MAX),
        number,
        AuthorityFixture.NOW_MICROS);
  }

  /** Returns an order already signed with this sequence number, or null. */
  @Nullable TransferOrder signedBefore(long number) {
    List<TransferOrder> orders = signed.get(number);
    return orders == null ? null : orders.getFirst();
  }

  /** Returns the certificate for a sequence number, or null if no vote was received. */
  @Nullable TransferCertificate certificate(long number) {
    return certificates.get(number);
  }

  /** Records that the certificate will be sent. */
  void present(long number) {
    presented = Math.max(presented, number + 1);
  }

  /** Records a received vote. */
  void received(TransferOrder order, SignedLeaf vote) {
    observeVote(order.sequenceNumber(), order);
    certificates.putIfAbsent(
        order.sequenceNumber(),
        new TransferCertificate(folder.committee.epoch(), order, List.of(vote)));
  }

  /** Records evidence that the authority voted for this order. */
  void observeVote(long number, @Nullable Order order) {
    List<TransferOrder> candidates = signed.getOrDefault(number, List.of());
    assertTrue(
        order instanceof TransferOrder transfer && candidates.contains(transfer),
        () -> "a vote for what payer " + index + " didn't sign as number " + number + ": " + order);
    Digest digest = order.digest();
    if (number < votes.size()) {
      assertEquals(votes.get((int) number), digest, () -> "two votes for number " + number + of());
    } else {
      assertEquals(votes.size(), number, () -> "a vote before its predecessor's" + of());
      votes.add(digest);
    }
  }

  /** Records an acknowledged execution. */
  void observeExecution(long number) {
    assertTrue(number < presented, () -> number + " was executed unasked" + of());
    executed = Math.max(executed, number + 1);
  }

  /**
   * The observations at one point in time.
   *
   * @param executed the number of acknowledged payments
   * @param votes the number of sequence numbers with a known vote
   */
  record Known(long executed, long votes) {}

  Known known() {
    return new Known(executed, votes.size());
  }

  /**
   * Checks that the account information includes everything known when it was requested. More may
   * be known by now, because a batch sends votes first, then acknowledgements, then account
   * information.
   */
  void read(AccountInfo info, Known known) {
    long next = info.nextSequenceNumber();
    assertTrue(
        next >= known.executed,
        () -> "next is " + next + ", but " + known.executed + " payments were acknowledged" + of());
    assertTrue(next <= presented, () -> "next is " + next + ", unasked" + of());
    executed = Math.max(executed, next);
    Order pending = info.pendingOrder();
    if (pending != null) {
      observeVote(next, pending);
    } else {
      assertTrue(known.votes <= next, () -> "the vote for number " + next + " is forgotten" + of());
    }
  }

  /** Applies the executed payments, as learned by {@link #read}, to a reference state. */
  void executeIn(ReferenceState state) {
    for (long number = state.nextSequenceNumber(account()); number < executed; number++) {
      TransferCertificate certificate = certificates.get(number);
      if (certificate == null) {
        throw new AssertionError("executed without a certificate: " + number + of());
      }
      state.execute(certificate.order());
    }
    long kept = executed - HISTORY_MAX;
    signed.headMap(kept).clear();
    certificates.headMap(kept).clear();
  }

  /** Returns the order known to hold the vote for the next sequence number, or null. */
  @Nullable TransferOrder pending() {
    if (votes.size() <= executed) {
      return null;
    }
    Digest digest = votes.get((int) executed);
    return signed.getOrDefault(executed, List.of()).stream()
        .filter(order -> order.digest().equals(digest))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the certificate of a random, recently executed payment, or null if there is none. */
  @Nullable TransferCertificate executedBefore(RandomGenerator random) {
    List<TransferCertificate> candidates = List.copyOf(certificates.headMap(executed).values());
    return candidates.isEmpty() ? null : candidates.get(random.nextInt(candidates.size()));
  }

  private String of() {
    return " of payer " + index;
  }
}
