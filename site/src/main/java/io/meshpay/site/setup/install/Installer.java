package io.meshpay.site.setup.install;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.command.file.PrivateFiles;
import io.meshpay.committee.setup.ChangeDirectory;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.file.FilePermissions;
import io.meshpay.site.setup.bundle.Bundle;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.Entry;
import io.meshpay.site.setup.bundle.MachineManifest.Policy;
import io.meshpay.site.setup.bundle.MachineManifest.Service;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Sets up one machine of a site. Each step compares the machine with what it should be, so a second
 * run changes nothing, and a run after an interruption does the rest.
 */
public final class Installer {
  /**
   * The outcome of an installation.
   *
   * @param changes what was changed, or would be in a dry run
   * @param notes what the operator still has to do or to know
   * @param isRefused whether a service stays off because another installation has its key
   */
  public record Report(List<String> changes, List<String> notes, boolean isRefused) {}

  private final LinuxHost host;
  private final boolean isDryRun;

  public Installer(LinuxHost host, boolean isDryRun) {
    this.host = host;
    this.isDryRun = isDryRun;
  }

  /**
   * Installs a bundle.
   *
   * @param isReplacement whether its keys have been used before, and must stay off here
   */
  public Report install(Path file, boolean isReplacement) throws IOException, CommandFailure {
    Bundle bundle = Bundle.read(file);
    MachineManifest manifest = bundle.manifest();
    try (var _ = host.lock()) {
      InstallationCheck check = new InstallationCheck(host, manifest);
      check.requireOwnMachine();
      check.requireSafeRoles();
      Path receipt = Path.of(file + ".installed");
      List<Admission> unclaimed = unclaimed(manifest, receipt, isReplacement);
      check.requireEquipment();

      SystemChanges changes = new SystemChanges(host, isDryRun);
      List<String> notes = new ArrayList<>();
      if (host.hasManifest()
          && !MachineManifest.read(host.data()).authorities().equals(manifest.authorities())) {
        // They find the ledger's log in the manifest.
        changes.outdate(SystemSettings.WITNESS);
        for (Service service : manifest.machine().services()) {
          if (service.command().equals("gateway")) {
            changes.outdate(SystemSettings.unitOf(service));
          }
        }
        claimKeysInUse(manifest, changes);
      }
      // The manifest comes first, because it marks the other files as this site's.
      writeManifest(manifest, changes);
      for (Entry entry : manifest.files()) {
        installFile(manifest, entry, bundle.content(entry.path()), changes);
      }
      for (Admission admission : unclaimed) {
        changes.make(
            "register the installation of " + admission.directory().getFileName(),
            () -> register(bundle, admission, isReplacement));
      }
      if (!unclaimed.isEmpty() && !isReplacement) {
        changes.outdate(SystemSettings.WITNESS);
        changes.make("write " + receipt, () -> writeReceipt(manifest, receipt, notes));
      }
      return finish(manifest, changes, notes);
    }
  }

  /**
   * Sets up services whose directories are already in place. The caller guarantees that their keys
   * are in use nowhere else.
   */
  public Report adopt(MachineManifest manifest) throws IOException, CommandFailure {
    try (var _ = host.lock()) {
      new InstallationCheck(host, manifest).requireEquipment();
      SystemChanges changes = new SystemChanges(host, isDryRun);
      writeManifest(manifest, changes);
      for (Service service : Admission.signers(manifest.machine())) {
        Admission admission = Admission.of(host.data(), service);
        if (admission.state() != Admission.State.ADMITTED) {
          changes.make("admit " + service.directory(), admission::admit);
        }
      }
      changes.make("give " + host.data() + " to the user " + host.user(), this::restrictData);
      return finish(manifest, changes, new ArrayList<>());
    }
  }

  /** Stops the site's units, waits for them, and removes their settings. It deletes no data. */
  public Report undo() throws IOException {
    try (var _ = host.lock()) {
      SystemChanges changes = new SystemChanges(host, isDryRun);
      changes.apply(null);
      return new Report(
          changes.descriptions(), List.of("Keys and data remain in " + host.data() + "."), false);
    }
  }

