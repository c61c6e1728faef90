package io.meshpay.load.bench;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.net.ClientMetrics;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.committee.local.ClusterAudit;
import io.meshpay.committee.local.ClusterException;
import io.meshpay.committee.local.LocalCommittee;
import io.meshpay.committee.local.ReplicationLag;
import io.meshpay.load.engine.LoadAggregator;
import io.meshpay.load.engine.LoadPhaseResult;
import io.meshpay.load.flow.EarlyStopReason;
import io.meshpay.load.flow.PaymentFlowLoad;
import io.meshpay.load.flow.WalletRing;
import io.meshpay.load.hostile.HostileConnectionPlan;
import io.meshpay.load.machine.MachineInfo;
import io.meshpay.load.machine.OpenFileLimit;
import io.meshpay.load.machine.OpenSslSpeed;
import io.meshpay.load.machine.VerificationSpeed;
import io.meshpay.load.metrics.LoadStatistics;
import io.meshpay.load.report.LoadResult;
import io.meshpay.load.report.Protections;
import io.meshpay.load.report.Threshold;
import io.meshpay.load.target.LoadOutcomeCodes;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.mesh.security.NullKey;
import io.meshpay.node.run.BuildVersion;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Load test of a committee through the complete payment flow. Reads the accounts, warms up,
 * pre-signs orders, measures, and then delivers the certificates still in flight.
 */
public final class CommitteeBench {
  /** An authority skipped by a vote chain receives the certificate with the next heartbeat. */
  private static final int HEARTBEAT_WAIT_SECONDS = 2;

  /** Authorities that have just started on a busy machine can be slow to respond. */
  static final Duration COLD_COMMITTEE_TIMEOUT = Duration.ofSeconds(30);

  private final CommitteeBenchPlan plan;
  private final boolean measuresOpenSsl;
  private final LoadStatistics statistics;
  private final ClientMetrics clients;
  private final Interruption interruption;
  private final Progress progress;

  /**
   * @param statistics live statistics, updated during the run
   */
  CommitteeBench(
      CommitteeBenchPlan plan,
      boolean measuresOpenSsl,
      LoadStatistics statistics,
      Interruption interruption,
      Progress progress) {
    this.plan = plan;
    this.interruption = interruption;
    this.measuresOpenSsl = measuresOpenSsl;
    this.statistics = statistics;
    this.progress = progress;
    clients = new ClientMetrics(statistics.meters());
  }

  /** Creates a closed-loop test with one client, which does not pause to measure V. */
  public static CommitteeBench closedLoop(
      int inFlight,
      double durationSeconds,
      double warmupSeconds,
      LoadStatistics statistics,
      Progress progress) {
    LoadPlan load =
        new LoadPlan(
            new LoadSpec.Closed(inFlight),
            durationSeconds,
            warmupSeconds,
            /* steadyWarmUp= */ null,
            1,
            HostileConnectionPlan.NONE,
            null,
            null,
            List.of());
    return new CommitteeBench(
        CommitteeBenchPlan.ofOneClient(load, COLD_COMMITTEE_TIMEOUT),
        /* measuresOpenSsl= */ false,
        statistics,
        new Interruption(),
        progress);
  }

  /** Tests a running committee without a web node. */
  public LoadResult run(Committee committee, @Nullable MeshKeys meshKeys, Token token, Path wallets)
      throws IOException, CommandFailure, InterruptedException {
    ClientOptions network = plan.network().withMeshKeys(meshKeys);
    return run(committee, network, token, wallets, TargetProcess.find(committee), null, null);
  }

  /**
   * Tests a running committee, paying from all wallets in a directory.
   *
   * @param relay the WebSocket address of a web node to pay through; null for none
   * @throws java.nio.file.NoSuchFileException if there are no wallets
   * @throws CommandFailure if the committee does not respond, or no wallet can pay
   */
  LoadResult run(Committee committee, Token token, Path wallets, @Nullable URI relay)
      throws IOException, CommandFailure, InterruptedException {
    return run(
        committee, plan.network(), token, wallets, TargetProcess.find(committee), relay, null);
  }

