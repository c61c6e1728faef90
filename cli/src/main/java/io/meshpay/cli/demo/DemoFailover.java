package io.meshpay.cli.demo;

import io.meshpay.committee.local.AuthorityProcess;
import io.meshpay.committee.local.LocalCluster;
import io.meshpay.committee.local.LocalCommittee;
import io.meshpay.protocol.error.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** The steps of {@code demo --cluster} that kill a leader's machine and bring it back. */
final class DemoFailover {
  private static final String WAIT_SECONDS = "60";
  private static final long ELECTION_SECONDS_MAX = 30;
  private static final long POLL_MILLIS = 250;

  private final LocalCluster processes;
  private final DemoCommandRunner commands;
  private final PrintWriter out;

  /** The machine that is killed. It is the preferred leader of shard 0. */
  private final AuthorityProcess victim;

  /** The configuration of a machine that keeps running. */
  private final Path config;

  private boolean hasSucceeded = true;

  DemoFailover(LocalCommittee committee, DemoCommandRunner commands, PrintWriter out) {
    this.out = out;
    processes = committee.cluster();
    this.commands = commands;
    victim = processes.authorities().getFirst();
    config = processes.authorities().get(1).authority().config();
  }

  /** Kills a leader, and shows that the other machines have taken over. */
  void killLeader() throws InterruptedException {
    awaitHealthAndBalance();
    out.printf("Killing %s, which leads shard 0 ...%n%n", victim.name());
    out.flush();
    victim.kill();
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(ELECTION_SECONDS_MAX);
    Object[] status = {"cluster", "status", "--config", config};
    while (commands.runSilently(status) == ExitCode.NO_QUORUM && System.nanoTime() - deadline < 0) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    hasSucceeded &= commands.exitCodeOf(status) == ExitCode.REFUSED;
  }

  /** Restarts the killed machine, and returns whether every step has succeeded. */
  boolean restart() throws IOException {
    commands.showStarted("authority", "run", "--config", victim.authority().config());
    var _ = processes.restart(victim);
    awaitHealthAndBalance();
    return hasSucceeded;
  }

  private void awaitHealthAndBalance() {
    hasSucceeded &=
        commands.runWithoutWallet("cluster", "status", "--config", config, "--wait", WAIT_SECONDS)
            && commands.runWithoutWallet("cluster", "handover", "--config", config, "--balance");
  }
}
