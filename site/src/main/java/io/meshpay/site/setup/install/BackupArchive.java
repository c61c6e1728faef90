package io.meshpay.site.setup.install;

import io.meshpay.site.setup.bundle.CheckedZip;
import io.meshpay.site.setup.bundle.MachineManifest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A site backup: a ZIP file with the layout of the data directory. */
final class BackupArchive {
  /** The consistent copy of the gateway's ledger. */
  static final String LEDGER = "ledger";

  static final CheckedZip ZIP =
      new CheckedZip(
          "meshpay-site-backup 1",
          "((gateway|web)-\\d+/(\\w[\\w.-]*/)?)?\\w[\\w.-]*",
          "a site backup");

  private BackupArchive() {}

  /** Unpacks and verifies an archive, and returns the relative paths of its files. */
  static List<String> extract(Path archive, Path directory) throws IOException {
    return ZIP.extract(
        archive,
        directory,
        List.of(LEDGER, MachineManifest.FILE),
        "Name an earlier backup with --number");
  }
}