  /** Tests a local committee without a web node. */
  public LoadResult run(LocalCommittee local)
      throws IOException, CommandFailure, InterruptedException {
    return run(local, null);
  }

  /**
   * Tests a local committee, then audits every account at every authority.
   *
   * @param relay the WebSocket address of a web node to pay through; null for none
   * @throws ClusterException if an authority exited and the others could not continue without it
   */
  LoadResult run(LocalCommittee local, @Nullable URI relay)
      throws IOException, CommandFailure, InterruptedException {
    List<TargetProcess> processes =
        local.cluster().authorities().stream().map(TargetProcess::of).toList();
    try {
      return run(
          local.committee(),
          plan.network().withMeshKeys(local.meshKeys()),
          LocalCommittee.TOKEN,
          local.files().wallets(),
          processes,
          relay,
          local);
    } catch (IOException | CommandFailure e) {
      local.cluster().check(); // Prefer the more specific error of an exited authority.
      throw e;
    }
  }

  private LoadResult run(
      Committee committee,
      ClientOptions network,
      Token token,
      Path wallets,
      List<TargetProcess> authorities,
      @Nullable URI relay,
      @Nullable LocalCommittee local)
      throws IOException, CommandFailure, InterruptedException {
    requireFileDescriptors(relay == null ? committee.members().size() : 1);
    List<TargetProcess> processes = new ArrayList<>(authorities);
    if (relay != null) {
      TargetProcess.findWebNode(relay).ifPresent(processes::add);
    }
    MeshKeys meshKeys = network.meshKeys();
    MeshSecurity security = meshKeys == null ? null : MeshSecurity.of(committee, meshKeys);
    VerificationSpeed verification = VerificationSpeed.measure();
    WalletRing ring = WalletRing.read(wallets, progress);
    GeneratorGroup.Member member = plan.member();
    if (member != null) {
      ring = ring.share(member.number(), member.count());
    }
    try (GeneratorGroup group =
            member == null
                ? GeneratorGroup.ALONE
                : GeneratorGroup.join(member, terms(committee, token, ring), progress);
        PaymentFlowLoad payers =
            PaymentFlowLoad.open(
                committee,
                token,
                ring,
                plan.clients(),
                plan.threads(),
                network.withMetrics(clients),
                relay,
                plan.paymentTimeout(),
                progress,
                System::nanoTime)) {
      noteFewAccounts(payers);
      OpenSslSpeed openSsl = measuresOpenSsl ? OpenSslSpeed.measure() : OpenSslSpeed.NOT_MEASURED;
      LoadPhaseRunner.Measurement measured =
          new LoadPhaseRunner(
                  plan.load(),
                  new CommitteeLoadTarget(committee, security, payers, processes, verification),
                  group,
                  statistics,
                  interruption,
                  progress)
              .run();
      EarlyStopReason shortage = payers.shortage(); // Read before any further work can change it.
      List<String> differences =
          new ArrayList<>(
              interruption.isRequested()
                  ? List.of()
                  : HostileTrafficCheck.differences(Map.of(), measured.connections()));
      if (relay != null && !interruption.isRequested() && !payers.haveAllStayedConnected()) {
        differences.add("not every phone stayed connected to the web node");
      }
      LoadResult.StateCheck check = null;
      try {
        progress.show("checking the final state");
        check = interruption.attempt(() -> check(committee, meshKeys, payers, local, differences));
      } catch (IOException e) {
        differences.add("cannot check the state: " + FailureText.describe(e));
      }
      return result(
          committee,
          payers,
          measured,
          shortage == EarlyStopReason.NONE
              ? lostConcurrency(payers, measured.stretch())
              : shortage(shortage, measured.stretch()),
          check != null ? check : LoadResult.StateCheck.skipped(payers.confirmed(), differences),
          verification,
          openSsl,
          settings(committee, token, payers, relay != null, !NullKey.isAcceptedBy(meshKeys)),
          group);
    } finally {
      progress.clear();
    }
  }

