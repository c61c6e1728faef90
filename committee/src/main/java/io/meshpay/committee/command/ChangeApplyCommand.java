package io.meshpay.committee.command;

import io.meshpay.authority.change.coordinator.ChangeCoordinator;
import io.meshpay.authority.change.coordinator.ChangeFailedException;
import io.meshpay.authority.change.coordinator.ChangeListener;
import io.meshpay.authority.change.coordinator.ChangeOutcome;
import io.meshpay.authority.change.coordinator.Preflight;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Launcher;
import io.meshpay.client.command.Output;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.command.Confirmation;
import io.meshpay.committee.setup.ChangeDirectory;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.CommitteeUpdater;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.text.SavedText;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** {@code meshpay committee change apply}: drives an approved change to its end. */
@Command(
    name = "apply",
    description = {
      "Apply an approved plan: stop the old epoch, carry its state over, and start the next.",
      "The stop cannot be undone, and payments wait until the change is complete. If this command"
          + " is interrupted or times out, run it again; that is safe at any point."
    },
    footer = {
      "",
      "Exit codes: 0 done (with --dry-run: ready); 1 not ready, declined, or another plan took effect;"
          + " 2 invalid usage or files; 3 timed out, so run it again."
    })
final class ChangeApplyCommand extends ChangeSubcommand {
  @Option(
      names = "--dir",
      required = true,
      paramLabel = "DIR",
      description = "The directory that \"plan\" created.")
  private Path folder;

