package io.meshpay.cluster.machine;

import io.meshpay.cluster.admin.MachineStatus;
import io.meshpay.cluster.admin.ReplicaRole;
import io.meshpay.cluster.admin.ReplicaStatus;
import io.meshpay.cluster.admin.RunClaim;
import io.meshpay.cluster.admin.RunClaim.Verdict;
import io.meshpay.cluster.net.MachineCallException;
import io.meshpay.cluster.net.MachineCalls;
import io.meshpay.cluster.net.MachineCalls.Service;
import io.meshpay.cluster.shard.Shards;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.protocol.committee.Committee;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Polls the status of the other machines, and answers their polls. Thread-safe. */
final class PeerMonitor {
  private static final long TIMEOUT_MILLIS = 1_500;

  /** The verdict and the generation, which precede the status in the response to a claim. */
  private static final int PREFIX_BYTES = 1 + Long.BYTES;

  /**
   * The result of the latest poll of a machine.
   *
   * @param status null unless it has responded and runs the same shards in the same epoch
   * @param problem why there is no status
   * @param isMismatch whether its configuration contradicts this machine's
   */
  record Report(
      @Nullable MachineStatus status, Verdict verdict, String problem, boolean isMismatch) {}

  private final List<String> machines;
  private final int self;
  private final Committee committee;
  private final int shards;
  private final MachineCalls calls;
  private final RunLog runs;
  private final AtomicReferenceArray<@Nullable Report> reports;
  private final @Nullable CompletableFuture<?>[] polls;

  PeerMonitor(
      List<String> machines,
      int self,
      Committee committee,
      int shards,
      MachineCalls calls,
      RunLog runs) {
    this.machines = machines;
    this.self = self;
    this.committee = committee;
    this.shards = shards;
    this.calls = calls;
    this.runs = runs;
    reports = new AtomicReferenceArray<>(machines.size());
    polls = new CompletableFuture<?>[machines.size()];
  }

  /** Returns the handler of the STATUS service. */
  static MachineCalls.Handler handler(RunLog runs, Supplier<MachineStatus> status) {
    return request -> {
      byte[] own = status.get().toBytes();
      if (request.length == 0) {
        return CompletableFuture.completedFuture(own);
      }
      try {
        RunClaim claim = RunClaim.parse(request);

        return CompletableFuture.completedFuture(
            ByteBuffer.allocate(PREFIX_BYTES + own.length)
                .put((byte) runs.judge(claim).ordinal())
                .putLong(runs.generationOf(claim.machine()))
                .put(own)
                .array());
      } catch (InvalidChangeException e) {
        return CompletableFuture.failedFuture(e);
      }
    };
  }

  /** Polls every machine that has no poll in flight, and completes when all have a result. */
  synchronized CompletableFuture<Void> poll() {
    CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
    for (int i = 0; i < polls.length; i++) {
      int machine = i;
      if (machine == self) {
        continue;
      }
      CompletableFuture<?> poll = polls[machine];
      if (poll == null || poll.isDone()) {
        poll =
            calls
                .call(machine, Service.STATUS, runs.claim().toBytes(), TIMEOUT_MILLIS)
                .handle(
                    (bytes, failure) -> failure == null ? parse(machine, bytes) : failed(failure))
                .thenAccept(report -> reports.set(machine, report));
        polls[machine] = poll;
      }
      all = CompletableFuture.allOf(all, poll);
    }
    return all;
  }

  private static Report failed(Throwable failure) {
    MachineCallException cause = MachineCallException.of(failure);
    return new Report(
        null,
        Verdict.ACCEPTED,
        cause == null ? failure.toString() : String.valueOf(cause.getMessage()),
        cause != null && cause.kind() == MachineCallException.Kind.MISMATCH);
  }

  private Report parse(int machine, byte[] response) {
    String name = machines.get(machine);
    MachineStatus status;
    try {
      if (response.length < PREFIX_BYTES
          || Byte.toUnsignedInt(response[0]) >= Verdict.values().length) {
        throw new InvalidChangeException("its verdict is unknown");
      }
      status = MachineStatus.parse(Arrays.copyOfRange(response, PREFIX_BYTES, response.length));
    } catch (InvalidChangeException e) {
      String problem = "%s runs an incompatible version: %s".formatted(name, e.getMessage());
      return new Report(null, Verdict.ACCEPTED, problem, true);
    }
    Verdict verdict = Verdict.values()[response[0]];
    runs.onGenerationReported(ByteBuffer.wrap(response).getLong(1));
    if (status.shards() == 0 || status.epoch() != committee.epoch()) {
      String problem = "%s does not run epoch %d".formatted(name, committee.epoch());
      return new Report(null, verdict, problem, false);
    }
    if (!status.committeeId().equals(committee.id())) {
      String problem = "%s has another committee file; use the same one everywhere".formatted(name);
      return new Report(null, verdict, problem, true);
    }
    if (status.shards() != shards) {
      String problem =
          ("%s has %d shards, but this machine has %d; the count can change only with the epoch, so"
                  + " do not edit shards.toml")
              .formatted(name, status.shards(), shards);
      return new Report(null, verdict, problem, true);
    }
    return new Report(status, verdict, "", false);
  }

  /** Returns the latest result for another machine, or null before the first. */
  @Nullable Report report(int machine) {
    return reports.get(machine);
  }

  /** Returns the status of another machine that runs this epoch, or null. */
  @Nullable MachineStatus status(int machine) {
    Report report = reports.get(machine);
    return report == null ? null : report.status();
  }

  /** Returns another machine's replica of a shard, or null if it is unknown. */
  @Nullable ReplicaStatus replica(int machine, int shard) {
    MachineStatus status = status(machine);
    return status == null ? null : status.replica(shard);
  }

  /** Returns the other machine that claims to lead a shard in the latest term, or -1. */
  int leaderOf(int shard) {
    int leader = Shards.NO_LEADER;
    long term = -1;
    for (int machine = 0; machine < machines.size(); machine++) {
      ReplicaStatus replica = replica(machine, shard);
      if (replica != null && replica.role() == ReplicaRole.LEADER && replica.term() > term) {
        leader = machine;
        term = replica.term();
      }
    }
    return leader;
  }
}
