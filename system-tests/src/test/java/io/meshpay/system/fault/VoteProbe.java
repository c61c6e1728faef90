package io.meshpay.system.fault;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Server;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Times a failover with one new order for each affected shard. A shard can vote for it only after a
 * commit, so its vote proves that a new leader serves.
 */
final class VoteProbe implements AutoCloseable {
  private final long epoch;
  private final List<RawLink> links;
  private final List<TransferOrder> orders = new ArrayList<>();
  private final Map<Digest, Long> votedNanos = new ConcurrentHashMap<>();

  /**
   * @param payers funded accounts that have never paid
   * @param survivors the machines to ask
   */
  VoteProbe(
      Committee committee,
      ShardMap map,
      List<Integer> shards,
      Iterator<SigningKey> payers,
      List<Server> survivors) {
    epoch = committee.epoch();
    for (int shard : shards) {
      SigningKey payer = nextIn(shard, map, payers);
      PublicKey payee = nextIn(shard, map, payers).publicKey();
      int token = committee.tokens().getFirst().id();
      long nowMicros = TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());
      orders.add(
          TransferOrder.sign(
              payer, committee.signingContext(), new UUID(0, 1), payee, token, 1, 0, nowMicros));
    }
    links = survivors.stream().map(each -> new RawLink(each, Runnable::run)).toList();
  }

  private static SigningKey nextIn(int shard, ShardMap map, Iterator<SigningKey> keys) {
    SigningKey key = keys.next();
    while (map.shardOf(key.publicKey()) != shard) {
      key = keys.next();
    }
    return key;
  }

  /** Repeats the orders until each has a vote, and returns the time of the last. */
  long awaitVotedNanos() {
    Poll.until(() -> {
      orders.forEach(this::offer);
      return votedNanos.size() == orders.size();
    });
    return Collections.max(votedNanos.values());
  }

  private void offer(TransferOrder order) {
    for (RawLink link : links) {
      link.send(
          id -> new TransferRequest(id, epoch, order),
          response -> {
            if (response instanceof TransferResponse vote) {
              votedNanos.putIfAbsent(vote.orderDigest(), System.nanoTime());
            }
          });
    }
  }

  @Override
  public void close() throws IOException {
    for (RawLink link : links) {
      link.close();
    }
  }
}
