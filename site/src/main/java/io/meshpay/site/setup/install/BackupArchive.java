package io.meshpay.site.setup.install;

import io.meshpay.command.file.StagedDirectory;
import io.meshpay.site.setup.bundle.CheckedZip;
import io.meshpay.site.setup.bundle.MachineManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A site backup: a ZIP file with the layout of the data directory, encrypted inside another one.
 * The outer file also has the {@link BackupCounter}, so the check for a rollback decrypts nothing.
 * Until an upgrade from 1.3.0 is finalized, a backup is only the inner file.
 */
final class BackupArchive {
  /** The consistent copy of the gateway's ledger. */
  static final String LEDGER = "ledger";

  static final CheckedZip ZIP =
      new CheckedZip(
          "meshpay-site-backup 1",
          "((gateway|web)-\\d+/(\\w[\\w.-]*/)?)?\\w[\\w.-]*",
          "a site backup");

  private static final CheckedZip ENVELOPE =
      new CheckedZip("meshpay-site-backup 2", "\\w[\\w.-]*", "a site backup");

  private static final String DATA_KEY = "key";
  private static final String CONTENTS = "contents";
  private static final String PLAIN = "plain.zip";
  private static final String REMEDY = "Name an earlier backup with --number";

  private BackupArchive() {}

  /**
   * Writes an encrypted backup. Its plaintext never reaches the backup disk.
   *
   * @param counter the name of the file that stays readable
   * @param work a directory on the machine's own disk
   */
  static void writeEncrypted(
      Path archive, Map<String, Path> files, String counter, BackupCipher cipher, Path work)
      throws IOException {
    ZIP.write(work.resolve(PLAIN), files);
    byte[] dataKey = cipher.encrypt(work.resolve(PLAIN), work.resolve(CONTENTS));
    Map<String, Path> outer = new TreeMap<>(files);
    outer.keySet().retainAll(Set.of(counter));
    outer.put(DATA_KEY, Files.write(work.resolve(DATA_KEY), dataKey));
    outer.put(CONTENTS, work.resolve(CONTENTS));
    ENVELOPE.write(archive, outer);
  }

  /**
   * Unpacks and verifies an archive, and returns the relative paths of its files.
   *
   * @param key the site secret or the desk machine's bundle; only an encrypted archive needs it
   */
  static List<String> extract(Path archive, Path directory, @Nullable Path key) throws IOException {
    List<String> required = List.of(LEDGER, MachineManifest.FILE);
    if (!ENVELOPE.isKindOf(archive)) {
      return ZIP.extract(archive, directory, required, REMEDY);
    }
    if (key == null) {
      throw new IOException(
          archive.getFileName()
              + " is encrypted. Add --key with the desk machine's bundle, or with keys/site.secret from the organiser's directory");
    }
    Path outer = directory.resolve(".envelope");
    try {
      var _ = ENVELOPE.extract(archive, outer, List.of(DATA_KEY, CONTENTS), REMEDY);
      byte[] dataKey = Files.readAllBytes(outer.resolve(DATA_KEY));
      BackupCipher.read(key).decrypt(dataKey, outer.resolve(CONTENTS), outer.resolve(PLAIN));
      return ZIP.extract(outer.resolve(PLAIN), directory, required, REMEDY);
    } catch (GeneralSecurityException e) {
      throw new IOException(
          "%s and %s belong to different sites. Name a backup and a key of this site"
              .formatted(archive.getFileName(), key),
          e);
    } finally {
      StagedDirectory.deleteTree(outer);
    }
  }
}
