package io.meshpay.state.rules;

import static io.meshpay.state.rules.EpochLedger.pay;
import static io.meshpay.state.rules.EpochLedger.receipt;
import static io.meshpay.state.rules.EpochLedger.thaw;
import static io.meshpay.state.rules.EpochLedger.withdrawal;
import static io.meshpay.testing.TestCommittee.BEANS;
import static io.meshpay.testing.TestCommittee.USD;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.shard.CreditResult;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Gives the same random requests to one ledger and to shards whose credits are delayed, repeated
 * and reordered, across crashes and changes of the shard count. Both must decide alike and reach
 * the same state.
 */
@Tag("slow")
final class ShardedLedgerDifferentialTest {
  private static final int EPOCHS = 4 * Seed.ROUNDS;
  private static final int STEPS = 400;
  private static final int ENTRIES_MAX = 100_000;

  private final SplittableRandom random = Seed.splittable();
  private final List<PublicKey> accounts =
      new ArrayList<>(List.of(EpochLedger.GATEWAY, EpochLedger.OTHER_GATEWAY));
  private final List<Order> offered = new ArrayList<>();
  private final List<Order> withdrawals = new ArrayList<>();
  private TestShards whole;
  private TestShards sharded;

  @BeforeEach
  void startGenesis() throws IOException {
    IntStream.range(1, 9).mapToObj(TestOrder::account).forEach(accounts::add);
    start(TestShards.Epoch.funding(List.copyOf(accounts), ENTRIES_MAX));
  }

  private void start(TestShards.Epoch epoch) throws IOException {
    whole = new TestShards(epoch, 1, random.split());
    sharded = new TestShards(epoch, random.nextInt(2, 7), random.split());
    requireEqualStates();
  }

  @Test
  void shardsDecideAndEndLikeOneLedger() throws IOException {
    for (int round = 0; round < EPOCHS; round++) {
      for (int step = 0; step < STEPS; step++) {
        request();
        disturb();
      }
      requireEqualStates();
      assertTrue(
          sharded.sum(Ledger::journalPosition) > whole.sum(Ledger::journalPosition), "no credits");
      start(nextEpoch());
    }
  }

  private TestShards.Epoch nextEpoch() {
    EpochState state = sharded.export();
    List<Order> carried = new ArrayList<>(state.carried());
    whole.get(0).ledger().pendingOrders().stream()
        .filter(order -> !carried.contains(order))
        .filter(order -> state.canCarry(order, EpochLedger.GENESIS, EpochLedger.KEYS))
        .forEach(carried::add);
    return TestShards.Epoch.after(state, EpochLedger.GENESIS, carried, ENTRIES_MAX);
  }

  private void request() throws IOException {
    PublicKey payer = any(accounts);
    AccountView view = new AccountView(TokenSet.of(EpochLedger.GENESIS));
    whole.get(0).ledger().readAccount(TestOrder.buffer(payer), 0, view);
    long next = view.nextSequenceNumber();
    switch (random.nextInt(10)) {
      case 0, 1, 2, 3 -> offer(transfer(payer, next));
      case 4 -> {
        Order order = withdrawal(payer, random.nextLong(1, 50), next);
        withdrawals.add(order);
        offer(order);
      }
      case 5, 6 -> settle();
      case 7 -> offerThaw(payer, next);
      default -> {
        if (!offered.isEmpty()) {
          execute(any(offered.subList(Math.max(0, offered.size() - 20), offered.size())));
        }
      }
    }
  }

  private TransferOrder transfer(PublicKey payer, long number) {
    if (random.nextInt(30) == 0) {
      accounts.add(TestOrder.account(accounts.size()));
    }
    int token = random.nextInt(4) == 0 ? BEANS : USD;
    return pay(payer, any(accounts), token, random.nextLong(1, 60), number);
  }

  private void offerThaw(PublicKey payer, long number) throws IOException {
    Map<UUID, TransferOrder> conflicting = new LinkedHashMap<>();
    for (int count = random.nextInt(2, ThawOrder.ORDERS_MAX + 1); conflicting.size() < count; ) {
      TransferOrder order = transfer(payer, number);
      conflicting.put(order.orderId(), order);
    }
    TransferOrder[] orders = conflicting.values().toArray(TransferOrder[]::new);
    offered.addAll(conflicting.values());
    if (random.nextBoolean()) {
      offer(orders[0]);
    }
    offer(thaw(orders));
    execute(orders[1]);
  }

