package io.meshpay.authority.status;

import io.meshpay.authority.data.LedgerStats;
import io.meshpay.authority.maintenance.LedgerStatsCache;
import io.meshpay.authority.maintenance.SegmentStats;
import io.meshpay.authority.peer.equivocation.EquivocationView;
import io.meshpay.authority.peer.equivocation.GossipResult;
import io.meshpay.authority.peer.sync.CommitteeView;
import io.meshpay.authority.peer.sync.ContactState;
import io.meshpay.authority.probe.EndpointMonitor;
import io.meshpay.authority.probe.EndpointProbeResult.Responder;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.authority.state.ServiceState;
import io.meshpay.mesh.MeshCounters;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.node.run.FunctionCounters;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.pipeline.metrics.PipelineCounters;
import io.meshpay.pipeline.metrics.PipelineTimings.Stage;
import io.meshpay.protocol.error.ErrorCode;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/**
 * Registers an authority's {@code meshpay_…} metrics. Each reads an existing counter at scrape
 * time, so it adds no cost to the payment path. Labels have a fixed set of values.
 */
final class AuthorityMetrics {
  private final MeterRegistry registry;

  AuthorityMetrics(MeterRegistry registry) {
    this.registry = registry;
  }

  void addState(ServiceState serviceState) {
    for (AuthorityState state : AuthorityState.values()) {
      Gauge.builder("meshpay.state", () -> serviceState.now().state() == state ? 1 : 0)
          .tag("state", state.name().toLowerCase(Locale.ROOT))
          .description("1 for the authority's current state, otherwise 0.")
          .register(registry);
    }
  }

  void addInfo(AuthorityInfo info) {
    Gauge.builder("meshpay.transport.info", () -> 1)
        .tag("transport", info.transport())
        .description("Always 1; the label names the socket transport.")
        .register(registry);
    AtomicReference<Meter> shown = new AtomicReference<>(addBuild(info, info.verifier().name()));
    info.verifier()
        .onChange(verifier -> registry.remove(shown.getAndSet(addBuild(info, verifier))));
    Gauge.builder("meshpay.authority.info", () -> 1)
        .tag("name", info.name())
        .tag("epoch", Long.toString(info.epoch()))
        .tag("committee", info.committeeId().toHex())
        .description("Always 1; the labels identify the authority.")
        .register(registry);
    Gauge.builder("meshpay.entries.max", info::accountsMax)
        .description(
            "Capacity of the account map in entries; votes that would exceed it are refused.")
        .register(registry);
    addPower(info.power());
  }

  private Meter addBuild(AuthorityInfo info, String verifier) {
    return Gauge.builder("meshpay.build.info", () -> 1)
        .tag("version", info.version())
        .tag("java", Runtime.version().toString())
        .tag("verifier", verifier)
        .tag("signer", info.signer())
        .description("Always 1; the labels identify the software versions and implementations.")
        .register(registry);
  }

  private void addPower(AuthorityInfo.VotingPower power) {
    Gauge.builder("meshpay.voting.power", power::own)
        .description("This authority's voting power; 0 if it is standby or retired.")
        .register(registry);
    Gauge.builder("meshpay.voting.power.committee", power::committee)
        .description("Total voting power of the committee.")
        .register(registry);
    Gauge.builder("meshpay.voting.power.quorum", power::quorum)
        .description("Voting power required for a certificate.")
        .register(registry);
  }

  /**
   * Adds an exact allocation counter. Micrometer's {@code jvm_gc_memory_allocated} is estimated
   * from collections, and is inaccurate with concurrent collectors.
   */
  void addHeap() {
    if (ManagementFactory.getThreadMXBean() instanceof com.sun.management.ThreadMXBean threads) {
      count(
          "heap.allocated.bytes",
          "Bytes allocated on the heap.",
          threads,
          com.sun.management.ThreadMXBean::getTotalThreadAllocatedBytes);
    }
  }

  void addClock(ClockSkewMonitor clock) {
    Gauge.builder("meshpay.clock.seconds", () -> clock.nowMicros() / 1e6)
        .description(
            "This machine's time in seconds since the Unix epoch, for detecting clock skew.")
        .register(registry);
  }

