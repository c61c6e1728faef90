package io.meshpay.load.bench;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.Authority;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.committee.setup.AuthorityPorts;
import io.meshpay.committee.setup.AuthorityTuning;
import io.meshpay.load.target.ThrowawayCommittee;
import io.meshpay.mesh.FreePorts;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.CommitteeBuilder;
import io.meshpay.system.harness.FileTrees;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Response;
import java.nio.file.Path;
import java.util.List;

/**
 * The authority of {@code bench serve} inside the test's JVM, for one run that is about the load
 * and not about the authority's process.
 */
final class EmbeddedTarget implements AutoCloseable {
  private static final AuthorityTuning TUNING =
      AuthorityTuning.forLoad(
          CommitteeBuilder.TUNING.journalSync(),
          CommitteeBuilder.TUNING.leavesMax(),
          /* timings= */ true,
          CommitteeBuilder.TUNING.verifierName(),
          /* accountsOnDisk= */ true,
          /* accountQuotas= */ false);

  private final TargetSettings settings;
  private final Endpoint address;
  private final Authority authority;

  /** Starts the authority in an empty directory, and waits until it is ready. */
  EmbeddedTarget(Path folder, int accounts) throws Exception {
    settings = new TargetSettings(4, accounts, 1, TUNING, List.of(), null, null);
    int port = FreePorts.consecutiveOnLoopback(2);
    address = new Endpoint(ThrowawayCommittee.HOST, port);
    Path config =
        TargetAuthorityFiles.write(
                TargetAuthority.createCommittee(settings, Commands.SILENT),
                folder,
                address.host(),
                new AuthorityPorts(port, port + 1),
                TUNING)
            .config();
    FileTrees.set(config, "accountsMax", 100_000);
    authority =
        Authority.start(
            AuthorityConfig.read(config), null, false, () -> System.currentTimeMillis() * 1_000);
    String ready = "http://%s:%d/ready".formatted(address.host(), port + 1);
    Poll.until(() -> Response.get(ready).status() == 200);
  }

  TargetSettings settings() {
    return settings;
  }

  /** Returns the value of {@code --remote}. */
  Endpoint address() {
    return address;
  }

  @Override
  public void close() {
    assertTrue(authority.stop(), "the authority did not stop cleanly");
  }
}
