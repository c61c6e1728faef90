package io.meshpay.mesh.wifi;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.InetAddress;
import org.junit.jupiter.api.Test;

final class MacAddressTest {
  private static final MacAddress RADIO = MacAddress.parse("02:00:00:00:ff:01");

  @Test
  void addressHasSixBytes() {
    assertArrayEquals(new byte[] {2, 0, 0, 0, -1, 1}, RADIO.toBytes());
    assertEquals(RADIO, MacAddress.of(RADIO.toBytes()));
    assertEquals("02:00:00:00:ff:01", RADIO.toString());
    assertThrows(IllegalArgumentException.class, () -> MacAddress.of(new byte[5]));
  }

  /** Uses the example of RFC 4291, appendix A: 34-56-78-9A-BC-DE becomes 3656:78FF:FE9A:BCDE. */
  @Test
  void convertsToLinkLocalAddress() {
    InetAddress made = InetAddress.ofLiteral("fe80::3656:78ff:fe9a:bcde");
    MacAddress mac = MacAddress.parse("34:56:78:9a:bc:de");

    assertEquals(made, mac.toLinkLocal());
  }
}