  void addEndpoint(EndpointMonitor endpoint) {
    for (Responder responder : List.of(Responder.ITSELF, Responder.NOBODY, Responder.ANOTHER)) {
      Gauge.builder("meshpay.endpoint", () -> endpoint.responder() == responder ? 1 : 0)
          .tag("answers", responder.name().toLowerCase(Locale.ROOT))
          .description(
              "1 for the responder that this authority finds at its own endpoint in the"
                  + " committee file, otherwise 0.")
          .register(registry);
    }
  }

  void addPeers(Supplier<CommitteeView> peers) {
    for (ContactState contact : ContactState.values()) {
      Gauge.builder("meshpay.contact", () -> peers.get().contact() == contact ? 1 : 0)
          .tag("contact", contact.name().toLowerCase(Locale.ROOT))
          .description(
              "1 for this authority's current state of contact with the committee,"
                  + " otherwise 0.")
          .register(registry);
    }
    Gauge.builder("meshpay.peers.unreachable", () -> peers.get().unreachable().size())
        .description("Members that send heartbeats but to which this authority cannot connect.")
        .register(registry);
    Gauge.builder("meshpay.peers.rolled.back", () -> peers.get().rolledBack().size())
        .description("Members whose journal is shorter than they once reported.")
        .register(registry);
    Gauge.builder("meshpay.history.gap", () -> peers.get().historyGap().isEmpty() ? 0 : 1)
        .description("1 if this authority is missing history that its peers have deleted.")
        .register(registry);
    count(
        "certificates.fetched",
        "Missing certificates fetched from peers by catch-up.",
        peers,
        now -> now.get().certificatesFetched());
  }

  void addMembers(Supplier<MemberViews> views) {
    MemberViews first = views.get();
    for (MemberViews.View view : MemberViews.View.values()) {
      String state = view.name().toLowerCase(Locale.ROOT);
      for (int i = 0; i < first.answers().members().size(); i++) {
        int member = i;
        Gauge.builder("meshpay.member.state", () -> views.get().of(member) == view ? 1 : 0)
            .tags("member", first.name(member), "state", state)
            .description(
                "1 for a member's readiness to vote as this authority sees it, otherwise 0.")
            .register(registry);
      }
      Gauge.builder("meshpay.committee.power", () -> views.get().power(view))
          .tag("state", state)
          .description("Voting power of the members in each state of meshpay_member_state.")
          .register(registry);
    }
    Gauge.builder("meshpay.committee.can.pay", () -> views.get().canPay() ? 1 : 0)
        .description(
            "1 if the members that this authority sees as ready form a quorum, otherwise 0.")
        .register(registry);
  }

  void addEquivocators(Supplier<EquivocationView> known) {
    Gauge.builder("meshpay.equivocators", () -> known.get().proofs().size())
        .description("Accounts known to have signed two orders with the same sequence number.")
        .register(registry);
    for (GossipResult result : GossipResult.values()) {
      counter(
          "gossip",
          "Equivocation proofs and certificates received by gossip, by result. known: a duplicate;"
              + " unreached: the account is unknown or has not reached that sequence number; full: no"
              + " capacity for more accounts; busy: too many at once, or the sender has not presented"
              + " a member's heartbeat; certificate: processed like a client's, unless also busy.",
          known,
          now -> now.get().gossip().getOrDefault(result, 0L),
          "result",
          result.name().toLowerCase(Locale.ROOT));
    }
  }

  void addSegments(SegmentStats segments) {
    Gauge.builder("meshpay.deletion.held.by", () -> segments.heldBy().size())
        .description("Members that hold back the deletion of old journal segments.")
        .register(registry);
    Gauge.builder("meshpay.journal.segments", () -> segments.usage().segments())
        .description("Journal segments in the data directory.")
        .register(registry);
    Gauge.builder("meshpay.journal.folder.bytes", () -> segments.usage().bytes())
        .description("Size of the journal files in the data directory, in bytes.")
        .register(registry);
    count(
        "segments.archived",
        "Journal segments moved to the archive.",
        segments,
        SegmentStats::archived);
    count(
        "segments.deleted",
        "Journal segments deleted by the retention policy.",
        segments,
        SegmentStats::deleted);
    count(
        "archive.failures",
        "Failed attempts to archive or delete old journal segments.",
        segments,
        SegmentStats::failures);
  }

