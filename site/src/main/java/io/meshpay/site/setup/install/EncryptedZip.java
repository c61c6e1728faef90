package io.meshpay.site.setup.install;

import io.meshpay.command.file.StagedDirectory;
import io.meshpay.site.setup.bundle.CheckedZip;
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
 * A kind of ZIP file that holds another one, encrypted by the {@link BackupCipher}.
 *
 * @param format the name and version of the outer file
 */
public record EncryptedZip(String format, CheckedZip inner) {
  private static final String DATA_KEY = "key";
  private static final String CONTENTS = "contents";
  private static final String PLAIN = "plain.zip";

  private CheckedZip envelope() {
    return new CheckedZip(format, "\\w[\\w.-]*", inner.what());
  }

  /**
   * Writes an archive, whose plaintext never reaches the archive's disk.
   *
   * @param readable the files that the outer file holds too
   * @param work a directory on the machine's own disk
   */
  public void write(
      Path archive, Map<String, Path> files, Set<String> readable, byte[] publicKey, Path work)
      throws IOException {
    inner.write(work.resolve(PLAIN), files);
    byte[] dataKey = BackupCipher.encrypt(publicKey, work.resolve(PLAIN), work.resolve(CONTENTS));
    Map<String, Path> outer = new TreeMap<>(files);
    outer.keySet().retainAll(readable);
    outer.put(DATA_KEY, Files.write(work.resolve(DATA_KEY), dataKey));
    outer.put(CONTENTS, work.resolve(CONTENTS));
    envelope().write(archive, outer);
  }

  /**
   * Like {@link CheckedZip#extract}, for an encrypted archive or a bare inner one.
   *
   * @param key the site secret or the desk machine's bundle; only an encrypted archive needs it
   */
  public List<String> extract(
      Path archive, Path directory, List<String> required, String remedy, @Nullable Path key)
      throws IOException {
    if (!envelope().isKindOf(archive)) {
      return inner.extract(archive, directory, required, remedy);
    }
    if (key == null) {
      throw new IOException(
          archive.getFileName()
              + " is encrypted. Add --key with the desk machine's bundle, or with keys/site.secret from the organiser's directory");
    }
    Path outer = directory.resolve(".envelope");
    try {
      var _ = envelope().extract(archive, outer, List.of(DATA_KEY, CONTENTS), remedy);
      byte[] dataKey = Files.readAllBytes(outer.resolve(DATA_KEY));
      BackupCipher.read(key).decrypt(dataKey, outer.resolve(CONTENTS), outer.resolve(PLAIN));
      return inner.extract(outer.resolve(PLAIN), directory, required, remedy);
    } catch (GeneralSecurityException e) {
      throw new IOException(
          "%s and %s belong to different sites. Name %s and a key of this site"
              .formatted(archive.getFileName(), key, inner.what()),
          e);
    } finally {
      StagedDirectory.deleteTree(outer);
    }
  }
}
