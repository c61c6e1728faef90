package io.meshpay.authority.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.meshpay.mesh.transport.MeshTransport;
import io.meshpay.mesh.transport.TransportInUse;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the reporting of performance fallbacks. */
final class PerformanceFallbacksTest {
  @Test
  void reportsTransportIfFasterOneIsUnavailable() {
    assertNull(PerformanceFallbacks.transport(new TransportInUse(MeshTransport.NIO, List.of())));
    TransportInUse second =
        new TransportInUse(
            MeshTransport.EPOLL,
            List.of(
                new TransportInUse.SkippedTransport(
                    MeshTransport.IO_URING, "the kernel refuses it")));
    assertEquals(
        "using a slower socket transport, epoll (io_uring: the kernel refuses it)",
        PerformanceFallbacks.transport(second));
  }

  @Test
  void reportsSlowerVerifierUnlessConfigured() {
    String obstacle = "accp can't be loaded: Read-only file system";
    assertEquals(
        "using a slower signature verifier: " + obstacle,
        PerformanceFallbacks.verifier("fastest", obstacle));
    assertNull(PerformanceFallbacks.verifier("tink", obstacle));
    assertNull(PerformanceFallbacks.verifier("fastest", null));
  }

  @Test
  void namedSimdVerifierNeedsTheOptimisingCompiler() {
    String small = "mixed mode, emulated-client, sharing";
    assertEquals(
        "the verifier lanes-256 is very slow without the optimising compiler: remove"
            + " verifier.name, or set MESHPAY_PROFILE=large",
        PerformanceFallbacks.emulatedVerifier("lanes-256", small));
    assertNull(PerformanceFallbacks.emulatedVerifier("lanes-256", "mixed mode, sharing"));
    assertNull(PerformanceFallbacks.emulatedVerifier("fastest", small));
  }
}
