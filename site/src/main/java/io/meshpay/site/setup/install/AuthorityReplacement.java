package io.meshpay.site.setup.install;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.committee.CommitteeFile;
import io.meshpay.command.file.StagedDirectory;
import io.meshpay.committee.command.PlanFile;
import io.meshpay.committee.setup.ChangeDirectory;
import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.CommitteeUpdater;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.site.setup.bundle.Bundle;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.Service;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Makes the committee match this machine's bundle. One change gives this machine's authority a new
 * key, because it is new or was lost, or removes an authority, or moves one here.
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

  /**
   * The outcome of a run.
   *
   * @param plan the copy of the plan beside the bundle
   * @param approvers the machines that must approve it
   * @param obstacle what the change still waits for; null once it has been applied
   */
  public record Result(Path plan, List<String> approvers, @Nullable String obstacle) {}

  /**
   * Does the steps that are left.
   *
   * @param newerCommittee another machine's committee file, for when no member of the bundle's runs
   */
  public Result run(Path bundle, @Nullable Path newerCommittee) throws IOException, CommandFailure {
    MachineManifest manifest = Bundle.read(bundle).manifest();
    Service authority = authorityOf(manifest);
    ChangeDirectory change = new ChangeDirectory(host.data().resolve("replacement"));
    Admission admission = Admission.of(host.data(), authority);
    if (Files.exists(change.plan()) && !matches(PlanFile.read(change.plan()), manifest)) {
      // site.toml has been edited since. A change that has begun still needs the plan.
      require(status(manifest, change.committee()));
      StagedDirectory.deleteTree(change.root());
    }
    boolean isPlanned = Files.exists(change.plan());
    if (!isPlanned && Admission.isMember(host.data(), authority)) {
      // A refusal must not install the bundle.
      var _ = edits(manifest, MachineManifest.namesOf(authority.readCommittee(host.data())));
    }
    Installer installer = new Installer(host, false);
    var _ = installer.install(bundle, true);
    if (!isPlanned) {
      Path committee = authority.committeeFile(host.data());
      if (newerCommittee != null) {
        update(committee, newerCommittee);
      }
      plan(manifest, committee, change);
    }
    PlanFile plan = PlanFile.read(change.plan());
    if (Files.exists(change.member(authority.directory()))) {
      host.run("systemctl", "stop", SystemSettings.unitOf(authority));
      new SiteUpgrade(host).inheritLevel(change.member(authority.directory()));
      if (admission.state() == Admission.State.ADMITTED) {
        // It has left the committee, or has waited for an abandoned plan.
        DurableFiles.move(
            admission.directory(),
            host.data().resolve("retired-" + authority.directory() + "-" + plan.serial()));
      }
      // It has at most the bundle's key, which must never vote again.
      StagedDirectory.deleteTree(admission.directory());
      DurableFiles.move(change.member(authority.directory()), admission.directory());
      var _ = installer.install(bundle, true);
    }
    Path copy = bundle.resolveSibling(manifest.name() + ".plan.json");
    DurableFiles.replace(copy, Files.readAllBytes(change.plan()));
    return new Result(
        copy,
        approvers(manifest, plan, change),
        isPlanned
            ? apply(manifest, plan, change)
            : "The plan needs the approval of the authorities.");
  }

  private static void update(Path committee, Path newer) throws IOException, CommandFailure {
    try {
      var _ = CommitteeUpdater.update(committee, CommitteeFiles.readCommittee(newer));
    } catch (InvalidLinkException | OperatorException e) {
      throw CommandFailure.input("BAD_FILE", "invalid --committee: " + e.getMessage());
    }
  }

  private void plan(MachineManifest manifest, Path committee, ChangeDirectory change)
      throws IOException, CommandFailure {
    LinuxHost.Exit status = status(manifest, committee);
    // A new plan can take over from a change that is in progress.
    if (status.code() != ExitCode.REFUSED) {
      require(status);
    }
    List<Object> words =
        new ArrayList<>(List.of("plan", "--committee", committee, "--dir", change.root()));
    words.addAll(
        edits(manifest, Set.copyOf(status.json().path("authorities").findValuesAsString("name"))));
    progress.accept("Planning the change.");
    for (int attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
      require(change(manifest, words.toArray()));
      // If the authorities answer too slowly, the plan is for the epoch of the bundle's file.
      if (PlanFile.read(change.plan()).epoch() >= status.json().path("epoch").asLong(0)) {
        return;
      }
      StagedDirectory.deleteTree(change.root());
    }
    throw CommandFailure.failed(
            "no plan was written, because the authorities answer too slowly; check this machine's network, and run the command again")
        .withExitCode(ExitCode.NO_QUORUM);
  }

  /** Returns the options of the one change that turns these members into the bundle's. */
  private List<String> edits(MachineManifest manifest, Set<String> members)
      throws IOException, CommandFailure {
    Service authority = authorityOf(manifest);
    String own = authority.directory();
    Map<String, String> listed = manifest.authorities();
    List<String> leaving = members.stream().filter(each -> !listed.containsKey(each)).toList();
    boolean isLost = members.contains(own) && !Admission.isMember(host.data(), authority);
    if (leaving.size() > (isLost ? 0 : 1)
        || listed.keySet().stream()
            .anyMatch(each -> !each.equals(own) && !members.contains(each))) {
      throw CommandFailure.refused(
          "NOT_ONE_CHANGE",
          ("no plan was written: the committee has %s, but this bundle has %s. Use the latest bundle, and run this"
                  + " command on the machine that gets the role. If site.toml has two changes, or another authority is lost, undo the last edit and build again")
              .formatted(
                  String.join(", ", new TreeSet<>(members)),
                  listed.entrySet().stream()
                      .map(each -> each.getKey() + " on " + each.getValue())
                      .collect(Collectors.joining(", "))));
    }
    List<String> words = new ArrayList<>();
    leaving.forEach(each -> words.addAll(List.of("--remove", each)));
    if (isLost) {
      words.addAll(List.of("--replace", own));
    } else if (!members.contains(own)) {
      words.addAll(List.of("--add", own + "=" + endpointOf(authority)));
    } else if (leaving.isEmpty()) {
      throw InstallationCheck.refusal(
          "IN_USE",
          "%s has its key on this machine, and the committee has the authorities of this bundle. If it has lost its data, or was replaced, or its plan was superseded, stop it and move %s away"
              .formatted(own, host.data().resolve(own)));
    }
    return words;
  }

  private Endpoint endpointOf(Service authority) throws IOException {
    try {
      var mesh = AuthorityConfig.read(host.data().resolve(authority.settingsFile())).mesh();
      return new Endpoint(mesh.host(), mesh.port());
    } catch (OperatorException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static List<String> approvers(
      MachineManifest manifest, PlanFile plan, ChangeDirectory change) throws IOException {
    Committee base = CommitteeFile.read(change.committee());
    List<String> names = base.members().stream().map(AuthorityMember::name).toList();
    boolean areEnough =
        base.power(index -> plan.continuing().contains(names.get(index))) >= base.quorum();
    return names.stream()
        .filter(each -> plan.continuing().contains(each) || !areEnough)
        .map(each -> manifest.authorities().getOrDefault(each, "the machine of " + each))
        .toList();
  }

  /** Refuses a plan that keeps this machine's authority, but with others than its bundle has. */
  public static void requireExpected(Path file, MachineManifest manifest)
      throws IOException, CommandFailure {
    PlanFile plan = PlanFile.read(file);
    if (plan.continuing().contains(authorityOf(manifest).directory()) && !matches(plan, manifest)) {
      throw InstallationCheck.refusal(
          "OTHER_BUILD",
          "the plan has other authorities than this machine's bundle. Install the latest bundle here first, and use the latest one for \"meshpay site replace\" too");
    }
  }

  private static boolean matches(PlanFile plan, MachineManifest manifest) {
    return plan.members().equals(manifest.authorities().keySet());
  }

  /** Returns this machine's authority. */
  public static Service authorityOf(MachineManifest manifest) throws CommandFailure {
    return manifest
        .machine()
        .service("authority")
        .orElseThrow(() ->
            CommandFailure.usage(
                "the machine "
                    + manifest.name()
                    + " runs no authority; see \"Replacing a machine\" in docs/event/restore.md"));
  }

  private @Nullable String apply(MachineManifest manifest, PlanFile plan, ChangeDirectory change)
      throws IOException, CommandFailure {
    progress.accept("Changing the committee, if all have approved. Payments wait meanwhile.");
    LinuxHost.Exit exit = change(manifest, "apply", "--dir", change.root(), "--yes");
    if (exit.code() == ExitCode.REFUSED) {
      LinuxHost.Exit status = status(manifest, change.committee());
      if (status.code() == ExitCode.DONE && status.json().path("epoch").asLong(0) > plan.epoch()) {
        StagedDirectory.deleteTree(change.root());
        throw CommandFailure.refused(
            "SUPERSEDED",
            "the committee has changed since the plan was written; run this command again for a new plan");
      }
      return exit.output();
    }
    require(exit);
    StagedDirectory.deleteTree(change.root());
    return null;
  }

  private LinuxHost.Exit status(MachineManifest manifest, Path committee) throws IOException {
    return change(manifest, "status", "--committee", committee, "--json");
  }

  private LinuxHost.Exit change(MachineManifest manifest, Object... words) throws IOException {
    List<Object> command = new ArrayList<>(List.of("committee", "change"));
    command.addAll(List.of(words));
    command.addAll(manifest.network().commandOptions());
    return host.retry(ATTEMPTS_MAX, each -> each.code() == ExitCode.NO_QUORUM, command);
  }

  private static void require(LinuxHost.Exit exit) throws CommandFailure {
    if (exit.code() != ExitCode.DONE) {
      String reason =
          switch (exit.json().path("status").asString("")) {
            case "no_quorum" ->
                "too few authorities answer; check their power and this machine's network. If none of the site's first authorities runs, copy %s/authority-*/committee.json from another machine, and add --committee FILE"
                    .formatted(LinuxHost.DATA);
            case "changing" ->
                "a committee change is in progress; finish it with the bundle that began it";
            default -> exit.json().path("message").asString(exit.output().replace("meshpay: ", ""));
          };
      throw CommandFailure.failed(reason + "\nCorrect this, and run the command again.")
          .withExitCode(exit.code());
    }
  }
}
