package io.meshpay.load.bench;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.JournalConfig;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.committee.local.LocalCommittee;
import io.meshpay.committee.setup.AuthorityTuning;
import io.meshpay.load.report.Protections;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options for the temporary committee that a load test creates. */
final class TemporaryCommitteeOptions {
  static final int DEFAULT_AUTHORITY_ACCOUNTS = 10_000;
  private static final int DEFAULT_COMMITTEE_ACCOUNTS = 200;

  /** With fewer accounts, a long run uses up the orders that the quotas allow them. */
  private static final int ACCOUNTS_WITH_QUOTAS_MIN = 1_000_000;

  /** Lower case, as typed on the command line. */
  private enum Quotas {
    on,
    off,
    auto
  }

  @Mixin private CommitteeSizeOptions size = new CommitteeSizeOptions();

  @Option(
      names = "--journal-sync",
      paramLabel = "MODE",
      defaultValue = "commit",
      completionCandidates = SyncModeCandidates.class,
      description =
          "Journal durability mode, one of ${COMPLETION-CANDIDATES}. The last two can"
              + " lose votes in a crash and are for comparison only (default:"
              + " ${DEFAULT-VALUE}).")
  private String journalSync = "commit";

  @Option(
      names = "--quotas",
      paramLabel = "WHEN",
      defaultValue = "auto",
      description =
          "Account quotas: on, off or auto. They throttle accounts that pay often, so auto turns"
              + " them on only for a single machine with at least 1,000,000 accounts that pay"
              + " equally often (default: ${DEFAULT-VALUE}).")
  private Quotas quotas = Quotas.auto;

  @Option(
      names = "--leaves",
      paramLabel = "N",
      description = "Maximum votes per batch signature (default: the authority's default).")
  private @Nullable Integer leaves;

  @Option(
      names = "--verifier",
      paramLabel = "NAME",
      defaultValue = "fastest",
      completionCandidates = VerifierCandidates.class,
      description =
          "Signature verifier of the authorities, one of ${COMPLETION-CANDIDATES}"
              + " (default: ${DEFAULT-VALUE}).")
  private String verifier = "fastest";

  @Option(
      names = "--no-timings",
      description = "Disable the authorities' latency metrics, to measure their overhead.")
  private boolean isUntimed;

  @Option(
      names = "--accounts-in-memory",
      description =
          "Keep the authorities' account map in memory only. Use this for runs with"
              + " many millions of accounts.")
  private boolean isInMemory;

  @Option(
      names = "--authority-jvm",
      paramLabel = "OPTION",
      description =
          "A JVM option for the authorities; may be repeated. Replaces all default JVM"
              + " options, including the garbage collector and heap size.")
  private List<String> jvmOptions = List.of();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Keep the committee and its authorities' data in this new directory.")
  private @Nullable Path folder;

  /**
   * Returns the first authority's size as a cluster, or null for a single machine.
   *
   * @throws IllegalArgumentException naming the invalid option
   */
  @Nullable ClusterShape cluster(ClusterOptions cluster) {
    ClusterShape shape = cluster.shape();
    if (shape != null && !journalSync.equals(JournalConfig.DEFAULT.sync())) {
      throw new IllegalArgumentException("a cluster supports only --journal-sync commit");
    }
    return shape;
  }

  /**
   * Returns the settings of a single authority under test.
   *
   * @param hasBusyPayers whether some accounts pay far more often than others
   */
  TargetSettings target(long seed, @Nullable ClusterShape cluster, boolean hasBusyPayers) {
    int accounts = size.accounts(DEFAULT_AUTHORITY_ACCOUNTS);
    return new TargetSettings(
        size.authorities(),
        accounts,
        seed,
        tuning(accounts >= ACCOUNTS_WITH_QUOTAS_MIN && cluster == null && !hasBusyPayers),
        jvmOptions,
        folder,
        cluster);
  }

  /** Returns the directory in which the committee is kept; null for a temporary directory. */
  @Nullable Path folder() {
    return folder;
  }

  /**
   * Returns the authorities' configuration overrides.
   *
   * @throws IllegalArgumentException naming the invalid option
   */
  private AuthorityTuning tuning(boolean fitsQuotas) {
    if (!JournalConfig.SYNCS.contains(journalSync)) {
      throw new IllegalArgumentException(
          "--journal-sync must be one of " + String.join(", ", JournalConfig.SYNCS));
    }
    int votes = leaves == null ? AuthorityTuning.DEFAULT.leavesMax() : leaves;
    if (votes < 1 || votes > AuthorityConfig.Limits.LEAVES_HIGH) {
      throw new IllegalArgumentException(
          "--leaves must be 1 to " + AuthorityConfig.Limits.LEAVES_HIGH);
    }
    if (!AuthorityConfig.Verifier.NAMES.contains(verifier)) {
      throw new IllegalArgumentException(
          "--verifier must be one of " + String.join(", ", AuthorityConfig.Verifier.NAMES));
    }
    boolean hasQuotas = quotas == Quotas.auto ? fitsQuotas : quotas == Quotas.on;
    return AuthorityTuning.forLoad(
        journalSync, votes, !isUntimed, verifier, !isInMemory, hasQuotas);
  }

  /**
   * Returns the size of a committee in which all authorities run.
   *
   * @param clients the number of clients, each of which needs an account
   * @throws IllegalArgumentException naming the invalid option
   */
  LocalCommittee.Size committee(int clients, ClusterOptions cluster) {
    int accounts = size.accounts(Math.max(clients, DEFAULT_COMMITTEE_ACCOUNTS));
    TargetSettings.checkSize(size.authorities(), accounts);
    if (accounts > LocalCommittee.ACCOUNTS_MAX) {
      throw new IllegalArgumentException(
          ("--accounts must be at most %,d with --target committee, because each account"
                  + " is a wallet file")
              .formatted(LocalCommittee.ACCOUNTS_MAX));
    }
    return new LocalCommittee.Size(
            size.authorities(),
            accounts,
            TargetAuthority.BALANCE,
            tuning(/* fitsQuotas= */ false),
            jvmOptions)
        .withCluster(cluster(cluster));
  }

  void putSettings(
      SequencedMap<String, Object> settings, AuthorityTuning tuning, ClusterOptions cluster) {
    settings.put(Protections.JOURNAL_SYNC, tuning.journalSync());
    settings.put(Protections.ACCOUNT_QUOTAS, tuning.accountQuotas());
    settings.put("leaves", tuning.leavesMax());
    settings.put("timings", !isUntimed);
    settings.put("verifier", verifier);
    settings.put("accountsOnDisk", !isInMemory);
    ClusterShape shape = cluster(cluster);
    if (shape != null) {
      settings.put("machines", shape.machines());
      settings.put("shards", shape.shards());
      settings.put("replicas", shape.replicas());
    }
  }

  private static final class SyncModeCandidates implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return JournalConfig.SYNCS.iterator();
    }
  }

  private static final class VerifierCandidates implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return AuthorityConfig.Verifier.NAMES.iterator();
    }
  }
}
