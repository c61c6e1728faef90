package io.meshpay.load.bench;

import io.meshpay.client.net.ClientOptions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Parameters of a load test of a committee.
 *
 * @param clients the number of clients, 1 to {@value #CLIENTS_MAX}; each connects to every
 *     authority
 * @param network the clients' network options
 * @param paymentTimeout how long a payment may take before it fails; null for a wallet's timeout
 * @param member this generator's place among several; null if it runs alone
 * @param settings the settings that the user gave, for the report; values determined during the run
 *     are appended
 */
record CommitteeBenchPlan(
    LoadPlan load,
    int clients,
    ClientOptions network,
    @Nullable Duration paymentTimeout,
    GeneratorGroup.@Nullable Member member,
    SequencedMap<String, Object> settings) {
  static final int CLIENTS_MAX = 5_000;

  CommitteeBenchPlan {
    if (clients < 1 || clients > CLIENTS_MAX) {
      throw new IllegalArgumentException("--clients must be 1 to " + CLIENTS_MAX);
    }
    if (paymentTimeout != null && !paymentTimeout.isPositive()) {
      throw new IllegalArgumentException("--payment-timeout must be at least 1");
    }
    if (member != null && load.load() instanceof LoadSpec.Ramping) {
      throw new IllegalArgumentException("--generator cannot run a ramp; add --rate to --slo");
    }
  }

  static CommitteeBenchPlan ofOneClient(LoadPlan load, Duration paymentTimeout) {
    return new CommitteeBenchPlan(
        load, 1, ClientOptions.ofThisMachine(), paymentTimeout, null, new LinkedHashMap<>());
  }

  /**
   * Returns the number of generator threads: by default one per core, but no more than one per
   * client.
   */
  int threads() {
    int defaultThreads = Math.min(clients, Runtime.getRuntime().availableProcessors());
    return load.threads() == 0 ? defaultThreads : load.threads();
  }
}
