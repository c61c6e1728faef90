package io.meshpay.load.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.testing.TestCommittee;
import java.net.URI;
import org.junit.jupiter.api.Test;

final class WebNodeConnectorsTest {
  @Test
  void provesForTheOriginThatBrowsersWouldSend() {
    assertEquals(
        "https://pay.example.org",
        WebNodeConnectors.origin(URI.create("wss://Pay.Example.org:443/relay")));
    assertEquals(
        "http://[::1]:7600", WebNodeConnectors.origin(URI.create("ws://[::1]:7600/relay")));
  }

  @Test
  void framesNameTheEpochsSinceGenesis() {
    TestCommittee genesis = TestCommittee.of(1, 1, 1, 1).inEpoch(7);
    assertEquals(0x0003, WebNodeConnectors.address(genesis.committee(), 3));
    assertEquals(0x0203, WebNodeConnectors.address(genesis.next().next().committee(), 3));
  }
}
