package io.meshpay.site.setup.close;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.command.file.PrivateFiles;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.site.setup.bundle.CheckedZip;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.Machine;
import io.meshpay.site.setup.bundle.MachineManifest.Role;
import io.meshpay.site.setup.install.LinuxHost;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The directory, usually on a USB disk, that carries the closed machines to the refund host. It has
 * an archive for each machine, and claims that keep two machines from using one name.
 */
public record HandoverDisk(Path directory) {
  private static final String SUFFIX = ".closed.zip";
  private static final CheckedZip ZIP =
      new CheckedZip(
          "meshpay-site-handover 1",
          "((authority|gateway|web)-\\d+/(\\w[\\w.-]*/)*)?\\w[\\w.-]*",
          "a closed machine");

  /** Returns whether the refund host needs a machine. Any other one has only a web node. */
  public static boolean isNeeded(Machine machine) {
    return machine.has(Role.AUTHORITY) || machine.has(Role.GATEWAY);
  }

  /** Returns the names of the needed machines that are not on the disk. */
  public List<String> missing(MachineManifest site) {
    return site.machines().stream()
        .filter(each -> isNeeded(each) && !Files.exists(archive(each.name())))
        .map(Machine::name)
        .toList();
  }

  /** Returns the names of the machines on the disk. */
  List<String> machines() throws IOException {
    return LinuxHost.list(directory).stream()
        .map(file -> String.valueOf(file.getFileName()))
        .filter(name -> name.endsWith(SUFFIX))
        .map(name -> name.substring(0, name.length() - SUFFIX.length()))
        .filter(name -> name.matches(MachineManifest.MACHINE_NAME))
        .sorted()
        .toList();
  }

  static boolean accepts(String path) {
    return ZIP.accepts(path);
  }

  void write(String machine, Map<String, Path> files) throws IOException {
    ZIP.write(archive(machine), files);
  }

  /** Unpacks and verifies a machine's archive, and returns its manifest. */
  MachineManifest extract(String machine, Path target) throws IOException {
    var _ =
        ZIP.extract(
            archive(machine),
            target,
            List.of(MachineManifest.FILE),
            "Run \"meshpay site close\" on %s again".formatted(machine));
    return MachineManifest.read(target);
  }

  void requireDirectory() throws CommandFailure {
    if (!Files.isDirectory(directory)) {
      throw CommandFailure.input(
          "BAD_FILE",
          directory + " is not a directory; mount the USB disk, and name its directory");
    }
  }

  boolean isClaimed(String name) {
    return Files.exists(claimFile(name));
  }

  /**
   * Reserves a name on the disk for this machine.
   *
   * @param idFile holds this machine's random id, and is created if necessary
   * @return false if another machine has reserved the name
   */
  boolean claim(String name, Path idFile) throws IOException, CommandFailure {
    Path claim = claimFile(name);
    if (Files.exists(claim)) {
      return Files.exists(idFile) && Files.mismatch(claim, idFile) < 0;
    }
    if (!Files.exists(idFile)) {
      var _ =
          PrivateFiles.update(idFile, (UUID.randomUUID() + "\n").getBytes(StandardCharsets.UTF_8));
    }
    try {
      DurableFiles.replace(claim, Files.readAllBytes(idFile));
      return true;
    } catch (IOException e) {
      throw CommandFailure.input(
          "IO", "cannot write to %s: %s".formatted(directory, FailureText.describe(e)));
    }
  }

  private Path archive(String machine) {
    return directory.resolve(machine + SUFFIX);
  }

  private Path claimFile(String name) {
    return directory.resolve(name + ".claim");
  }
}
