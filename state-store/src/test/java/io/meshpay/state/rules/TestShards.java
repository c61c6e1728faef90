package io.meshpay.state.rules;

import static io.meshpay.testing.TestCommittee.USD;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.shard.CreditResult;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.store.AccountStore;
import java.io.IOException;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import org.agrona.concurrent.UnsafeBuffer;

/** All shards of a test authority. Credits and reports move only when a test says so. */
public final class TestShards {
  /** How an epoch starts. */
  record Epoch(
      Committee committee,
      List<Order> carried,
      int entriesMax,
      BiConsumer<AccountStore, Shard> genesis) {
    /** Returns the genesis epoch, in which these accounts have 1000 USD each. */
    static Epoch funding(List<PublicKey> accounts, int entriesMax) {
      Committee committee = EpochLedger.GENESIS;
      return new Epoch(
          committee,
          List.of(),
          entriesMax,
          (store, shard) -> {
            Ledger ledger =
                Ledger.open(store, committee, List.of(), EpochLedger.KEYS, () -> 7, shard);
            accounts.forEach(account -> ledger.credit(TestOrder.buffer(account), 0, USD, 1000));
          });
    }

    /** Returns an epoch that starts from a state. */
    static Epoch after(EpochState state, Committee next, List<Order> carried, int entriesMax) {
      return new Epoch(
          next,
          carried,
          entriesMax,
          (store, shard) -> state.importInto(store, next, carried, shard));
    }
  }

  private final ShardMap map;
  private final List<TestShard> shards = new ArrayList<>();

  TestShards(Epoch epoch, int count, SplittableRandom random) throws IOException {
    map = ShardMap.of(epoch.committee(), count);
    for (int index = 0; index < count; index++) {
      shards.add(new TestShard(epoch, Shard.of(map, index), random.split()));
    }
  }

  /** Returns shards in which these accounts have 1000 USD each. */
  public static TestShards funding(int count, PublicKey... accounts) throws IOException {
    return new TestShards(Epoch.funding(List.of(accounts), 10_000), count, new SplittableRandom(1));
  }

  /**
   * Returns a distinct account for each number, which belongs to this shard for any larger count.
   */
  public static PublicKey account(int shard, int number) {
    UnsafeBuffer key = new UnsafeBuffer(TestOrder.account(number).toBytes());
    key.putInt(0, shard, ByteOrder.LITTLE_ENDIAN);
    return PublicKey.read(key, 0);
  }

  int count() {
    return shards.size();
  }

  public TestShard get(int index) {
    return shards.get(index);
  }

  public TestShard of(PublicKey account) {
    return shards.get(map.shardOf(account));
  }

  /** Returns the credits that a destination has not applied. */
  public List<byte[]> undelivered(int source, int destination) throws IOException {
    long watermark = get(destination).ledger().credits().watermark(source);
    return get(source).ledger().credits().lastSent(destination) == watermark
        ? List.of()
        : get(source).outbox(destination, watermark);
  }

  void deliver(int source, int destination) throws IOException {
    for (byte[] credit : undelivered(source, destination)) {
      assertEquals(CreditResult.APPLIED, get(destination).apply(credit));
    }
  }

  byte[] report(int source, int destination) {
    return get(destination)
        .ledger()
        .credits()
        .report(get(source).ledger().credits().query(destination))
        .resultNow();
  }

  /** Delivers all credits and reports. */
  public void quiesce() throws IOException {
    for (int source = 0; source < count(); source++) {
      for (int destination = 0; destination < count(); destination++) {
        if (source != destination) {
          deliver(source, destination);
          get(source).ledger().credits().accept(report(source, destination));
        }
      }
    }
  }

  Digest digest() {
    return StateDigest.sum(
        shards.stream().map(shard -> LedgerState.digestOf(shard.ledger())).toList());
  }

  long sum(ToLongFunction<Ledger> figure) {
    return shards.stream().map(TestShard::ledger).mapToLong(figure).sum();
  }

  EpochState export() {
    return EpochState.merge(
        shards.stream().map(shard -> EpochState.export(shard.ledger())).toList());
  }

  long balance(PublicKey account) {
    return export().balance(account, USD).longValueExact();
  }
}