  private void offer(Order order) throws IOException {
    offered.add(order);
    if (random.nextInt(4) > 0) {
      vote(order);
    }
    if (random.nextInt(4) > 0) {
      execute(order);
    }
  }

  /** A shard may refuse a vote while credits or reports are in flight, as a lagging member does. */
  private void vote(Order order) throws IOException {
    if (order instanceof WithdrawalOrder && EpochLedger.GENESIS.issuers().contains(order.payer())) {
      sharded.quiesce(); // A superseded receipt may be about to lower the gateway's balance.
    }
    TestShard shard = sharded.of(order.payer());
    ErrorCode refusal = shard.vote(order);
    if (refusal != null) {
      sharded.quiesce();
      refusal = shard.vote(order);
    }
    assertEquals(whole.get(0).vote(order), refusal);
  }

  private void execute(Order order) {
    assertEquals(whole.get(0).execute(order), sharded.of(order.payer()).execute(order));
  }

  private void settle() {
    if (!withdrawals.isEmpty()) {
      Order order =
          any(withdrawals.subList(Math.max(0, withdrawals.size() - 12), withdrawals.size()));
      Outcome outcome = random.nextBoolean() ? Outcome.SETTLED : Outcome.VOIDED;
      Settlement receipt = receipt(order, random.nextInt(2), outcome, 1);
      assertEquals(whole.get(0).settle(receipt), sharded.of(order.payer()).settle(receipt));
    }
  }

  private void disturb() throws IOException {
    int source = random.nextInt(sharded.count());
    int destination = (source + random.nextInt(1, sharded.count())) % sharded.count();
    switch (random.nextInt(40)) {
      case 0 -> sharded.get(source).snapshot();
      case 1 -> sharded.get(source).crashAndRebuild();
      case 2, 3, 4 -> sharded.deliver(source, destination);
      case 5, 6, 7, 8 -> deliverAnyCredit(source, destination);
      default -> {}
    }
  }

  private void deliverAnyCredit(int source, int destination) throws IOException {
    List<byte[]> all = sharded.get(source).outbox(destination, 0);
    if (all.isEmpty()) {
      return;
    }
    int next = all.size() - sharded.undelivered(source, destination).size();
    int index = Math.clamp(next + random.nextInt(-2, 3), 0, all.size() - 1);
    LedgerState before = sharded.get(destination).state();
    CreditResult expected =
        index == next
            ? CreditResult.APPLIED
            : index < next ? CreditResult.DUPLICATE : CreditResult.GAP;
    assertEquals(expected, sharded.get(destination).apply(all.get(index)));
    assertEquals(index != next, before.equals(sharded.get(destination).state()));
  }

  private void requireEqualStates() throws IOException {
    sharded.quiesce();
    assertEquals(whole.digest(), sharded.digest());
    assertArrayEquals(whole.export().bytes(), sharded.export().bytes());
    assertEquals(whole.sum(Ledger::accounts), sharded.sum(Ledger::accounts));
    for (int index = 0; index < sharded.count(); index++) {
      requireVotesCounted(index);
      sharded.get(index).crashAndRebuild();
    }
  }

  /** Once everything is reported, only the payees of pending votes take up the windows. */
  private void requireVotesCounted(int index) {
    Ledger ledger = sharded.get(index).ledger();
    List<Order> voted = new ArrayList<>(ledger.pendingOrders());
    for (PublicKey account : accounts) {
      ThawOrder thaw = ledger.thaws().voted(account);
      voted.addAll(thaw == null ? List.of() : thaw.orders());
    }
    for (int other = 0; other < sharded.count(); other++) {
      TestShard destination = sharded.get(other);
      long payees =
          voted.stream()
              .filter(order ->
                  order instanceof TransferOrder transfer
                      && destination.ledger().shard().owns(transfer.recipient()))
              .count();
      if (other != index) {
        assertEquals(payees, ledger.credits().capacity().unreported(other));
      }
    }
  }

  private <T> T any(List<T> items) {
    return items.get(random.nextInt(items.size()));
  }
}
