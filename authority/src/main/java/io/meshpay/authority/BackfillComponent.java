package io.meshpay.authority;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.epoch.ChangeLinks;
import io.meshpay.authority.epoch.Membership;
import io.meshpay.authority.history.HistoryBackfill;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.discovery.MeshDiscovery;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.value.PublicKey;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Runs a member's {@link HistoryBackfill}, on a single machine or on each machine of a cluster. */
final class BackfillComponent {
  private BackfillComponent() {}

  /** Starts the backfill if the member lacks history, and its settings keep history. */
  static void start(EpochContext context, Membership membership, MeshNetwork network)
      throws OperatorException {
    AuthorityConfig config = context.config();
    Committee committee = membership.committee();
    EpochDirectories directories = membership.directories(config);
    PublicKey key = membership.key();
    if (membership.role() != Membership.Role.MEMBER
        || key == null
        || membership.isSuperseded()
        || config.journal().segments().deletes()
        || DataDirectory.isBackup(directories.folder(committee.epoch()))) {
      return;
    }
    HistoryBackfill backfill =
        HistoryBackfill.find(
            committee, committee.indexOf(key), directories, 4L * config.journal().segmentBytes());
    if (backfill == null) {
      return;
    }
    MeshSecurity security = NetworkComponent.security(config, committee);
    Thread thread =
        Thread.ofPlatform()
            .name(config.name() + "-backfill")
            .start(() -> run(backfill, network, security, config.mesh().networkInterface()));
    context
        .shutdownSteps()
        .add(
            "history backfill",
            millis -> {
              thread.interrupt();
              if (!thread.join(Duration.ofMillis(millis))) {
                throw new TimeoutException("the history is still being written");
              }
            });
  }

  private static void run(
      HistoryBackfill backfill,
      MeshNetwork network,
      MeshSecurity security,
      @Nullable String interfaceName) {
    try (MeshDiscovery discovery = MeshDiscovery.of(security, interfaceName)) {
      discovery.start(null, _ -> {});
      ChangeLinks links =
          new ChangeLinks(network, security, interfaceName, discovery, backfill::onResponse);
      try {
        backfill.run(links);
      } finally {
        links.close();
      }
    } catch (RuntimeException bug) {
      Authority.LOG.error(
          "cannot obtain the history of earlier epochs; payments are not affected", bug);
    }
  }
}
