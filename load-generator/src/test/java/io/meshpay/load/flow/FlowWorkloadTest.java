package io.meshpay.load.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.load.engine.LoadAggregator;
import io.meshpay.load.engine.LoadEngine;
import io.meshpay.load.engine.LoadModel;
import io.meshpay.load.engine.LoadRecorder;
import io.meshpay.load.engine.LoadSchedule;
import io.meshpay.load.target.LoadOutcomeCodes;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.crypto.SigningContext;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the payment workload against a fake committee that takes one millisecond per payment, on a
 * virtual clock.
 */
@Tag("slow")
final class FlowWorkloadTest {
  private static final int ACCOUNTS = 10;
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final LoadPaymentResult GOOD = new LoadPaymentResult.Confirmed(300, 200);

  private final Progress silent =
      new Progress(new PrintWriter(Writer.nullWriter()), false, () -> 0);
  private final RingOrders orders =
      new RingOrders(new SigningContext(1, Digest.of(new byte[Digest.BYTES])), 1);

  private long now;

  /** A fake committee that records the orders that it receives. */
  private final class Committee implements PaymentPort {
    private record End(long atNanos, Runnable task) {}

    private final Function<TransferOrder, LoadPaymentResult> answer;
    private final PriorityQueue<End> ends =
        new PriorityQueue<>(Comparator.comparingLong(End::atNanos));
    private final Set<PublicKey> inFlight = new HashSet<>();
    private final Map<PublicKey, List<Long>> numbers = new HashMap<>();
    private int mostUnderWay;
    private boolean hasOverlapped;

    Committee(Function<TransferOrder, LoadPaymentResult> answer) {
      this.answer = answer;
    }

    @Override
    public void pay(TransferOrder order, Consumer<LoadPaymentResult> onEnd) {
      hasOverlapped |= !inFlight.add(order.sender());
      mostUnderWay = Math.max(mostUnderWay, inFlight.size());
      numbers
          .computeIfAbsent(order.sender(), sender -> new ArrayList<>())
          .add(order.sequenceNumber());
      ends.add(
          new End(
              now + MILLI,
              () -> {
                inFlight.remove(order.sender());
                onEnd.accept(answer.apply(order));
              }));
    }
  }

  /** Runs a load phase to its end as a discrete-event simulation. */
  private final class Run {
    final LoadRecorder recorder = new LoadRecorder(FlowWorkload.ROUNDS);
    final FlowWorkload payments;

    Run(LoadModel model, PayerPool payers, Committee committee, long nanos) {
      long begin = now;
      payments =
          new FlowWorkload(
              payers,
              committee,
              recorder,
              () -> now,
              this::goOn,
              work ->
                  new LoadEngine(
                      model.withInFlightLimit(payers.usable()),
                      work,
                      recorder,
                      begin,
                      begin + nanos));
      LoadEngine engine = payments.engine();
      for (long next = engine.pump(now); !engine.isOver(now); next = engine.pump(now)) {
        Committee.End end = committee.ends.peek();
        if (end != null && end.atNanos() <= next) {
          now = end.atNanos();
          committee.ends.remove().task().run();
        } else {
          now = next == LoadEngine.NEVER ? begin + nanos : next;
        }
      }
    }

    private void goOn() {
      var _ = payments.engine().pump(now);
    }

    long failed() {
      return LoadOutcomeCodes.failures(List.of(recorder)).values().stream()
          .mapToLong(Long::longValue)
          .sum();
    }
  }

  private List<PayingAccount> accounts(long first, long affordable) {
    List<PayingAccount> accounts = new ArrayList<>();
    for (int i = 0; i < ACCOUNTS; i++) {
      SigningKey key = SigningKey.generate();
      accounts.add(new PayingAccount(key, key.publicKey(), first, affordable));
    }
    return accounts;
  }

  private List<PayingAccount> signed(long first, long affordable, long count) {
    List<PayingAccount> accounts = accounts(first, affordable);
    var _ = new OrderPresigner(orders, accounts, silent).prepare(count);
    return accounts;
  }

  @Test
  void closedLoopKeepsConcurrencyWithOnePaymentPerAccount() {
    Committee committee = new Committee(order -> GOOD);
    PayerPool payers = new PayerPool(signed(5, 1_000, 400));
    Run run = new Run(new LoadModel.Closed(4), payers, committee, 20 * SECOND);

    assertEquals(EarlyStopReason.ORDERS, run.payments.shortage());
    assertFalse(committee.hasOverlapped);
    assertEquals(4, committee.mostUnderWay);
    for (List<Long> numbers : committee.numbers.values()) {
      for (int i = 0; i < numbers.size(); i++) {
        assertEquals(5 + i, numbers.get(i), "each number once, in their order");
      }
    }
    assertTrue(payers.confirmed() > 360, "while one at rest has an order it goes on");
    LoadAggregator reading = new LoadAggregator(List.of(run.recorder), FlowWorkload.ROUNDS);
    reading.sample();
    assertEquals(1_000, reading.total(0).getMaxValue());
    assertEquals(300, reading.total(FlowWorkload.ORDER_ROUND).getMaxValue());
    assertEquals(200, reading.total(FlowWorkload.CONFIRMATION_ROUND).getMaxValue());
  }

  @Test
  void secondPhaseContinuesSequenceNumbers() {
    List<PayingAccount> accounts = signed(0, 1_000, 50);
    PayerPool payers = new PayerPool(accounts);
    Committee committee = new Committee(order -> GOOD);
    LoadModel model = new LoadModel.Closed(ACCOUNTS);
    var _ = new Run(model, payers, committee, 20 * SECOND);
    assertEquals(50, payers.confirmed());
    var _ = new OrderPresigner(orders, accounts, silent).prepare(100);
    var _ = new Run(model, payers, committee, 20 * SECOND);
    assertEquals(150, payers.confirmed());
    for (List<Long> numbers : committee.numbers.values()) {
      for (int i = 0; i < numbers.size(); i++) {
        assertEquals(i, numbers.get(i));
      }
    }
  }

