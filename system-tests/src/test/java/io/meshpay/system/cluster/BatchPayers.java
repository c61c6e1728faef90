package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.net.BatchLinger;
import io.meshpay.client.net.CommitteeClient;
import io.meshpay.client.net.PaymentListener;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.testing.TestCommittee;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Accounts that fill the smallest batch in each shard, and pay each other across the shards. */
final class BatchPayers {
  /** Retries are single requests, which on a busy machine would replace every batch. */
  private static final FlowSettings PATIENT =
      FlowSettings.DEFAULT
          .withDeadlineMicros(TimeUnit.MINUTES.toMicros(1))
          .withRetryMicros(TimeUnit.SECONDS.toMicros(3), TimeUnit.SECONDS.toMicros(3));

  private final Committee committee;
  private final List<SigningKey> keys = new ArrayList<>();
  private final long[] sequenceNumbers;

  BatchPayers(Committee committee, int shards) {
    this.committee = committee;
    ShardMap map = ShardMap.of(committee, shards);
    for (int number = 0; keys.size() < shards * BatchLinger.ORDERS_MIN; number++) {
      SigningKey key = TestCommittee.key(number);
      if (map.shardOf(key.publicKey()) == keys.size() % shards) {
        keys.add(key);
      }
    }
    sequenceNumbers = new long[keys.size()];
  }

  int size() {
    return keys.size();
  }

  /** Funds the accounts, doubling their number in each round. */
  void fund(PaymentRing ring, CommitteeClient client) throws Exception {
    ring.pay(Address.format(keys.getFirst().publicKey()), "10.24 USD");
    for (int funded = 1; funded < size(); funded *= 2) {
      pay(client, Math.min(funded, size() - funded), funded, 512 / funded);
    }
  }

  /** Starts a payment of every account at once, and waits until all are confirmed. */
  void payRound(CommitteeClient client) throws Exception {
    pay(client, size(), 1, 1);
  }

  private void pay(CommitteeClient client, int payers, int distance, long amount) throws Exception {
    List<TransferOrder> orders =
        IntStream.range(0, payers)
            .mapToObj(i -> order(i, (i + distance) % size(), amount))
            .toList();
    List<Outcome> outcomes = Stream.generate(Outcome::new).limit(payers).toList();
    client.execute(() -> {
      for (int i = 0; i < payers; i++) {
        client.pay(orders.get(i), Evidence.NONE, PATIENT, outcomes.get(i));
      }
    });
    for (Outcome outcome : outcomes) {
      PaymentOutcome result = outcome.result.get(2, TimeUnit.MINUTES);
      assertInstanceOf(PaymentOutcome.Confirmed.class, result, result::toString);
    }
  }

  private TransferOrder order(int payer, int payee, long amount) {
    long sequenceNumber = sequenceNumbers[payer]++;
    return TransferOrder.sign(
        keys.get(payer),
        committee.signingContext(),
        new UUID(payer, sequenceNumber),
        keys.get(payee).publicKey(),
        TestCommittee.USD,
        amount,
        sequenceNumber,
        TestCommittee.NOW_MICROS);
  }

  private static final class Outcome implements PaymentListener {
    final CompletableFuture<PaymentOutcome> result = new CompletableFuture<>();

    @Override
    public void onOutcome(PaymentOutcome outcome) {
      result.complete(outcome);
    }

    @Override
    public void onFailed(Exception cause) {
      result.completeExceptionally(cause);
    }
  }
}
