package io.meshpay.authority.status;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.mesh.transport.TransportInUse;
import io.meshpay.mesh.transport.UdpReceiveBuffer;
import io.meshpay.node.file.FileDescriptorLimit;
import io.meshpay.node.run.HugePagesCheck;
import io.meshpay.pipeline.lanes.VerifierChoice;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.SigningKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the optimisations and features that are unavailable on this machine or under this service
 * configuration. None of them stops payments, so they would go unnoticed; they are therefore logged
 * at each start and shown in {@code /status}.
 */
public final class PerformanceFallbacks {
  /** The directory of the JVM's attach socket for jcmd, regardless of java.io.tmpdir. */
  private static final Path JVM_ATTACH_DIRECTORY = Path.of("/tmp");

  private PerformanceFallbacks() {}

  /** Returns one line per fallback, with its remedy. The list is empty if there are none. */
  public static List<String> of(AuthorityConfig config, TransportInUse transport) {
    return Stream.of(
            transport(transport),
            verifier(config.verifier().name(), SignatureVerifiers.obstacle()),
            emulatedVerifier(config.verifier().name(), System.getProperty("java.vm.info", "")),
            prefixed("signing or encryption may use slower code: ", SigningKey.obstacle()),
            HugePagesCheck.warning(),
            UdpReceiveBuffer.limitWarning(),
            FileDescriptorLimit.warning("mesh", config.mesh().connectionsMax()),
            Files.isWritable(JVM_ATTACH_DIRECTORY)
                ? null
                : "jcmd and jstack cannot attach to this process: "
                    + JVM_ATTACH_DIRECTORY
                    + " is not writable")
        .filter(Objects::nonNull)
        .toList();
  }

  static @Nullable String transport(TransportInUse transport) {
    return transport.passedOver().isEmpty()
        ? null
        : "using a slower socket transport, " + transport.describe();
  }

  /** Describes the verifier fallback. An explicitly configured verifier is not a fallback. */
  static @Nullable String verifier(String wanted, @Nullable String obstacle) {
    return wanted.equals(VerifierChoice.FASTEST)
        ? prefixed("using a slower signature verifier: ", obstacle)
        : null;
  }

  /**
   * @param vmInfo contains "emulated-client" if HotSpot runs without its optimising compiler
   */
  static @Nullable String emulatedVerifier(String wanted, String vmInfo) {
    return wanted.startsWith("lanes-") && vmInfo.contains("emulated-client")
        ? "the verifier "
            + wanted
            + " is very slow without the optimising compiler: remove verifier.name, or set"
            + " MESHPAY_PROFILE=large"
        : null;
  }

  private static @Nullable String prefixed(String what, @Nullable String obstacle) {
    return obstacle == null ? null : what + obstacle;
  }
}
