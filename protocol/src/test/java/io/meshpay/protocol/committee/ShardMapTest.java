package io.meshpay.protocol.committee;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.TestCommittee;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class ShardMapTest {
  private final TestCommittee committee = TestCommittee.of(1, 1, 1, 1);

  @Test
  void theFirstFourBytesAreAnUnsignedLittleEndianNumber() {
    UnsafeBuffer key = new UnsafeBuffer(new byte[1 + PublicKey.BYTES]);
    key.putBytes(1, new byte[] {1, 0, 0, (byte) 0x80, 9});
    assertEquals(0x80000001L % 7, ShardMap.of(committee.committee(), 7).shardOf(key, 1));
  }

  @Test
  void gatewaysBelongToShardZero() {
    ShardMap withoutGateways = ShardMap.of(committee.committee(), 8);
    PublicKey[] keys =
        IntStream.range(0, 20)
            .mapToObj(i -> TestCommittee.key(i).publicKey())
            .filter(key -> withoutGateways.shardOf(key) != 0)
            .toArray(PublicKey[]::new);

    ShardMap map = ShardMap.of(committee.withGateways(keys[0]).committee(), 8);

    assertEquals(0, map.shardOf(keys[0]));
    assertEquals(withoutGateways.shardOf(keys[1]), map.shardOf(keys[1]));
  }

  @Test
  void theShardCountIsLimited() {
    assertThrows(IllegalArgumentException.class, () -> ShardMap.of(committee.committee(), 0));
    assertThrows(IllegalArgumentException.class, () -> ShardMap.of(committee.committee(), 65));
  }
}