  /** Returns what all generators of a run must agree on. */
  private Map<String, String> terms(Committee committee, Token token, WalletRing ring) {
    return Map.of(
        "MeshPay version",
        BuildVersion.number(),
        "committee",
        committee.id().toHex(),
        "token",
        token.symbol(),
        "wallet directory",
        ring.fingerprint(),
        "load",
        plan.load().load().text(),
        "--duration",
        Double.toString(plan.load().durationSeconds()),
        "--warmup",
        Double.toString(plan.load().warmupSeconds()));
  }

  /** Rejects a run that needs more connections than the open-file limit allows. */
  void requireFileDescriptors(int socketsPerClient) throws CommandFailure {
    String obstacle =
        OpenFileLimit.obstacle(
            (long) plan.clients() * socketsPerClient + plan.load().intrusions().connectionsMax());
    if (obstacle != null) {
      throw CommandFailure.failed(obstacle);
    }
  }

  private void noteFewAccounts(PaymentFlowLoad payers) {
    int maxInFlight = plan.load().load().model().inFlightMax();
    if (plan.load().load() instanceof LoadSpec.Closed && maxInFlight > payers.accounts()) {
      progress.note(
          ("Limited to %,d payments in flight, because each of the %,d wallets makes one"
                  + " payment at a time")
              .formatted(payers.accounts(), payers.accounts()));
    }
  }

  /** Explains a closed loop that began with a lower load than requested; otherwise returns null. */
  private @Nullable String lostConcurrency(PaymentFlowLoad payers, LoadPhaseResult measured) {
    long usable = payers.accounts() - (payers.failed() - LoadPhaseRunner.failed(measured));
    return plan.load().load() instanceof LoadSpec.Closed(int inFlight)
            && usable < Math.min(inFlight, payers.accounts())
        ? "Only %,d payments were in flight, because the other wallets had a failed payment in the warm-up. Check the committee, or raise --payment-timeout."
            .formatted(usable)
        : null;
  }

  private @Nullable String shortage(EarlyStopReason shortage, LoadPhaseResult phaseResult) {
    String what =
        switch (shortage) {
          case NONE -> null;
          // Without any payment, the failures say more.
          case WALLETS ->
              phaseResult.payments() == 0
                  ? null
                  : "The wallets ran out within %.1f s of %.1f s, because each is retired after a failed payment. Check the committee, or raise --payment-timeout.";
          case MONEY ->
              "The wallets' money ran out after %.1f s of %.1f s. Increase their"
                  + " balance (committee create --balance) or use a shorter --duration.";
          case ORDERS ->
              "The signed orders ran out after %.1f s of %.1f s, because the committee"
                  + " was much faster than in the warm-up. Use a longer --warmup or a shorter"
                  + " --duration.";
        };
    return what == null
        ? null
        : String.format(
            Locale.ROOT, what, phaseResult.nanos() / 1e9, plan.load().durationSeconds());
  }

  private LoadResult.StateCheck check(
      Committee committee,
      @Nullable MeshKeys meshKeys,
      PaymentFlowLoad payers,
      @Nullable LocalCommittee local,
      List<String> findings)
      throws IOException, InterruptedException {
    // An exited authority cannot receive certificates; the audit waits for the others to converge.
    boolean isDelivered = (local == null || local.cluster().areAllAlive()) && payers.deliver();
    if (!isDelivered) {
      progress.note("Some certificates have not reached every authority.");
    }
    long confirmed = payers.confirmed();
    if (local == null) {
      // An idle client has only stopped retrying, so compare the authorities directly.
      ReplicationLag executed =
          ReplicationLag.compare(committee, meshKeys, payers.accountKeys(), progress);
      if (plan.network().isThrifty() && !executed.gaps().isEmpty()) {
        TimeUnit.SECONDS.sleep(HEARTBEAT_WAIT_SECONDS);
        executed = ReplicationLag.compare(committee, meshKeys, payers.accountKeys(), progress);
      }
      executed.gaps().forEach(progress::note);
      List<String> differences = new ArrayList<>(findings);
      if (!executed.isByQuorum()) {
        differences.add("no quorum responds any more, so the state could not be compared");
      }
      return new LoadResult.StateCheck(
          LoadResult.StateCheck.UNKNOWN,
          confirmed,
          executed.accountsRead(),
          LoadResult.StateCheck.UNKNOWN,
          executed.gaps().isEmpty(),
          List.copyOf(differences));
    }
    ClusterAudit audit = local.audit(progress);
    List<String> differences = new ArrayList<>(audit.differences());
    differences.addAll(findings);
    boolean isAllKnown = payers.failed() == 0;
    long executions = LoadResult.StateCheck.UNKNOWN;
    for (ClusterAudit.AuthorityTotals finding : audit.authorities()) {
      executions = finding.executions();
      // A payment that failed at the client may still have been executed.
      if (isAllKnown ? executions != confirmed : executions < confirmed) {
        differences.add(
            "%s has executed %,d payments, but %,d were confirmed"
                .formatted(finding.name(), executions, confirmed));
      }
    }
    return new LoadResult.StateCheck(
        executions,
        confirmed,
        audit.authorities().stream().mapToInt(each -> (int) each.accountsRead()).min().orElse(0),
        LoadResult.StateCheck.UNKNOWN,
        audit.areDigestsEqual() && audit.ended().isEmpty(),
        List.copyOf(differences));
  }

