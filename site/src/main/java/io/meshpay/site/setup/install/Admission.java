package io.meshpay.site.setup.install;

import io.meshpay.command.file.PrivateFiles;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.Link;
import io.meshpay.site.setup.bundle.MachineManifest.Machine;
import io.meshpay.site.setup.bundle.MachineManifest.Service;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/**
 * Whether this installation of an authority or gateway may use its key. The marker files are in the
 * service's directory, so they are lost together with its data. The unit starts only if {@value
 * #ADMITTED} exists, which {@link InstallationWitness} creates.
 *
 * <pre>
 * NOT_INSTALLED -beginClaim-> CLAIMING -refuse-> REFUSED
 * NOT_INSTALLED -markReplacement-> REPLACEMENT
 * any state -admit-> ADMITTED
 * any state -suspend-> REPLACEMENT
 * </pre>
 *
 * <p>The installer and a restore can also admit a service. The state is read from the files each
 * time, and ADMITTED takes precedence over every other marker.
 */
record Admission(Path directory) {
  static final String ADMITTED = "admitted";
  static final String INSTALLATION = "installation";
  static final String REFUSED = "refused";
  private static final String NO_CLAIM = "replacement";

  enum State {
    NOT_INSTALLED,
    /** It asks the witnesses to record its installation id. */
    CLAIMING,
    /** It still asks, but too many witnesses have recorded another installation. */
    REFUSED,
    /** The key was in use elsewhere, or the bundle has none, so it does not ask. */
    REPLACEMENT,
    ADMITTED
  }

  static Admission of(Path data, Service service) {
    return new Admission(data.resolve(service.directory()));
  }

  /** Returns the services that sign with a key of the committee. */
  static List<Service> signers(Machine machine) {
    return machine.servicesExcept("web");
  }

  /**
   * Returns whether an authority has its key here, and is in the newest committee that it knows.
   */
  static boolean isMember(Path data, Service authority) throws IOException {
    return of(data, authority).state() == State.ADMITTED
        && MachineManifest.namesOf(authority.readCommittee(data)).contains(authority.directory());
  }

  /** Returns the machines of which a majority must record an installation on this one. */
  static List<Machine> witnesses(MachineManifest manifest) {
    return manifest.machines().stream()
        .filter(_ -> manifest.network().link() != Link.LOOPBACK)
        .filter(each -> !each.name().equals(manifest.name()) && !signers(each).isEmpty())
        .toList();
  }

  State state() throws IOException {
    if (has(ADMITTED)) {
      return State.ADMITTED;
    }
    if (!has(INSTALLATION)) {
      return State.NOT_INSTALLED;
    }
    return id().isEmpty() ? State.REPLACEMENT : has(REFUSED) ? State.REFUSED : State.CLAIMING;
  }

  /** Returns the installation id to claim the key with; empty if there is none. */
  String id() throws IOException {
    String id =
        has(INSTALLATION)
            ? Files.readString(directory.resolve(INSTALLATION), StandardCharsets.ISO_8859_1).strip()
            : "";
    return id.matches(InstallationWitness.ID) ? id : "";
  }

  void beginClaim() throws IOException {
    write(INSTALLATION, UUID.randomUUID().toString());
  }

  void markReplacement() throws IOException {
    write(INSTALLATION, NO_CLAIM);
  }

  /** Keeps a service from starting until it is admitted again. */
  void suspend() throws IOException {
    markReplacement();
    Files.deleteIfExists(directory.resolve(ADMITTED));
    DurableFiles.forceFolder(directory);
  }

  void admit() throws IOException {
    write(ADMITTED, "This installation may use the key. Never copy this directory.");
  }

  void refuse() throws IOException {
    write(REFUSED, "Another installation has claimed the key.");
  }

  private boolean has(String marker) {
    return Files.exists(directory.resolve(marker));
  }

  private void write(String marker, String line) throws IOException {
    PrivateFiles.update(directory.resolve(marker), (line + "\n").getBytes(StandardCharsets.UTF_8));
  }
}
