package io.meshpay.load.bench;

import io.meshpay.committee.local.AuthorityProcess;
import io.meshpay.load.machine.ListeningProcess;
import io.meshpay.load.machine.ProcessSnapshot;
import io.meshpay.load.machine.PrometheusScrape;
import io.meshpay.node.http.StatusClient;
import io.meshpay.protocol.committee.Committee;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An authority or web node under load test.
 *
 * @param name the name of an authority or a cluster's machine, or {@link #WEB_NODE}
 * @param handle null if it runs on another machine
 * @param http its status and metrics endpoint; null if unknown
 * @param member the authority to which the process belongs
 */
record TargetProcess(
    String name, @Nullable ProcessHandle handle, @Nullable StatusClient http, String member) {
  static final String WEB_NODE = "web node";

  TargetProcess(String name, @Nullable ProcessHandle handle, @Nullable StatusClient http) {
    this(name, handle, http, name);
  }

  /** Returns false only for a local process that has exited. */
  boolean isAlive() {
    return handle == null || handle.isAlive();
  }

  /** Returns its counters. Those of a remote process are taken from its metrics. */
  ProcessSnapshot snapshot(@Nullable PrometheusScrape metrics) {
    if (handle != null) {
      return ProcessSnapshot.read(handle);
    }
    double nanos =
        Objects.requireNonNull(metrics).values().getOrDefault("process_cpu_time_ns_total", 0.0);
    return ProcessSnapshot.ofRemote((long) (nanos / 1e3));
  }

  /** Returns whether the process is one machine of a cluster. */
  boolean isMachine() {
    return !name.equals(member);
  }

  /** Finds the local web node that serves a WebSocket address with an explicit port. */
  static Optional<TargetProcess> findWebNode(URI relay) {
    return ListeningProcess.of(relay.getHost(), relay.getPort())
        .map(handle -> new TargetProcess(WEB_NODE, handle, null));
  }

  /** Wraps an authority that the load test started. */
  static TargetProcess of(AuthorityProcess process) {
    return new TargetProcess(
        process.name(), process.handle(), process.http(), process.authority().member());
  }

  /** Finds the local processes of a running committee by their listening ports. */
  static List<TargetProcess> find(Committee committee) {
    List<TargetProcess> found = new ArrayList<>();
    committee
        .members()
        .forEach(member ->
            ListeningProcess.of(member.endpoint().host(), member.endpoint().port())
                .ifPresent(handle -> found.add(new TargetProcess(member.name(), handle, null))));
    return List.copyOf(found);
  }
}
