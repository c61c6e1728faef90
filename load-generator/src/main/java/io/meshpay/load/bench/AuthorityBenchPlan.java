package io.meshpay.load.bench;

import static io.meshpay.load.Preconditions.require;

import io.meshpay.load.corpus.CorpusPlan;
import io.meshpay.load.hostile.HostileTrafficMix;
import io.meshpay.protocol.committee.Endpoint;
import java.nio.file.Path;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Parameters of a load test of a single authority.
 *
 * @param remote the address of {@code bench serve}; null to start the authority on this machine
 * @param payments how payers and payees are selected
 * @param connections the number of connections to the target, 1 to {@value #CONNECTIONS_MAX}
 * @param allowsBatches whether payments may be sent in batches
 * @param corpus a file of pre-signed orders, created if missing; null for a temporary file
 * @param verifyOneIn one in this many responses is verified; 0 for none
 * @param hostility the hostile messages sent alongside valid payments during the measurement
 * @param quotaCores the CPU quota of each machine after the warm-up; 0 for none
 * @param settings the settings as given, for the report
 */
record AuthorityBenchPlan(
    TargetSettings target,
    @Nullable Endpoint remote,
    CorpusPlan payments,
    LoadPlan load,
    int connections,
    boolean allowsBatches,
    @Nullable Path corpus,
    int verifyOneIn,
    HostileTrafficMix hostility,
    double quotaCores,
    SequencedMap<String, Object> settings) {
  static final int CONNECTIONS_MAX = 5_000;

  AuthorityBenchPlan {
    require(
        connections >= 1 && connections <= CONNECTIONS_MAX,
        "--connections must be 1 to " + CONNECTIONS_MAX);
    require(load.threads() <= connections, "--threads must not exceed --connections");
    require(
        load.threads() <= 1 || payments.chains() == 0,
        "payment chains need --threads 1, because each chain is sequential");
    require(verifyOneIn >= 0, "--verify-one-in must not be negative");
  }

  int threads() {
    return Math.max(1, load.threads());
  }
}
