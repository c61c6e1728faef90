package io.meshpay.cli.demo;

import io.meshpay.committee.local.AuthorityProcess;
import io.meshpay.committee.local.ClusterException;
import io.meshpay.committee.local.LocalCluster;
import io.meshpay.node.http.StatusClient.Page;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;

/** Stops, starts and observes the processes of the demo's authorities. Thread-safe. */
final class DemoAuthorities {
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);

  private final LocalCluster processes;

  DemoAuthorities(LocalCluster processes) {
    this.processes = processes;
  }

  /** Kills or restarts an authority, counted from 0. Repeating it changes nothing. */
  synchronized void setRunning(int index, boolean isRunning)
      throws IOException, InterruptedException {
    AuthorityProcess authority = processes.authorities().get(index);
    if (!isRunning) {
      processes.kill(authority);
    } else if (!authority.isAlive()) {
      var _ = processes.restart(authority);
    }
  }

  /** Fails if a server has exited that was not stopped on purpose. */
  synchronized void check() throws ClusterException {
    processes.check();
  }

  private synchronized List<AuthorityProcess> current() {
    return processes.authorities();
  }

  /** Asks each authority for its state, and for the number of its votes since it started. */
  ArrayNode status() {
    List<AuthorityProcess> authorities = current();
    List<CompletableFuture<Page>> pages =
        authorities.stream()
            .map(each ->
                each.isAlive()
                    ? each.http().poll("/status", STATUS_TIMEOUT)
                    : CompletableFuture.completedFuture(Page.NONE))
            .toList();
    ArrayNode json = JsonMapper.shared().createArrayNode();
    for (int i = 0; i < authorities.size(); i++) {
      JsonNode status = pages.get(i).join().json();
      boolean isVoting = status.path("state").asString("").equals("VOTING");
      json.addObject()
          .put("state", !authorities.get(i).isAlive() ? "stopped" : isVoting ? "voting" : "waiting")
          .put("votes", status.path("votes").asLong(0));
    }
    return json;
  }
}
