package io.meshpay.authority.index;

import static io.meshpay.state.rules.EpochLedger.pay;
import static io.meshpay.state.rules.EpochLedger.receipt;
import static io.meshpay.state.rules.EpochLedger.thaw;
import static io.meshpay.state.rules.EpochLedger.withdrawal;
import static io.meshpay.state.rules.TestShards.account;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.rules.TestShard;
import io.meshpay.state.rules.TestShards;
import io.meshpay.state.shard.Shard;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Tests the history indexes of two shards that credit each other. */
final class ShardedHistoryTest {
  private static final PublicKey PAYER = account(1, 1);
  private static final PublicKey PAYEE = account(0, 2);
  private static final TransferOrder TRANSFER = pay(PAYER, PAYEE, 10, 0);
  private static final TransferOrder THAWED = pay(PAYER, PAYEE, 1, 2);

  private final SplittableRandom random = Seed.splittable();
  private final TestShards shards = TestShards.funding(2, PAYER);
  private final TestShard source = shards.get(1);
  private final TestShard destination = shards.get(0);

  /** Credits a transfer, a settlement, a thaw, and the certificate of a thawed transfer. */
  ShardedHistoryTest() throws IOException {
    Order withdrawal = withdrawal(PAYER, 5, 1);
    assertNull(source.execute(TRANSFER));
    assertNull(source.execute(withdrawal));
    assertNull(source.settle(receipt(withdrawal, 0, Outcome.SETTLED, 1)));
    assertNull(source.execute(thaw(THAWED, pay(PAYER, PAYEE, 2, 2))));
    assertNull(source.execute(THAWED));
    shards.quiesce();
  }

  @Test
  void indexOfAnotherShardIsDiscarded() throws Exception {
    JournalIdentity own = destination.identity;
    SimulatedDisk history = new SimulatedDisk(random.split());
    try (HistoryIndex index = indexOf(destination, history)) {
      index.flush();
      assertEquals(4, index.addedPosition());
    }
    for (JournalIdentity wrong :
        List.of(
            source.identity,
            own.ofShard(Shard.WHOLE),
            new JournalIdentity(own.epoch(), own.committeeId(), own.authority(), 0, 3))) {
      try (HistoryIndex index =
          HistoryIndex.open(history.copy(random.split()), wrong, 4, Runnable::run, 16)) {
        assertEquals(0, index.addedPosition());
      }
    }
    try (HistoryIndex index = HistoryIndex.open(history, own, 4, Runnable::run, 16)) {
      assertEquals(4, index.addedPosition());
    }
  }

  @Test
  void eachShardIndexesItsOwnSideOfATransfer() throws IOException {
    try (HistoryIndex payers = indexOf(source, new SimulatedDisk(random.split()));
        HistoryIndex payees = indexOf(destination, new SimulatedDisk(random.split()));
        JournalReader reader = JournalReader.open(destination.disk, destination.identity)) {
      assertEquals(4, payers.newest(PAYER, RoleFilter.SENT, Long.MAX_VALUE, 9).size());
      assertEquals(List.of(), payers.newest(PAYEE, RoleFilter.BOTH, Long.MAX_VALUE, 9));
      assertEquals(List.of(), payees.newest(PAYER, RoleFilter.BOTH, Long.MAX_VALUE, 9));
      List<DirectBuffer> received = new ArrayList<>();
      for (IndexEntry entry : payees.newest(PAYEE, RoleFilter.RECEIVED, Long.MAX_VALUE, 9)) {
        DirectBuffer certificate = reader.read(entry.position(), entry.offset()).certificate();
        byte[] copy = new byte[certificate.capacity()];
        certificate.getBytes(0, copy);
        received.add(new UnsafeBuffer(copy));
      }
      assertEquals(
          Stream.of(THAWED, TRANSFER)
              .map(order -> new UnsafeBuffer(source.certificate(order).toBytes()))
              .toList(),
          received);
    }
  }

  @Test
  void payeesShardListsTheCreditOfAThawUntilEveryReceiptHasArrived() throws IOException {
    try (HistoryIndex payees = indexOf(destination, new SimulatedDisk(random.split()))) {
      assertEquals(1, payees.newest(PAYEE, RoleFilter.THAWED, Long.MAX_VALUE, 9).size());
    }
    assertNull(source.execute(pay(PAYER, PAYEE, 2, 2)));
    shards.quiesce();
    try (HistoryIndex payees = indexOf(destination, new SimulatedDisk(random.split()))) {
      assertEquals(List.of(), payees.newest(PAYEE, RoleFilter.THAWED, Long.MAX_VALUE, 9));
    }
  }

  private static HistoryIndex indexOf(TestShard shard, SimulatedDisk disk) throws IOException {
    long position = shard.journal().position();
    HistoryIndex index = HistoryIndex.open(disk, shard.identity, position, Runnable::run, 16);
    try (JournalReader reader = JournalReader.open(shard.disk, shard.identity)) {
      new HistoryFeed(index).feed(reader, position);
    }
    return index;
  }
}
