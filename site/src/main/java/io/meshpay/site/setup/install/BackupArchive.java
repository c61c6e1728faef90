package io.meshpay.site.setup.install;

import io.meshpay.site.setup.bundle.CheckedZip;
import io.meshpay.site.setup.bundle.MachineManifest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
          "((gateway|web)-\\d+/(\\w[\\w.-]*/)?|authorities/(\\w[\\w.-]*/)*)?\\w[\\w.-]*",
          "a site backup");

  private static final EncryptedZip ENCRYPTED = new EncryptedZip("meshpay-site-backup 2", ZIP);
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
    ENCRYPTED.write(archive, files, Set.of(counter), cipher.publicKey(), work);
  }

  /**
   * Unpacks and verifies an archive, and returns the relative paths of its files.
   *
   * @param key the site secret or the desk machine's bundle; only an encrypted archive needs it
   */
  static List<String> extract(Path archive, Path directory, @Nullable Path key) throws IOException {
    return ENCRYPTED.extract(
        archive, directory, List.of(LEDGER, MachineManifest.FILE), REMEDY, key);
  }
}