  @Option(
      names = "--dry-run",
      description =
          "Show what would happen and whether the committee is ready, and change nothing.")
  private boolean isDryRun;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean isConfirmed;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "600",
      description = "How long to keep trying (default: ${DEFAULT-VALUE}).")
  private int timeoutSeconds;

  @Option(
      names = "--interface",
      paramLabel = "NAME",
      description = "The network interface to use, such as mesh0.")
  private @Nullable String interfaceName;

  @Override
  protected int run(Output output)
      throws CommandFailure,
          IOException,
          InterruptedException,
          InvalidChangeException,
          OperatorException {
    if (timeoutSeconds < 1) {
      throw CommandFailure.usage("--timeout must be at least 1");
    }
    ChangeDirectory directory = new ChangeDirectory(folder);
    ChangePlan plan = PlanFile.readPlan(directory.plan());
    Committee known = directory.readCommittee();
    if (interfaceName == null
        && known.members().stream().anyMatch(member -> member.endpoint().isAnywhere())) {
      output.note(
          "meshpay: this committee's members are found by discovery; if they do not answer, name"
              + " the mesh interface with --interface");
    }
    SigningKey key = directory.readCoordinatorKey();
    ChangeOutcome outcome;
    Committee base;
    try (CoordinatorNetwork network =
        CoordinatorNetwork.open(known, directory.committee(), interfaceName)) {
      ChangeCoordinator coordinator =
          new ChangeCoordinator(
              known,
              plan,
              network,
              SignatureVerifiers.best(),
              new SecureRandom(),
              progress(output));
      base =
          Objects.requireNonNull(
              known.chain().of(plan.epoch()), "the coordinator has checked the plan's epoch");
      if (isDryRun) {
        return dryRun(coordinator.dryRun(), plan, base, output);
      }
      describe(plan, base).forEach(output::note);
      if (!isConfirmed) {
        confirmReady(coordinator.dryRun(), plan, output);
      }
      outcome = coordinator.apply(key, Duration.ofSeconds(timeoutSeconds));
    } catch (ChangeFailedException e) {
      String message = FailureText.describe(e);
      throw e.reason() == ChangeFailedException.Reason.TIMED_OUT
          ? CommandFailure.noQuorum(message)
          : CommandFailure.refused(e.reason().name(), message);
    }
    return finish(
        outcome,
        directory,
        json(outcome.isOwnPlan() ? "applied" : "superseded", plan, base),
        output);
  }

  private static ChangeListener progress(Output output) {
    long startedNanos = System.nanoTime();
    return (step, detail) ->
        output.note(
            SavedText.printable(
                "%6.1f s  %-11s %s"
                    .formatted(
                        (System.nanoTime() - startedNanos) / 1e9,
                        step.name().toLowerCase(Locale.ROOT),
                        detail)));
  }

  private static int dryRun(Preflight preflight, ChangePlan plan, Committee base, Output output) {
    ObjectNode json = json(preflight.isReady() ? "ready" : "not_ready", plan, base);
    preflight.problems().forEach(json.putArray("problems")::add);
    preflight.warnings().forEach(json.withArrayProperty("warnings")::add);
    List<String> lines = describe(plan, base);
    lines.add("");
    lines.addAll(ChangeStatusCommand.members(preflight.status(), json));
    lines.add("");
    lines.addAll(findings(preflight));
    lines.add(
        preflight.isReady()
            ? "Ready to apply. " + preflight.status().summary()
            : "Not ready to apply.");
    output.printableResult(json, lines);
    return preflight.isReady() ? ExitCode.DONE : ExitCode.REFUSED;
  }

  private static List<String> findings(Preflight preflight) {
    return Stream.concat(
            preflight.problems().stream().map(text -> "problem: " + text),
            preflight.warnings().stream().map(text -> "warning: " + text))
        .map(SavedText::printable)
        .toList();
  }

  /** Asks only before the stop; after it, finishing the change is the only way forward. */
  private static void confirmReady(Preflight preflight, ChangePlan plan, Output output)
      throws CommandFailure {
    if (preflight.status().isChanging() || preflight.status().newest().epoch() > plan.epoch()) {
      return;
    }
    findings(preflight).forEach(output::note);
    if (!preflight.isReady()) {
      throw CommandFailure.refused("NOT_READY", "the committee is not ready; nothing was stopped");
    }
    Confirmation.ask(
        "Stop epoch %d permanently? Payments wait until the change is complete."
            .formatted(plan.epoch()));
  }

  private int finish(
      ChangeOutcome outcome, ChangeDirectory directory, ObjectNode json, Output output)
      throws CommandFailure, IOException, InterruptedException {
    Committee next = outcome.next();
    try {
      CommitteeUpdater.update(directory.committee(), next);
    } catch (InvalidLinkException e) {
      throw CommandFailure.refused(e.reason().name(), FailureText.describe(e));
    }
    ClientOptions options = CoordinatorNetwork.options(directory.committee(), interfaceName);
    int unpaid = CarriedPayments.finish(next, outcome.opening().loneOrders(), options);
    List<String> unlisted = MachineLists.refresh(directory.committee(), options);
    int carried = outcome.opening().carried().size();
    json.put("epoch", Long.toString(next.epoch())).put("committeeId", next.id().toHex());
    json.put("carriedOrders", carried).put("unfinishedOrders", unpaid);
    outcome.notStarted().forEach(json.putArray("notStarted")::add);
    unlisted.forEach(json.putArray("unlisted")::add);
    List<String> lines = new ArrayList<>();
    lines.add(
        "Epoch %d is running as committee %s; pending orders carried over: %d."
            .formatted(next.epoch(), next.id().toHex(), carried));
    lines.add(
        unlisted.isEmpty()
            ? "Wallets and services follow by themselves. Give %s to new users."
                .formatted(directory.committee())
            : "Do not distribute %s yet: it lists the previous machines of %s, which did not report its new ones. Run this command again once it votes; if it is no longer a cluster, delete its \"machines\" from the file."
                .formatted(directory.committee(), String.join(", ", unlisted)));
    if (!outcome.notStarted().isEmpty()) {
      lines.add(
          "Not voting yet: %s. Check with: %s"
              .formatted(
                  String.join(", ", outcome.notStarted()),
                  Launcher.command("committee", "change", "status", "--dir", folder)
                      + (interfaceName == null
                          ? ""
                          : " " + Launcher.line("--interface", interfaceName))));
    }
    if (unpaid > 0) {
      lines.add(
          "Carried payments that are not complete yet: %d. Run this command again to complete them."
              .formatted(unpaid));
    }
    if (!outcome.isOwnPlan()) {
      lines.add(
          "Another plan took effect instead of this one. Write a new plan for the changes that you still need.");
    }
    output.printableResult(json, lines);
    return !outcome.isOwnPlan()
        ? ExitCode.REFUSED
        : unpaid > 0 ? ExitCode.NO_QUORUM : ExitCode.DONE;
  }
}
