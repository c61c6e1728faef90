package io.meshpay.cluster.credit;

import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.testing.TestCommittee;
import java.util.List;
import java.util.stream.IntStream;

/** A committee whose first member has three shards, and an account in each of them. */
final class Accounts {
  static final TestCommittee COMMITTEE = TestCommittee.of(1);
  static final ShardMap MAP = ShardMap.of(COMMITTEE.committee(), 3);

  private static final List<SigningKey> KEYS =
      IntStream.range(0, MAP.shards())
          .mapToObj(shard ->
              IntStream.iterate(0, number -> number + 1)
                  .mapToObj(TestCommittee::key)
                  .filter(key -> MAP.shardOf(key.publicKey()) == shard)
                  .findFirst()
                  .orElseThrow())
          .toList();

  private Accounts() {}

  static SigningKey in(int shard) {
    return KEYS.get(shard);
  }

  static TransferCertificate payment(int from, int to) {
    return COMMITTEE.certificate(COMMITTEE.order(in(from), in(to).publicKey(), 1, 0), 0);
  }
}
