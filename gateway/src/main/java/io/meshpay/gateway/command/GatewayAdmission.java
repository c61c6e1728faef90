package io.meshpay.gateway.command;

import io.meshpay.client.command.Output;
import io.meshpay.client.committee.CommitteeStore;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.client.net.CommitteeClient;
import io.meshpay.client.session.CommitteeRefresh;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.node.run.StopSignal;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Lets a new gateway start with the old committee file, before the change that adds it. */
final class GatewayAdmission {
  private static final String PLAN_FILE = "plan.json";
  private static final long POLL_MILLIS = 1_000;

  private GatewayAdmission() {}

  /**
   * Waits until the wallet is a gateway of the committee, provided that its directory contains a
   * plan. Without one, an unknown wallet is a configuration error. The wallet is not locked
   * meanwhile.
   *
   * @return the newest known committee, or null if a stop was requested first
   */
  static @Nullable Committee await(
      Committee stored,
      Path wallet,
      CommitteeStore store,
      ClientOptions options,
      Output output,
      StopSignal signal)
      throws IOException, WalletException, InterruptedException {
    PublicKey account = GatewayMeshOptions.account(wallet);
    if (stored.issuers().contains(account)) {
      return stored;
    }
    boolean isPlanned = Files.exists(wallet.resolveSibling(PLAN_FILE));
    try (CommitteeClient client = CommitteeClient.open(stored, options)) {
      client.saveCommitteesTo(store);
      Committee newest = CommitteeRefresh.of(client, options);
      if (!isPlanned || newest.issuers().contains(account)) {
        return newest;
      }
      output.note(
          ("meshpay: %s is not a gateway wallet of this committee in epoch %d;"
                  + " waiting for the committee change that adds %s")
              .formatted(wallet, newest.epoch(), Address.format(account)));
      while (!CommitteeRefresh.of(client, options).issuers().contains(account)) {
        if (signal.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
          return null;
        }
      }
      return client.committee();
    }
  }
}
