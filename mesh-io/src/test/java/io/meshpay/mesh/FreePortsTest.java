package io.meshpay.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class FreePortsTest {
  @Test
  void separateCallsReturnDifferentPorts() throws IOException {
    // Independent random choices would repeat a port in 500 calls almost every time.
    Set<Integer> ports = new HashSet<>();
    for (int call = 0; call < 500; call++) {
      assertTrue(ports.add(FreePorts.onLoopback(1).getFirst()), "call " + call);
    }
  }

  @Test
  void portsAreDistinctAndFreeForTcpAndUdp() throws IOException {
    List<Integer> ports = FreePorts.onLoopback(8);
    assertEquals(8, new HashSet<>(ports).size());
    for (int port : ports) {
      assertTrue(port < FreePorts.END, "Linux may give " + port + " to a connection");
      try (ServerSocket stream = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
          DatagramSocket datagrams = new DatagramSocket(port, InetAddress.getLoopbackAddress())) {
        assertEquals(stream.getLocalPort(), datagrams.getLocalPort());
      }
    }
  }
}
