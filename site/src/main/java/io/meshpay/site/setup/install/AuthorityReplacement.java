package io.meshpay.site.setup.install;

import io.meshpay.command.CommandFailure;
import io.meshpay.command.file.StagedDirectory;
import io.meshpay.committee.setup.ChangeDirectory;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.site.setup.bundle.Bundle;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.Link;
import io.meshpay.site.setup.bundle.MachineManifest.Machine;
import io.meshpay.site.setup.bundle.MachineManifest.Role;
import io.meshpay.site.setup.bundle.MachineManifest.Service;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Puts this machine in the place of a lost authority's, with a new key and a committee change.
 *
 * <pre>
 * installed, with its authority off -plan-> in standby -the others approve, apply-> voting
 * </pre>
 *
 * <p>Each run does the steps that are left. Only an operator on each other machine can approve, so
 * no single machine can change the committee.
 */
public record AuthorityReplacement(LinuxHost host, Consumer<String> progress) {
  /** The network has only just been started, so commands are tried again. */
  private static final int ATTEMPTS_MAX = 6;

  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  /**
   * The outcome of a run.
   *
   * @param plan the copy of the plan beside the bundle
   * @param approvers the other authorities' machines
   * @param obstacle what the change still waits for; null once it has been applied
   */
  public record Result(Path plan, List<String> approvers, @Nullable String obstacle) {}

  public Result run(Path bundle) throws IOException, CommandFailure {
    MachineManifest manifest = Bundle.read(bundle).manifest();
    Service authority = authorityOf(manifest);
    ChangeDirectory change = new ChangeDirectory(host.data().resolve("replacement"));
    Admission admission = Admission.of(host.data(), authority);
    boolean isPlanned = Files.exists(change.plan());
    if (!isPlanned && admission.state() == Admission.State.ADMITTED) {
      throw InstallationCheck.refusal(
          "IN_USE",
          "%s has its key on this machine. If it has lost its data, stop it and move %s away"
              .formatted(authority.directory(), admission.directory()));
    }
    Installer installer = new Installer(host, false);
    var _ = installer.install(bundle, true);
    if (!isPlanned) {
      progress.accept("Creating a new key for " + authority.directory() + ".");
      require(
          change(
              manifest,
              "plan",
              "--committee",
              admission.directory().resolve("committee.json"),
              "--dir",
              change.root(),
              "--replace",
              authority.directory()));
    }
    if (Files.exists(change.member(authority.directory()))
        && admission.state() != Admission.State.ADMITTED) {
      // It has only the bundle's key, which must never vote again.
      StagedDirectory.deleteTree(admission.directory());
      DurableFiles.move(change.member(authority.directory()), admission.directory());
      var _ = installer.install(bundle, true);
    }
    Path plan = bundle.resolveSibling(manifest.name() + ".plan.json");
    DurableFiles.replace(plan, Files.readAllBytes(change.plan()));
    List<String> approvers =
        manifest.machines().stream()
            .filter(each -> each.has(Role.AUTHORITY))
            .map(Machine::name)
            .filter(each -> !each.equals(manifest.name()))
            .toList();
    return new Result(
        plan,
        approvers,
        isPlanned ? apply(manifest, change) : "The plan needs the approval of the other machines.");
  }

  /** Returns this machine's authority. */
  public static Service authorityOf(MachineManifest manifest) throws CommandFailure {
    return manifest.machine().services().stream()
        .filter(each -> each.command().equals("authority"))
        .findFirst()
        .orElseThrow(
            () ->
                CommandFailure.usage(
                    "the machine "
                        + manifest.name()
                        + " runs no authority; see \"Replacing a machine\" in docs/event/network.md"));
  }

  private @Nullable String apply(MachineManifest manifest, ChangeDirectory change)
      throws IOException, CommandFailure {
    progress.accept("Changing the committee, if all have approved. Payments wait meanwhile.");
    LinuxHost.Exit exit = change(manifest, "apply", "--dir", change.root(), "--yes");
    if (exit.code() == ExitCode.REFUSED) {
      return exit.output();
    }
    require(exit);
    StagedDirectory.deleteTree(change.root());
    return null;
  }

  private LinuxHost.Exit change(MachineManifest manifest, Object... words) throws IOException {
    List<Object> command = new ArrayList<>(List.of("committee", "change"));
    command.addAll(List.of(words));
    if (manifest.network().link() == Link.MESH) {
      command.addAll(
          List.of("--interface", Objects.requireNonNull(manifest.network().networkInterface())));
    }
    for (int attempt = 1; ; attempt++) {
      LinuxHost.Exit exit = host.meshpay(command.toArray());
      if (exit.code() != ExitCode.NO_QUORUM || attempt == ATTEMPTS_MAX) {
        return exit;
      }
      LockSupport.parkNanos(RETRY_DELAY.toNanos());
    }
  }

  private static void require(LinuxHost.Exit exit) throws CommandFailure {
    if (exit.code() != ExitCode.DONE) {
      throw CommandFailure.failed(
              exit.output().replace("meshpay: ", "") + "\nCorrect this, and run the command again.")
          .withExitCode(exit.code());
    }
  }
}
