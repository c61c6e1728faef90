package io.meshpay.simulator.world;

import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.engine.SimulatedThread;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.replica.SimulatedGenesis;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A phone that pays by showing its orders to tills, and is online only now and then. It follows
 * "Paying without a connection" in docs/spec/client-rules.md. The real wallet is written in
 * TypeScript, so this class models the rule; its fields are what that wallet stores.
 */
final class OfflinePayer extends ClientNode {
  private static final int TOKEN = 1;
  private static final int SALES_PER_PLANNED_PAYMENT = 2;

  private final Signer signer;
  private final PublicKey otherPayer;
  private final List<OfflineTill> tills;

  /** The orders that the verified state does not include, oldest first. */
  private final List<TransferOrder> outstanding = new ArrayList<>();

  private QueryOutcome.@Nullable Answered verified;
  private int salesLeft;

  /** The checker's own count, which does not depend on what the phone stores. */
  private long shownOrders;

  OfflinePayer(SimulatedWorld world, int index, List<OfflineTill> tills) {
    super(world, "phone-" + (index + 1), world.topology().phoneId(index));
    this.tills = tills;
    List<SigningKey> keys = SimulatedGenesis.OFFLINE_PAYERS;
    signer = world.scenario().signatures().signer(keys.get(index));
    otherPayer = keys.get((index + 1) % keys.size()).publicKey();
    salesLeft = SALES_PER_PLANNED_PAYMENT * world.scenario().payments();
  }

  @Override
  boolean hasFinished() {
    return salesLeft == 0 && outstanding.isEmpty();
  }

  /** Returns what the phone shows to a till that lacks earlier orders. */
  List<TransferOrder> outstandingUpTo(TransferOrder last) {
    return outstanding.stream()
        .filter(order -> order.sequenceNumber() <= last.sequenceNumber())
        .toList();
  }

  @Override
  void step(SimulatedThread thread, ClientCalls calls) throws IOException, InterruptedException {
    if (hasFinished()) {
      thread.sleepUntilWoken();
      return;
    }
    thread.sleepUntilWoken(pauseMicros());
    if (verified == null || salesLeft == 0 || SeededRandom.oneIn(5, random)) {
      goOnline(thread, calls);
    } else {
      buy(verified);
    }
  }

  private void buy(QueryOutcome.Answered state) {
    salesLeft--;
    long amount = 1 + random.nextLong(SimulatedGenesis.FUNDS / 2);
    if (amount > state.balance(TOKEN).longValueExact() - outstandingAmount()) {
      trace("cannot afford " + amount);
      return;
    }
    // Paying the other phone gives it money that it has not verified yet.
    PublicKey payee =
        random.nextBoolean() ? otherPayer : world.genesis().wallets().getLast().publicKey();
    TransferOrder order =
        TransferOrder.sign(
            signer,
            world.genesis().committee().signingContext(),
            new UUID(random.nextLong(), random.nextLong()),
            payee,
            TOKEN,
            amount,
            outstanding.isEmpty()
                ? state.nextSequenceNumber()
                : outstanding.getLast().sequenceNumber() + 1,
            random.nextLong(Long.MAX_VALUE));
    store(order);
    show(order);
  }

  private long outstandingAmount() {
    return outstanding.stream().mapToLong(TransferOrder::amount).sum();
  }

  private void store(TransferOrder order) {
    outstanding.add(order);
  }

  /** The code may be scanned by no till, or by several, and a photograph of it much later. */
  private void show(TransferOrder order) {
    if (order.sequenceNumber() != shownOrders++) {
      throw Invariant.OFFLINE_ORDER.violation(
          name() + " skips or reuses a number with " + SimulatorMessages.describe(order));
    }
    world.checker().signed(order);
    world.checker().promised(order);
    if (world.trace().isEnabled()) {
      trace("shows " + SimulatorMessages.describe(order));
    }
    for (int scans = random.nextInt(3); scans > 0; scans--) {
      OfflineTill till = tills.get(random.nextInt(tills.size()));
      long delayMicros = SeededRandom.oneIn(4, random) ? pauseMicros() : 0;
      world.scheduler().after(delayMicros, () -> till.scan(this, order));
    }
  }

  /** Verifies the account, and delivers what is outstanding until the connection is lost again. */
  private void goOnline(SimulatedThread thread, ClientCalls calls)
      throws IOException, InterruptedException {
    // A read that lags behind the stored one would count spent money again.
    if (calls.query(signer.publicKey()) instanceof QueryOutcome.Answered state
        && (verified == null || state.nextSequenceNumber() >= verified.nextSequenceNumber())) {
      verified = state;
      outstanding.removeIf(order -> order.sequenceNumber() < state.nextSequenceNumber());
    }
    for (TransferOrder order : List.copyOf(outstanding)) {
      if ((salesLeft > 0 && SeededRandom.oneIn(4, random))
          || !(submit(thread, order) instanceof PaymentOutcome.Confirmed)) {
        return;
      }
    }
  }
}
