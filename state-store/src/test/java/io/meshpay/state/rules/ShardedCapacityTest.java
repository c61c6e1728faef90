package io.meshpay.state.rules;

import static io.meshpay.state.rules.EpochLedger.GATEWAY;
import static io.meshpay.state.rules.EpochLedger.pay;
import static io.meshpay.state.rules.EpochLedger.thaw;
import static io.meshpay.state.rules.TestShards.account;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the capacity rule that {@code EntryReservations} proves. */
final class ShardedCapacityTest {
  private static final int SHARDS = 3;
  private static final int PAYERS = 60;
  private static final int ENTRIES_MAX = 400;

  /** The window of so small a store, without the part for gateways. */
  private static final int WINDOW = 7;

  private final SplittableRandom random = Seed.splittable();
  private final List<PublicKey> payers =
      IntStream.range(0, PAYERS).mapToObj(i -> account(i % SHARDS, i)).toList();
  private final TestShards shards =
      new TestShards(TestShards.Epoch.funding(payers, ENTRIES_MAX), SHARDS, random.split());
  private int accountsUsed = PAYERS;

  ShardedCapacityTest() throws IOException {}

  private PublicKey newAccount(int shard) {
    return account(shard, accountsUsed++);
  }

  @Test
  @Tag("slow")
  void votesForNewAccountsStayWithinTheSharesWhateverIsDelayed() throws IOException {
    // Ordinary transfers may use 80% of the entries.
    int share = (ENTRIES_MAX * 8 / 10 - PAYERS) / SHARDS;
    int[] votes = new int[SHARDS];
    long[] numbers = new long[PAYERS];
    Map<Integer, TransferOrder> pending = new HashMap<>();
    List<Runnable> reports = new ArrayList<>();
    for (int step = 0; step < 6000; step++) {
      int payer = random.nextInt(PAYERS);
      int source = payer % SHARDS;
      int destination = random.nextInt(SHARDS);
      TransferOrder order = pending.remove(payer);
      if (order != null) {
        assertNull(shards.get(source).execute(order));
        numbers[payer]++;
      } else {
        order = pay(payers.get(payer), newAccount(destination), 1, numbers[payer]);
        if (shards.get(source).vote(order) == null) {
          pending.put(payer, order);
          votes[destination]++;
        }
      }
      if (source != destination) {
        exchange(source, destination, reports);
      }
    }
    for (int count : votes) {
      assertTrue(count <= share && count > share - SHARDS * (WINDOW + 1), count + " of " + share);
    }
  }

  private void exchange(int source, int destination, List<Runnable> reports) throws IOException {
    int choice = random.nextInt(400);
    if (choice == 0) {
      shards.get(source).crashAndRebuild();
    } else if (choice < 40) {
      shards.deliver(source, destination);
    } else if (choice < 80) {
      byte[] report = shards.report(source, destination);
      reports.add(() -> shards.get(source).ledger().credits().accept(report));
    } else if (choice < 200 && !reports.isEmpty()) {
      reports.get(random.nextInt(Math.max(0, reports.size() - 20), reports.size())).run();
    }
  }

  @Test
  void fullWindowDelaysNewAccountsButNotGatewaysOrKnownPayees() throws IOException {
    TestShard source = shards.get(0);
    List<TransferOrder> pending = new ArrayList<>();
    for (int i = 0; i < WINDOW; i++) {
      pending.add(pay(payers.get(i * SHARDS), newAccount(1), 1, 0));
      assertNull(source.vote(pending.getLast()));
    }
    PublicKey payer = payers.get(WINDOW * SHARDS);
    TransferOrder order = pay(payer, newAccount(1), 1, 0);
    LedgerState before = source.state();
    assertFalse(source.ledger().credits().wantsReport(1));
    assertEquals(ErrorCode.OVERLOADED, source.vote(order));
    assertEquals(ErrorCode.OVERLOADED, source.vote(thaw(order, pay(payer, payer, 2, 0))));
    assertTrue(source.ledger().credits().wantsReport(1));
    assertEquals(before, source.state());

    TransferOrder topUp = pay(GATEWAY, newAccount(1), 1, 0);
    TransferOrder toKnown = pay(payers.get((WINDOW + 1) * SHARDS), payers.get(1), 1, 0);
    for (TransferOrder other : List.of(topUp, toKnown)) {
      assertNull(source.vote(other));
      assertNull(source.execute(other));
    }
    assertNull(source.execute(pending.getFirst()));
    assertEquals(ErrorCode.OVERLOADED, source.vote(order));
    shards.quiesce();
    assertFalse(source.ledger().credits().wantsReport(1));
    assertNull(source.vote(order));
  }

  @Test
  void fullShardRefusesNewAccountsAndIsAskedAboutExistingOnes() throws IOException {
    PublicKey existing = newAccount(1);
    long number = 0;
    TransferOrder local = pay(payers.get(1), existing, 1, number);
    while (shards.get(1).vote(local) == null) {
      assertNull(shards.get(1).execute(local));
      local = pay(payers.get(1), newAccount(1), 1, ++number);
    }
    assertEquals(ErrorCode.ACCOUNTS_FULL, shards.get(1).vote(local));
    // A certificate that the other members formed takes the shard beyond its share.
    assertNull(shards.get(1).execute(local));
    shards.quiesce();

    TestShard source = shards.get(0);
    TransferOrder toExisting = pay(payers.get(0), existing, 1, 0);
    TransferOrder toNew = pay(payers.get(3), newAccount(1), 1, 0);
    LedgerState before = source.state();
    assertEquals(ErrorCode.OVERLOADED, source.vote(toExisting));
    assertEquals(ErrorCode.OVERLOADED, source.vote(toNew));
    shards.quiesce();
    assertEquals(ErrorCode.ACCOUNTS_FULL, source.vote(toNew));
    assertEquals(before, source.state());
    assertNull(source.vote(toExisting));
    assertNull(source.vote(pay(payers.get(6), newAccount(2), 1, 0)));

    assertNull(shards.get(1).execute(pay(payers.get(4), toNew.recipient(), 1, 0)));
    shards.quiesce();
    assertNull(source.vote(toNew));
  }

  @Test
  void arbitraryCapacityMessageIsRefusedOrAnsweredWithoutAChange() {
    LedgerCredits credits = shards.get(1).ledger().credits();
    LedgerState before = shards.get(1).state();
    byte[] valid =
        new CapacityMessage(
                0, 1, 1, 2, 3, List.of(new CapacityMessage.Pair(payers.get(1), 1, true)))
            .toBytes();
    int refused = 0;
    for (int round = 0; round < 5000; round++) {
      byte[] bytes =
          Arrays.copyOf(valid, random.nextInt(4) == 0 ? random.nextInt(1, 120) : valid.length);
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      try {
        var _ = credits.report(bytes);
        credits.accept(bytes);
      } catch (IllegalArgumentException e) {
        refused++;
      }
    }
    assertTrue(refused > 0 && refused < 5000);
    assertEquals(before, shards.get(1).state());
  }
}
