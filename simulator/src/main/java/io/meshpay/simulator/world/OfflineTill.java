package io.meshpay.simulator.world;

import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.simulator.engine.SimulatedThread;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** A till that submits the orders that it scans, and asks for earlier ones if they are missing. */
final class OfflineTill extends ClientNode {
  private record Scan(OfflinePayer payer, TransferOrder order, boolean isRepeated) {}

  private final Deque<Scan> scans = new ArrayDeque<>();
  private @Nullable SimulatedThread running;

  OfflineTill(SimulatedWorld world, int index) {
    super(world, "till-" + (index + 1), world.topology().tillId(index));
  }

  void scan(OfflinePayer payer, TransferOrder order) {
    scans.add(new Scan(payer, order, false));
    world.scheduler().after(0, this::wake);
  }

  private void wake() {
    if (running != null) {
      running.wake();
    }
  }

  @Override
  boolean hasFinished() {
    return scans.isEmpty();
  }

  @Override
  void onKilled() {
    scans.clear();
    running = null;
  }

  @Override
  void step(SimulatedThread thread, ClientCalls calls) throws InterruptedException {
    running = thread;
    Scan scan = scans.peek();
    if (scan == null) {
      thread.sleepUntilWoken();
      return;
    }
    switch (submit(thread, scan.order())) {
      case PaymentOutcome.Confirmed paid -> world.checker().certified(paid.certificate());
      case PaymentOutcome.Certified paid -> world.checker().certified(paid.certificate());
      case PaymentOutcome.Refused refused when refused.code() != ErrorCode.SEQUENCE_TOO_HIGH -> {}
      case PaymentOutcome.Refused _, PaymentOutcome.NoQuorum _ -> {
        if (!scan.isRepeated()) {
          for (TransferOrder order : scan.payer().outstandingUpTo(scan.order())) {
            scans.add(new Scan(scan.payer(), order, true));
          }
        }
      }
    }
    scans.remove();
  }
}
