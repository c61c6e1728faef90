package io.meshpay.load.bench;

import io.meshpay.load.corpus.CorpusPlan;
import io.meshpay.load.hostile.HostileTrafficMix;
import io.meshpay.load.report.Protections;
import io.meshpay.load.target.LoadTransport;
import java.nio.file.Path;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options that apply only to {@code meshpay bench --target authority}. */
final class AuthorityBenchOptions {
  @Option(
      names = "--remote",
      paramLabel = "HOST:PORT",
      description =
          "Test the authority that bench serve runs on another machine, instead of starting one.")
  private @Nullable String remote;

  @Option(
      names = "--connections",
      paramLabel = "N",
      defaultValue = "16",
      description = "TCP connections, 1 to 5000 (default: ${DEFAULT-VALUE}).")
  private int connections;

  @Option(
      names = "--no-batches",
      description =
          "Send every payment singly. By default, a high load is sent in batches of 64, as by the client library.")
  private boolean isUnbatched;

  @Option(
      names = "--corpus",
      paramLabel = "FILE",
      description =
          "File of pre-signed orders; created if it does not exist (default: a"
              + " temporary file).")
  private @Nullable Path corpus;

  @Option(
      names = "--verify-one-in",
      paramLabel = "N",
      defaultValue = "1000",
      description =
          "Verify the signature of one in N responses in the background; 0 disables"
              + " this (default: ${DEFAULT-VALUE}).")
  private int verifyOneIn;

  @Option(
      names = "--hostile",
      paramLabel = "KIND=PERCENT,...",
      description =
          "Also send hostile messages. PERCENT is relative to the number of valid"
              + " payments; KIND is bad-signature, double-spend, replay, stale or garbage."
              + " The run fails if a hostile message gets an incorrect response.")
  private @Nullable String hostile;

  @Mixin private AccountSelectionOptions picks = new AccountSelectionOptions();

  boolean isRemote() {
    return remote != null;
  }

  TargetSettings target(TemporaryCommitteeOptions throwaway, ClusterOptions cluster) {
    return throwaway.target(picks.seed(), throwaway.cluster(cluster), picks.hasBusyPayers());
  }

  /**
   * Builds the test plan from the options.
   *
   * @throws IllegalArgumentException naming the invalid option
   */
  AuthorityBenchPlan plan(
      LoadPlan load,
      TemporaryCommitteeOptions throwaway,
      ClusterOptions cluster,
      SequencedMap<String, Object> settings) {
    TargetSettings target = target(throwaway, cluster);
    int accounts = target.accounts();
    CorpusPlan payments =
        picks.plan(accounts, Math.max(1, load.threads()), isUnbatched ? 1 : target.shards());
    settings.put("picks", payments.text());
    settings.put("durationSeconds", load.durationSeconds());
    settings.put("warmupSeconds", load.warmupSeconds());
    settings.put("accounts", accounts);
    settings.put("authorities", target.authorities());
    settings.put("connections", connections);
    boolean allowsBatches = !isUnbatched;
    settings.put("batches", allowsBatches);
    settings.put("threads", Math.max(1, load.threads()));
    settings.put("transport", LoadTransport.best().text());
    settings.put("seed", target.seed());
    settings.put(Protections.MESH_KEY, true);
    if (remote == null) {
      throwaway.putSettings(settings, target.tuning(), cluster);
    } else {
      settings.put("remote", remote);
    }
    settings.put("verifyOneIn", verifyOneIn);
    settings.put("hostile", hostile == null ? "" : hostile);
    return new AuthorityBenchPlan(
        target,
        remote == null ? null : TargetAuthority.parseAddress(remote),
        payments,
        load,
        connections,
        allowsBatches,
        corpus,
        verifyOneIn,
        hostile == null ? HostileTrafficMix.NONE : HostileTrafficMix.parse(hostile),
        /* quotaCores= */ 0,
        settings);
  }
}