  @Test
  void endsWhenTheTimeIsOver() {
    PayerPool payers = new PayerPool(signed(0, 1_000_000, 2_000));
    Run run = new Run(new LoadModel.Closed(2), payers, new Committee(order -> GOOD), SECOND);
    assertEquals(EarlyStopReason.NONE, run.payments.shortage());
    assertEquals(2_000, payers.confirmed(), "those under way at the end, too");
    assertEquals(2_000, run.recorder.done());
  }

  @Test
  void waitOfATimedOutPaymentCountsAsLatency() {
    Committee committee =
        new Committee(_ -> new LoadPaymentResult.Failed(LoadOutcomeCodes.NO_QUORUM));
    Run run =
        new Run(new LoadModel.Closed(2), new PayerPool(signed(0, 10, 10)), committee, MILLI / 2);
    LoadAggregator reading = new LoadAggregator(List.of(run.recorder), FlowWorkload.ROUNDS);
    reading.sample();
    assertEquals(2, run.failed());
    assertEquals(2, reading.total(0).getCountAtValue(1_000));
  }

  /** 10 accounts of 1 ms each can pay 10,000 a second; the rest of 12,000 waits. */
  @Test
  void waitForIdleAccountCountsAsLatency() {
    PayerPool payers = new PayerPool(signed(0, 1_000_000, 20_000));
    LoadModel model = new LoadModel.Open(LoadSchedule.constant(12_000), 65_536, 1_000_000);
    Committee committee = new Committee(order -> GOOD);
    Run run = new Run(model, payers, committee, SECOND);
    assertEquals(12_000, run.recorder.done(), "none is dropped, all are paid in the end");
    assertEquals(ACCOUNTS, committee.mostUnderWay);
    assertFalse(committee.hasOverlapped);
    LoadAggregator reading = new LoadAggregator(List.of(run.recorder), FlowWorkload.ROUNDS);
    reading.sample();
    assertEquals(200_000.0, (double) reading.total(0).getMaxValue(), 3_000, "12,000 take 1.2 s");
    assertTrue(run.recorder.late() > 10_000, "late " + run.recorder.late());
  }

  @Test
  void excessBacklogIsDropped() {
    PayerPool payers = new PayerPool(signed(0, 1_000_000, 20_000));
    LoadModel model = new LoadModel.Open(LoadSchedule.constant(20_000), 65_536, 100);
    Run run = new Run(model, payers, new Committee(order -> GOOD), SECOND);
    assertEquals(20_000, run.recorder.done() + run.recorder.dropped());
    assertEquals(10_000.0, (double) run.recorder.done(), 200);
  }

  @Test
  void accountIsRetiredAfterFailedPayment() {
    Committee committee =
        new Committee(order ->
            order.sequenceNumber() == 3
                ? new LoadPaymentResult.Failed(LoadOutcomeCodes.NO_QUORUM)
                : GOOD);
    for (LoadModel model :
        List.of(
            new LoadModel.Closed(2),
            new LoadModel.Closed(ACCOUNTS),
            new LoadModel.Open(LoadSchedule.constant(500), 65_536, 1_000_000))) {
      committee.numbers.clear();
      PayerPool payers = new PayerPool(signed(0, 1_000, 200));
      Run run = new Run(model, payers, committee, 20 * SECOND);
      assertEquals(EarlyStopReason.WALLETS, run.payments.shortage());
      assertEquals(30, run.recorder.done());
      assertEquals(ACCOUNTS, run.failed());
      assertTrue(payers.areAllRetired());
      committee.numbers.values().forEach(numbers -> assertEquals(List.of(0L, 1L, 2L, 3L), numbers));
    }
  }

  @Test
  void aPortThatRefusesAtOnceEndsTheLoad() {
    PayerPool payers = new PayerPool(signed(0, 1_000, 200));
    LoadRecorder recorder = new LoadRecorder(FlowWorkload.ROUNDS);
    FlowWorkload payments =
        new FlowWorkload(
            payers,
            (order, onEnd) ->
                onEnd.accept(new LoadPaymentResult.Failed(LoadOutcomeCodes.CLIENT_FAILED)),
            recorder,
            () -> now,
            () -> {},
            work -> new LoadEngine(new LoadModel.Closed(3), work, recorder, 0, SECOND));
    var _ = payments.engine().pump(now);
    assertTrue(payments.engine().isOver(now));
    assertEquals(ACCOUNTS, recorder.outcomes(LoadOutcomeCodes.CLIENT_FAILED));
  }

  @Test
  void noAccountSpendsMoreThanItHas() {
    assertEquals(30, new OrderPresigner(orders, accounts(0, 3), silent).prepare(100_000));
  }

  @Test
  void endsWhenTheMoneyIsSpent() {
    PayerPool payers = new PayerPool(signed(0, 3, 100_000));
    Run run = new Run(new LoadModel.Closed(1), payers, new Committee(order -> GOOD), 20 * SECOND);
    assertEquals(EarlyStopReason.MONEY, run.payments.shortage());
    assertEquals(30, run.recorder.done());
  }

  @Test
  void accountsAreDistributedEvenly() {
    List<PayerPool> dealt = PayerPool.partition(accounts(0, 3), 3);
    assertEquals(List.of(4, 3, 3), dealt.stream().map(PayerPool::usable).toList());
  }
}
