package io.meshpay.client.session;

import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.client.net.CommitteeFlows;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Brings a client's committee up to date before anything else has used the network. */
public final class CommitteeRefresh {
  /** Short, because a mistyped token also causes a refresh. */
  private static final long TIMEOUT_MICROS = TimeUnit.SECONDS.toMicros(3);

  private CommitteeRefresh() {}

  /** Returns the newest committee that the client can find within a few seconds. */
  public static Committee of(CommitteeFlows flows, ClientOptions options) throws IOException {
    return of(flows, options, TIMEOUT_MICROS);
  }

  /** Like {@link #of(CommitteeFlows, ClientOptions)}, with an additional limit on the time. */
  public static Committee of(CommitteeFlows flows, ClientOptions options, long timeoutMicrosMax)
      throws IOException {
    FlowSettings settings =
        FlowSettings.DEFAULT.withDeadlineMicros(Math.min(TIMEOUT_MICROS, timeoutMicrosMax));
    // Only the current committee signs account information, so any query follows the chain.
    PublicKey anyAccount = flows.committee().members().getFirst().key();
    var _ =
        new ClientCalls(
                flows,
                settings,
                options.microClock(),
                Waiting.ASLEEP,
                ClientCalls.ProgressDisplay.NONE)
            .query(anyAccount);
    return flows.committee();
  }
}
