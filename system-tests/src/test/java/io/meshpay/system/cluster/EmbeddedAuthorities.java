package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.authority.Authority;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.committee.local.LocalAuthority;
import io.meshpay.committee.local.LocalCluster;
import io.meshpay.node.run.OperatorException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Runs authorities inside the test JVM, with real files and sockets, for tests of their clients. A
 * separate process costs each authority seconds of CPU time, mostly for class loading and
 * compilation. Tests of process exits or resource use need a {@link LocalCluster}.
 */
public final class EmbeddedAuthorities implements AutoCloseable {
  private final List<Authority> authorities = new ArrayList<>();

  private EmbeddedAuthorities() {}

  /** Starts the authorities; they are voting when this returns. */
  public static EmbeddedAuthorities start(List<LocalAuthority> members)
      throws OperatorException, InterruptedException {
    EmbeddedAuthorities started = new EmbeddedAuthorities();
    try {
      for (LocalAuthority member : members) {
        AuthorityConfig config = AuthorityConfig.read(member.config());
        started.authorities.add(
            Authority.start(config, null, false, EmbeddedAuthorities::nowMicros));
      }
      return started;
    } catch (OperatorException | InterruptedException | RuntimeException failure) {
      started.authorities.forEach(Authority::stop);
      throw failure;
    }
  }

  private static long nowMicros() {
    return TimeUnit.MILLISECONDS.toMicros(InstantSource.system().millis());
  }

  /** Stops the authorities, and fails the test if one did not stop cleanly. */
  @Override
  public void close() {
    assertEquals(0, authorities.stream().filter(each -> !each.stop()).count(), "unclean ends");
  }
}
