package io.meshpay.site.setup.close;

import com.google.crypto.tink.subtle.Bytes;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.command.file.OwnerOnlyFiles;
import io.meshpay.command.file.PrivateFiles;
import io.meshpay.command.file.StagedDirectory;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.site.setup.bundle.CheckedZip;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.Machine;
import io.meshpay.site.setup.bundle.MachineManifest.Role;
import io.meshpay.site.setup.install.BackupCipher;
import io.meshpay.site.setup.install.EncryptedZip;
import io.meshpay.site.setup.install.LinuxHost;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The directory, usually on a USB disk, that carries the closed machines to the refund host. It has
 * an archive for each machine, and claims that keep two machines from using one name.
 *
 * <p>The archives are encrypted like backups. Only the gateway's machine has the site secret, so it
 * leaves the public key on the disk for the others. They verify it with the witness key, because a
 * key that was swapped on the disk would get them to hand their data to a stranger.
 *
 * @param key the site secret or the desk machine's bundle, which decrypts the archives
 */
public record HandoverDisk(Path directory, @Nullable Path key) {
  private static final String PUBLIC_KEY_FILE = "site.public-key";
  private static final int PUBLIC_KEY_BYTES = 32;
  private static final String SUFFIX = ".closed.zip";
  private static final CheckedZip ZIP =
      new CheckedZip(
          "meshpay-site-handover 1",
          "((authority|gateway|web)-\\d+/(\\w[\\w.-]*/)*)?\\w[\\w.-]*",
          "a closed machine");
  private static final EncryptedZip ENCRYPTED = new EncryptedZip("meshpay-site-handover 2", ZIP);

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

  /** Returns the site's public key from the disk, or else that of {@link #key}. */
  byte[] publicKey(byte[] witnessKey) throws IOException, CommandFailure {
    Path file = directory.resolve(PUBLIC_KEY_FILE);
    byte[] stored = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    byte[] publicKey = Arrays.copyOf(stored, PUBLIC_KEY_BYTES);
    if (MessageDigest.isEqual(stored, authenticated(publicKey, witnessKey))) {
      return publicKey;
    }
    if (key == null) {
      throw CommandFailure.refused(
          "NO_KEYS",
          ("nothing was changed: %s is missing, damaged or of another site, so the data cannot be"
                  + " encrypted. Repeat this command on the desk machine first; if that is lost, add"
                  + " --key with its bundle, or with keys/site.secret from the organiser's directory")
              .formatted(file));
    }
    return BackupCipher.read(key).publicKey();
  }

  void writePublicKey(byte[] publicKey, byte[] witnessKey) throws IOException {
    DurableFiles.replace(directory.resolve(PUBLIC_KEY_FILE), authenticated(publicKey, witnessKey));
  }

  private static byte[] authenticated(byte[] publicKey, byte[] witnessKey) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(witnessKey, mac.getAlgorithm()));
      mac.update(PUBLIC_KEY_FILE.getBytes(StandardCharsets.US_ASCII));
      return Bytes.concat(publicKey, mac.doFinal(publicKey));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has HMAC-SHA-256", e);
    }
  }

  /** Writes an archive that release 1.3.0 can read. */
  void writeUnencrypted(String machine, Map<String, Path> files) throws IOException {
    ZIP.write(archive(machine), files);
  }

  /**
   * @param work a path on the machine's own disk, which is deleted afterwards
   */
  void write(String machine, Map<String, Path> files, byte[] publicKey, Path work)
      throws IOException {
    StagedDirectory.deleteTree(work);
    OwnerOnlyFiles.createDirectory(work);
    try {
      ENCRYPTED.write(archive(machine), files, Set.of(), publicKey, work);
    } finally {
      StagedDirectory.deleteTree(work);
    }
  }

  /** Unpacks and verifies a machine's archive, and returns its manifest. */
  MachineManifest extract(String machine, Path target) throws IOException {
    var _ =
        ENCRYPTED.extract(
            archive(machine),
            target,
            List.of(MachineManifest.FILE),
            "Run \"meshpay site close\" on %s again".formatted(machine),
            key);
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