  void addLedger(LedgerStatsCache ledger) {
    gauge("accounts", "Number of accounts.", ledger, LedgerStats::accounts);
    gauge(
        "receipt.conflicts",
        "Withdrawals since genesis for which gateways have signed contradicting receipts.",
        ledger,
        LedgerStats::receiptConflicts);
    Gauge.builder("meshpay.account.map.usage.ratio", () -> ledger.last().mapUsage())
        .description("How full the account map is; at 1, transfers to new accounts are refused.")
        .register(registry);
    gauge(
        "entries",
        "Account map entries: one per account and per additional token it holds.",
        ledger,
        LedgerStats::entries);
    gauge(
        "entries.reserved",
        "Account map entries reserved for orders that were voted for but not yet executed.",
        ledger,
        LedgerStats::entriesReserved);
    gauge(
        "journal.position",
        "Ledger changes (votes and executions) since genesis.",
        ledger,
        LedgerStats::journalPosition);
    gauge(
        "state.digest.prefix",
        "First 48 bits of the state digest; equal on authorities that executed the same"
            + " certificates.",
        ledger,
        LedgerStats::stateDigestPrefix);
    count(
        "equivocations",
        "Orders that conflict with another of the same account and sequence number.",
        ledger,
        window -> window.last().equivocations());
  }

  private void gauge(
      String name, String help, LedgerStatsCache ledger, ToLongFunction<LedgerStats> value) {
    Gauge.builder("meshpay." + name, () -> value.applyAsLong(ledger.last()))
        .description(help)
        .register(registry);
  }

  void addPipeline(Pipeline pipeline, int ringSlots) {
    Gauge.builder("meshpay.ring.depth", pipeline::depth)
        .description("Messages in flight in the pipeline's ring buffer.")
        .register(registry);
    for (Stage stage : Stage.values()) {
      Gauge.builder("meshpay.stage.depth", () -> pipeline.depth(stage))
          .tag("stage", stage.name().toLowerCase(Locale.ROOT))
          .description("Messages queued for or being processed by a pipeline stage.")
          .register(registry);
    }
    Gauge.builder("meshpay.signers.expected", pipeline::signersExpected)
        .description(
            "Known accounts whose key tables are still to be precomputed during idle time; 0 if the"
                + " tables do not all fit, or if verifier.name names a library.")
        .register(registry);
    Gauge.builder("meshpay.ring.slots", () -> ringSlots)
        .description("Capacity of the pipeline's ring buffer, in messages.")
        .register(registry);
    PipelineCounters counters = pipeline.counters();
    for (ErrorCode code : ErrorCode.values()) {
      counter(
          "refusals",
          "Messages refused, by error code.",
          counters,
          each -> each.refused(code),
          "code",
          code);
    }
    count(
        "messages.accepted",
        "Messages admitted to the pipeline's ring buffer.",
        counters,
        PipelineCounters::accepted);
    count(
        "answers.dropped",
        "Responses and errors dropped because only requests are served.",
        counters,
        PipelineCounters::responsesDropped);
    count("votes", "Orders voted for, each counted once.", counters, PipelineCounters::votes);
    count(
        "votes.deferred",
        "Requests for votes refused because the payer was beyond its quota.",
        counters,
        PipelineCounters::votesDeferred);
    count(
        "votes.repeated",
        "Votes resent for repeated orders.",
        counters,
        PipelineCounters::votesRepeated);
    count(
        "executions",
        "Certificates executed, each counted once.",
        counters,
        PipelineCounters::executions);
    count(
        "executions.repeated",
        "Repeated acknowledgements of certificates that were already executed.",
        counters,
        PipelineCounters::executionsRepeated);
    count("reads", "Account state requests served.", counters, PipelineCounters::reads);
    count(
        "batches",
        "Message batches committed (group commits).",
        counters,
        PipelineCounters::batches);
    count(
        "batched.messages", "Messages in committed batches.", counters, PipelineCounters::messages);
    addSignatures(counters);
  }

