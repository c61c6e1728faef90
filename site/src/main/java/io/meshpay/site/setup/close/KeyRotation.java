package io.meshpay.site.setup.close;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.command.CommandFactory;
import io.meshpay.committee.local.ClusterException;
import io.meshpay.committee.local.LocalChange;
import io.meshpay.committee.setup.ChangeDirectory;
import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.http.StatusClient;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.Service;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/**
 * Gives the authorities on the refund host new keys by a committee change. The keys on the old
 * machines, in the bundles and on the disk are then worthless. It can be repeated at any point.
 *
 * @param data the directory of the services' directories
 * @param lost the authorities not to wait for, which the change removes
 */
public record KeyRotation(
    Path data,
    MachineManifest manifest,
    Collection<String> lost,
    CommandFactory commands,
    Consumer<String> progress) {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /** Completes the change, and returns the new committee. */
  public Committee run()
      throws IOException, CommandFailure, OperatorException, InterruptedException {
    ChangeDirectory change = new ChangeDirectory(data.resolve("closing-change"));
    List<Service> voters = awaitAuthorities();
    if (!Files.exists(change.plan())) {
      plan(change, voters);
    }
    progress.accept("Replacing the authorities' keys.");
    // An authority that has begun the next epoch would refuse to approve the plan again.
    Path approved = change.root().resolve("approved");
    if (!Files.exists(approved)) {
      for (Service voter : voters) {
        Path config = data.resolve(voter.settingsFile());
        runStep("approve", "--plan", change.plan(), "--config", config, "--yes");
      }
      DurableFiles.replace(approved, "Every authority has approved the plan.\n");
    }
    runStep("apply", "--dir", change.root(), "--yes");
    return change.readCommittee();
  }

  /** Returns the authorities that can take part. The others can never vote again. */
  private List<Service> awaitAuthorities() throws CommandFailure, InterruptedException {
    long deadlineNanos = System.nanoTime() + START_TIMEOUT.toNanos();
    List<Service> voters = new ArrayList<>();
    for (Service service : manifest.machine().services()) {
      if (service.command().equals("authority") && !lost.contains(service.directory())) {
        JsonNode status = awaitStart(service, deadlineNanos);
        if (status.path("state").asString("").matches("VOTING|CHANGING")) {
          voters.add(service);
        } else {
          progress.accept(service.directory() + " cannot vote with its data, and is left out.");
        }
      }
    }
    if (voters.isEmpty()) {
      throw CommandFailure.noQuorum("no authority can vote with the data from the disk");
    }
    return voters;
  }

  private static JsonNode awaitStart(Service service, long deadlineNanos)
      throws CommandFailure, InterruptedException {
    URI address = URI.create(service.statusUrl());
    try (StatusClient http = new StatusClient(RefundHostSettings.LOOPBACK, address.getPort())) {
      while (System.nanoTime() - deadlineNanos < 0) {
        try {
          JsonNode status = http.status();
          if (status.path("state").asString("").matches("VOTING|CHANGING|RECOVERING|RETIRED")) {
            return status;
          }
        } catch (IOException notListening) {
          // It is still starting, or systemd is about to restart it.
        }
        Thread.sleep(POLL_INTERVAL);
      }
    }
    throw CommandFailure.noQuorum(
        ("%1$s does not start. To see why, run: sudo journalctl -e -u meshpay-authority@%1$s. Then"
                + " repeat this command; if its data is damaged, add --without %1$s")
            .formatted(service.directory()));
  }

  private void plan(ChangeDirectory change, List<Service> voters)
      throws CommandFailure, OperatorException {
    Path file = voters.getFirst().committeeFile(data);
    RefundHost.requireQuorum(CommitteeFiles.readCommittee(file), voters);
    List<Object> words =
        new ArrayList<>(List.of("plan", "--committee", file, "--dir", change.root()));
    for (AuthorityMember member : CommitteeFiles.readCommittee(file).members()) {
      if (voters.stream().noneMatch(each -> each.directory().equals(member.name()))) {
        words.addAll(List.of("--remove", member.name()));
      }
    }
    runStep(words.toArray());
  }

  private void runStep(Object... words) throws CommandFailure {
    try {
      var _ = LocalChange.run(commands, words);
    } catch (ClusterException e) {
      throw CommandFailure.failed(e.getMessage() + "You can repeat this command");
    }
  }
}
