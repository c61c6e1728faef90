package io.meshpay.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.authority.Authority;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.node.run.OperatorException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Authorities in the tests' own JVM, with their files and sockets as ever: for tests of what talks
 * to them. A process of its own takes each some seconds of CPU, nearly all to load and compile
 * classes. What is about processes, their ends or their cost takes a {@link LocalCluster}.
 */
public final class EmbeddedAuthorities implements AutoCloseable {
  private final List<Authority> authorities = new ArrayList<>();

  private EmbeddedAuthorities() {}

  /** They vote when this returns. */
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

  /** Stops them, and fails if one has failed. */
  @Override
  public void close() {
    assertEquals(0, authorities.stream().filter(each -> !each.stop()).count(), "unclean ends");
  }
}
