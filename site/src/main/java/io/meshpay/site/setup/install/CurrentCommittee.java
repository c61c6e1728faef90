package io.meshpay.site.setup.install;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.NetworkOptions;
import io.meshpay.client.committee.CommitteeFile;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.client.net.CommitteeClient;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.site.setup.bundle.MachineManifest.Link;
import io.meshpay.site.setup.bundle.MachineManifest.Network;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Finds the committee that runs a site now, and stores nothing. */
@FunctionalInterface
interface CurrentCommittee {
  /** The network may only just have been started. */
  long TIMEOUT_MICROS = TimeUnit.MINUTES.toMicros(3);

  /** Returns null unless a quorum of this file's committee, or of a successor, answers. */
  @Nullable Committee find(Path committeeFile, Network network) throws IOException, CommandFailure;

  /** Only the current committee signs account information, so an answer to any query proves it. */
  static @Nullable Committee askAuthorities(Path committeeFile, Network network)
      throws IOException, CommandFailure {
    Committee known = CommitteeFile.read(committeeFile);
    ClientOptions options =
        ClientOptions.ofThisMachine()
            .withInterface(network.link() == Link.MESH ? network.networkInterface() : null)
            .withMeshKeys(NetworkOptions.meshKeys(committeeFile));
    try (CommitteeClient client = CommitteeClient.open(known, options)) {
      ClientCalls calls =
          new ClientCalls(
              client,
              FlowSettings.DEFAULT.withDeadlineMicros(TIMEOUT_MICROS),
              options.microClock(),
              ClientCalls.ProgressDisplay.NONE);
      return calls.query(known.members().getFirst().key()) instanceof QueryOutcome.Answered
          ? calls.committee()
          : null;
    }
  }
}