  /** Returns the services that need a new marker, unless the bundle's receipt forbids that. */
  private List<Admission> unclaimed(MachineManifest manifest, Path receipt, boolean isReplacement)
      throws IOException, CommandFailure {
    boolean wasInstalled =
        Files.exists(receipt) && Arrays.equals(Files.readAllBytes(receipt), receiptOf(manifest));
    List<Admission> unclaimed = new ArrayList<>();
    for (Service service : Admission.signers(manifest.machine())) {
      Admission admission = Admission.of(host.data(), service);
      Admission.State state = admission.state();
      boolean hasKey = hasKey(manifest, service.directory());
      if (state == Admission.State.NOT_INSTALLED && wasInstalled && !isReplacement && hasKey) {
        throw InstallationCheck.refusal(
            "ALREADY_INSTALLED",
            ("%s says that this bundle was installed on another machine, or before this one was"
                    + " wiped. A second %s could contradict the first. If that machine is lost, see"
                    + " \"Replacing a machine\" in docs/event/restore.md")
                .formatted(receipt, service.directory()));
      }
      // A mistaken --replacement is corrected by installing without it, if the witnesses agree.
      boolean isCorrected =
          state == Admission.State.REPLACEMENT
              && hasKey
              && !isReplacement
              && !wasInstalled
              && !Admission.witnesses(manifest).isEmpty();
      if (state == Admission.State.NOT_INSTALLED || isCorrected) {
        unclaimed.add(admission);
      }
    }
    return unclaimed;
  }

  /**
   * A key that was admitted without a claim, as on a site's only machine, must be claimed from new
   * witnesses. They would otherwise grant it to a second installation.
   */
  private void claimKeysInUse(MachineManifest manifest, SystemChanges changes) throws IOException {
    for (Service service : Admission.signers(manifest.machine())) {
      Admission admission = Admission.of(host.data(), service);
      if (admission.state() == Admission.State.ADMITTED && admission.id().isEmpty()) {
        changes.make("register the installation of " + service.directory(), admission::beginClaim);
      }
    }
  }

  /** Returns whether a service's key is in the bundle. That of an added authority is not. */
  private static boolean hasKey(MachineManifest manifest, String service) {
    return !manifest.authorities().containsKey(service)
        || manifest.hasFile(service + "/" + CommitteeLayout.AUTHORITY_KEY);
  }

  private static void register(Bundle bundle, Admission admission, boolean isReplacement)
      throws IOException {
    boolean needsNewKey =
        isReplacement
            || !hasKey(bundle.manifest(), String.valueOf(admission.directory().getFileName()));
    if (needsNewKey
        ? isNewMember(bundle, admission.directory())
        : Admission.witnesses(bundle.manifest()).isEmpty()) {
      admission.admit();
    } else if (needsNewKey) {
      admission.markReplacement();
    } else {
      admission.beginClaim();
    }
  }

  /** Returns whether "committee change plan" has written the directory, with a key of its own. */
  private static boolean isNewMember(Bundle bundle, Path directory) throws IOException {
    Path key = directory.resolve(CommitteeLayout.AUTHORITY_KEY);
    String path = directory.getFileName() + "/" + key.getFileName();
    return Files.exists(directory.resolve(ChangeDirectory.PLAN))
        && Files.exists(key)
        && !(bundle.manifest().hasFile(path)
            && Arrays.equals(Files.readAllBytes(key), bundle.content(path)));
  }

  private static byte[] receiptOf(MachineManifest manifest) {
    return "The machine %s of the site %s has been installed. Keep this file beside its bundle.\n"
        .formatted(manifest.name(), manifest.site().id())
        .getBytes(StandardCharsets.UTF_8);
  }

  private static void writeReceipt(MachineManifest manifest, Path receipt, List<String> notes) {
    try {
      DurableFiles.replace(receipt, receiptOf(manifest));
    } catch (IOException e) {
      notes.add(
          "The bundle could not be marked as installed (%s). Do not install it on another machine."
              .formatted(FailureText.describe(e)));
    }
  }