  private LoadResult result(
      Committee committee,
      PaymentFlowLoad payers,
      LoadPhaseRunner.Measurement measured,
      @Nullable String shortage,
      LoadResult.StateCheck check,
      VerificationSpeed verification,
      OpenSslSpeed openSsl,
      SequencedMap<String, Object> settings,
      GeneratorGroup group) {
    LoadPhaseResult phaseResult = measured.stretch();
    LoadAggregator reading = phaseResult.reading();
    return new LoadResult(
        "committee %s of %d authorities, quorum %d"
            .formatted(
                committee.id().toHex().substring(0, 16),
                committee.members().size(),
                committee.quorum()),
        plan.load().load().name(),
        settings,
        phaseResult.nanos(),
        phaseResult.payments(),
        reading.done(),
        reading.started() + reading.dropped(),
        reading.late(),
        reading.dropped(),
        0,
        reading.batched(),
        LoadOutcomeCodes.failures(reading.recorders()),
        Threshold.anyLimits(plan.load().thresholds(), Threshold.Metric.FAILED)
            ? Double.POSITIVE_INFINITY
            : CommitteeLoadTarget.FAILURE_SHARE_MAX,
        shortage,
        new LoadResult.Latencies(reading.total(1), reading.total(2), reading.total(0)),
        measured.points(),
        measured.steps(),
        measured.cost(),
        new LinkedHashMap<>(),
        measured.connections(),
        check,
        verification,
        openSsl,
        MachineInfo.current(),
        plan.load().thresholds(),
        group.share(measured.histograms()),
        measured.conditions(interruption.isRequested(), payers.failed()));
  }

  private SequencedMap<String, Object> settings(
      Committee committee,
      Token token,
      PaymentFlowLoad payers,
      boolean isRelayed,
      boolean hasMeshKey) {
    SequencedMap<String, Object> settings = new LinkedHashMap<>(plan.settings());
    if (plan.load().load() instanceof LoadSpec.Closed closedLoop) {
      settings.put("inFlight", Math.min(closedLoop.inFlight(), payers.accounts()));
    }
    settings.put("durationSeconds", plan.load().durationSeconds());
    settings.put("warmupSeconds", plan.load().warmupSeconds());
    settings.put("authorities", committee.members().size());
    settings.put("wallets", payers.accounts());
    settings.put("token", token.symbol());
    String direct = plan.network().usesDatagrams() ? "udp" : "tcp";
    settings.put("transport", isRelayed ? "websocket" : direct);
    if (plan.network().isThrifty()) {
      settings.put("thrift", "on");
    }
    settings.put(Protections.MESH_KEY, hasMeshKey);
    settings.put("network", payers.transport());
    settings.put("clients", plan.clients());
    int linksPerSocket = isRelayed ? committee.members().size() : 1;
    settings.put("connections", payers.connected() / linksPerSocket);
    settings.put("threads", payers.threads());
    return settings;
  }
}
