package io.meshpay.load.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.testing.TestCommittee;
import org.junit.jupiter.api.Test;

final class WebNodeConnectorsTest {
  @Test
  void framesNameTheEpochsSinceGenesis() {
    TestCommittee genesis = TestCommittee.of(1, 1, 1, 1).inEpoch(7);
    assertEquals(0x0003, WebNodeConnectors.address(genesis.committee(), 3));
    assertEquals(0x0203, WebNodeConnectors.address(genesis.next().next().committee(), 3));
  }
}