  private void addSignatures(PipelineCounters counters) {
    count(
        "signatures.verified",
        "Signatures submitted to the verifier.",
        counters,
        PipelineCounters::signaturesVerified);
    count(
        "signatures.invalid",
        "Signatures that the verifier rejected.",
        counters,
        PipelineCounters::signaturesInvalid);
    count(
        "verifications",
        "Verifier calls, each with one signature or a batch.",
        counters,
        PipelineCounters::verifications);
    count(
        "orders.remembered",
        "Payer signatures skipped because they were already verified or being verified.",
        counters,
        PipelineCounters::orderCacheHits);
    count(
        "roots.remembered",
        "Authority signatures skipped because they were already verified, being verified, or made"
            + " by this authority.",
        counters,
        PipelineCounters::rootCacheHits);
    count(
        "roots.signed",
        "Batch signatures created for votes, acknowledgements and account information.",
        counters,
        PipelineCounters::rootsSigned);
    count(
        "leaves.signed",
        "Responses covered by batch signatures.",
        counters,
        PipelineCounters::leavesSigned);
    count(
        "order.batches",
        "Batch requests that were decided, for votes or for executions.",
        counters,
        PipelineCounters::orderBatches);
    count(
        "orders.batched",
        "Orders in those batch requests.",
        counters,
        PipelineCounters::ordersBatched);
    count(
        "order.batches.missing",
        "Batch confirmations that the sender had to repeat with their orders, which were not cached.",
        counters,
        PipelineCounters::orderBatchesMissing);
  }

  void addNetwork(MeshNetwork network) {
    addLinks("tcp", network.tcpCounters());
    addLinks("udp", network.udpCounters());
    MeshCounters tcp = network.tcpCounters();
    Gauge.builder("meshpay.connections", tcp::connectionsOpen)
        .description("Open TCP connections.")
        .register(registry);
    count(
        "connections.refused",
        "TCP connections closed because the connection limit was reached.",
        tcp,
        MeshCounters::connectionsRefused);
    counter(
        "connections.closed",
        "TCP connections closed by the authority, by reason.",
        tcp,
        MeshCounters::slowReadersClosed,
        "reason",
        "slow_reader");
    counter(
        "connections.closed",
        "TCP connections closed by the authority, by reason.",
        tcp,
        MeshCounters::idleClosed,
        "reason",
        "idle");
  }

  private void addLinks(String protocol, MeshCounters counters) {
    String frames = "Messages transferred; in: passed to the pipeline, out: passed to sockets.";
    link("frames", frames, protocol, "in", counters, MeshCounters::framesIn);
    link("frames", frames, protocol, "out", counters, MeshCounters::framesOut);
    String bytes = "Bytes read from and written to sockets.";
    link("mesh.bytes", bytes, protocol, "in", counters, MeshCounters::bytesIn);
    link("mesh.bytes", bytes, protocol, "out", counters, MeshCounters::bytesOut);
    String dropped =
        "Messages dropped; in: too many in flight, out: the receiver is disconnected or too"
            + " slow.";
    link("frames.dropped", dropped, protocol, "in", counters, MeshCounters::droppedIn);
    link("frames.dropped", dropped, protocol, "out", counters, MeshCounters::droppedOut);
    counter(
        "frames.malformed",
        "Frames dropped because of an invalid length.",
        counters,
        MeshCounters::unframed,
        "protocol",
        protocol);
  }

  private void link(
      String name,
      String help,
      String protocol,
      String direction,
      MeshCounters counters,
      ToDoubleFunction<MeshCounters> value) {
    FunctionCounters.builder("meshpay." + name, () -> value.applyAsDouble(counters))
        .tag("protocol", protocol)
        .tag("direction", direction)
        .description(help)
        .register(registry);
  }

  private <T> void count(String name, String help, T counters, ToDoubleFunction<T> value) {
    FunctionCounters.builder("meshpay." + name, () -> value.applyAsDouble(counters))
        .description(help)
        .register(registry);
  }

  private <T> void counter(
      String name, String help, T counters, ToDoubleFunction<T> value, String label, Object of) {
    FunctionCounters.builder("meshpay." + name, () -> value.applyAsDouble(counters))
        .tag(label, of.toString())
        .description(help)
        .register(registry);
  }
}