  void writeManifest(MachineManifest manifest, SystemChanges changes) throws IOException {
    Path file = host.data().resolve(MachineManifest.FILE);
    if (!Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), manifest.toJson())) {
      changes.make("write " + file, () -> write(file, manifest.toJson()));
    }
  }

  private void installFile(
      MachineManifest manifest, Entry entry, byte[] content, SystemChanges changes)
      throws IOException {
    Path file = host.data().resolve(entry.path());
    if (Files.exists(file)
        && (entry.policy() == Policy.ONCE || Arrays.equals(Files.readAllBytes(file), content))) {
      return;
    }
    for (Service service : manifest.machine().services()) {
      if (entry.path().startsWith(service.directory() + "/")) {
        changes.outdate(SystemSettings.unitOf(service));
      }
    }
    switch (entry.path()) {
      case MachineManifest.MESH_PASSWORD_FILE -> changes.outdate(SystemSettings.MESH);
      case MachineManifest.WITNESS_KEY_FILE -> changes.outdate(SystemSettings.WITNESS);
      default -> {}
    }
    changes.make("write " + file, () -> write(file, content));
  }

  private void write(Path file, byte[] content) throws IOException {
    PrivateFiles.update(file, content);
    host.handOver(file);
  }

  /** Sets the permissions, sets up the system, and reports which services are not yet running. */
  private Report finish(MachineManifest manifest, SystemChanges changes, List<String> notes)
      throws IOException, CommandFailure {
    if (!isDataRestricted(manifest)) {
      changes.make("give " + host.data() + " to the user " + host.user(), this::restrictData);
    }
    SystemSettings settings = SystemSettings.on(host, manifest);
    changes.apply(settings);
    boolean isRefused = false;
    List<String> explained = new ArrayList<>();
    for (Service service : Admission.signers(manifest.machine())) {
      Admission.State state = Admission.of(host.data(), service).state();
      isRefused |= state == Admission.State.REFUSED;
      if (state != Admission.State.ADMITTED && state != Admission.State.NOT_INSTALLED) {
        notes.add(whyOff(manifest, service, state));
        explained.add(SystemSettings.unitOf(service));
      }
    }
    for (String unit : changes.descriptions().isEmpty() ? settings.units() : List.<String>of()) {
      if (!explained.contains(unit) && !changes.query("is-active", unit).equals("active")) {
        notes.add(
            "%1$s is not running yet. To see why, run: sudo journalctl -e -u %1$s".formatted(unit));
      }
    }
    settings
        .renamedRadios()
        .forEach((name, old) ->
            notes.add("The radio %s is used, and renamed to %s.".formatted(old, name)));
    notes.addAll(new HostWarnings(host, manifest).network(settings));
    return new Report(changes.descriptions(), List.copyOf(notes), isRefused);
  }

  private static String whyOff(MachineManifest manifest, Service service, Admission.State state) {
    List<String> witnesses =
        Admission.witnesses(manifest).stream().map(each -> each.name()).toList();
    if (!hasKey(manifest, service.directory())) {
      return "%s stays off until it has a key. Run: sudo meshpay site replace %s.zip"
          .formatted(service.directory(), manifest.name());
    }
    if (state == Admission.State.CLAIMING) {
      return "%s starts by itself once %s of these machines are installed and switched on: %s."
          .formatted(service.directory(), witnesses.size() / 2 + 1, String.join(", ", witnesses));
    }
    return ("%s stays off, because its key has been installed before. If the first machine still"
            + " exists, run \"meshpay site install --undo\" here. Otherwise see \"Replacing a"
            + " machine\" in docs/event/restore.md.")
        .formatted(service.directory());
  }

  private boolean isDataRestricted(MachineManifest manifest) throws IOException {
    List<Path> paths = new ArrayList<>(List.of(host.data()));
    manifest.files().forEach(entry -> paths.add(host.data().resolve(entry.path())));
    for (Service service : manifest.machine().services()) {
      Path directory = host.data().resolve(service.directory());
      paths.addAll(
          List.of(
              directory,
              directory.resolve(Admission.INSTALLATION),
              directory.resolve(Admission.ADMITTED)));
    }
    for (Path path : paths) {
      // A service rewrites its committee file, which is public, with the permissions of its choice.
      if (Files.exists(path)
          && (!Files.getOwner(path).getName().equals(host.user())
              || (FilePermissions.isOpenToOthers(path) && !path.endsWith("committee.json")))) {
        return false;
      }
    }
    return host.foreignFiles(manifest).isEmpty();
  }

  void restrictData() throws IOException {
    host.run("chown", "-R", host.user() + ":", host.data() + "/.");
    host.run("chmod", "-R", "go=", host.data() + "/.");
    host.run("sync", "--file-system", host.data());
  }
}
