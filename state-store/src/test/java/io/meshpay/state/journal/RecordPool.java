package io.meshpay.state.journal;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.journal.format.ChangeKind;
import io.meshpay.state.journal.write.Journal;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A pool of pregenerated orders, certificates and receipts that tests append repeatedly. */
final class RecordPool {
  private static final int[] BATCHES = {1, 1, 1, 2, 5, 16, 33, 64, 64, 100};

  /** The number of withdrawals and of deposits, in addition to the transfers. */
  private static final int OTHERS = 20;

  /**
   * A change that can be appended to a journal.
   *
   * @param content the order, the executed certificate, or the settlement receipt
   * @param orderDigest the order's digest, or for a settlement the receipt's digest
   */
  record Change(
      ChangeKind kind,
      OrderKind orderKind,
      DirectBuffer content,
      Digest orderDigest,
      DirectBuffer digestBytes) {
    /** Appends with a precomputed digest, as the pipeline does. */
    void appendKnownTo(Journal journal) {
      switch (kind) {
        case VOTE -> journal.appendVote(orderKind, content, 0, digestBytes);
        case EXECUTION -> journal.appendExecution(content, 0, content.capacity(), digestBytes);
        case SETTLEMENT -> journal.appendSettlement(content, 0, digestBytes);
        case CREDIT -> throw new AssertionError("an unsharded journal has no credits");
      }
    }

    void appendTo(Journal journal) {
      switch (kind) {
        case VOTE -> journal.appendVote(orderKind, content, 0);
        case EXECUTION -> journal.appendExecution(content, 0, content.capacity());
        case SETTLEMENT -> journal.appendSettlement(content, 0, digestBytes);
        case CREDIT -> throw new AssertionError("an unsharded journal has no credits");
      }
    }

    byte[] bytes() {
      byte[] bytes = new byte[content.capacity()];
      content.getBytes(0, bytes);
      return bytes;
    }
  }

  private final List<Change> votes = new ArrayList<>();
  private final List<Change> executions = new ArrayList<>();
  private final List<Change> settlements = new ArrayList<>();

  RecordPool(SplittableRandom random) {
    for (int batch : BATCHES) {
      List<TransferOrder> orders = new ArrayList<>();
      for (int i = 0; i < batch; i++) {
        orders.add(JournalFixture.order(random));
      }
      votes.addAll(votes(orders));
      executions.addAll(executions(JournalFixture.certificates(random, orders, 3)));
    }
    for (int i = 0; i < OTHERS; i++) {
      List<Certificate> others =
          List.of(JournalFixture.withdrawal(random), JournalFixture.deposit(random));
      votes.addAll(votes(others.stream().map(Certificate::order).toList()));
      executions.addAll(executions(others));
      settlements.add(settlement(others.getFirst().order(), random));
    }
  }

  private static Change settlement(Order withdrawal, SplittableRandom random) {
    Settlement receipt =
        new Settlement(
            0,
            JournalFixture.IDENTITY.epoch(),
            random.nextInt(16),
            random.nextBoolean() ? Outcome.SETTLED : Outcome.VOIDED,
            withdrawal.digest(),
            withdrawal.payer(),
            withdrawal.sequenceNumber(),
            random.nextLong(),
            withdrawal.signature());
    return change(ChangeKind.SETTLEMENT, OrderKind.NONE, receipt.block(), receipt.digest());
  }

  static List<Change> votes(List<? extends Order> orders) {
    return orders.stream()
        .map(order -> change(ChangeKind.VOTE, order.kind(), order.toBytes(), order.digest()))
        .toList();
  }

  static List<Change> executions(List<Certificate> certificates) {
    return certificates.stream()
        .map(
            made ->
                change(
                    ChangeKind.EXECUTION,
                    made.order().kind(),
                    made.toBytes(),
                    made.order().digest()))
        .toList();
  }

  static Change change(ChangeKind kind, OrderKind orderKind, byte[] content, Digest orderDigest) {
    return new Change(
        kind,
        orderKind,
        new UnsafeBuffer(content),
        orderDigest,
        new UnsafeBuffer(orderDigest.toBytes()));
  }

  /** Returns a random change. */
  Change any(SplittableRandom random) {
    List<Change> list =
        random.nextInt(16) == 0 ? settlements : random.nextBoolean() ? votes : executions;
    return list.get(random.nextInt(list.size()));
  }
}
