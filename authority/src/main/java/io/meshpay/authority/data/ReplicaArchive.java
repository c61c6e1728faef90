package io.meshpay.authority.data;

import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@code journal.archive} that belongs to one replica of a cluster.
 *
 * <p>Replicas end their segments at different positions and salt them differently, so the segments
 * of two replicas never form one journal. Each replica therefore has an {@link ArchiveDirectory} of
 * its own, {@code replicas/NAME}, whose partly random name it stores in its directory. Copying a
 * shard from another machine replaces that directory, and so starts a new archive.
 *
 * @param root the configured archive, which several machines may share
 * @param data the machine's data directory
 * @param folder the replica's archive directory, which need not exist yet
 */
public record ReplicaArchive(Path root, Path data, Path folder) {
  static final String NAME_FILE = "archive-name";

  /** In the data directory: the archive has had {@link #REPLICAS}, unlike an empty mount point. */
  private static final String USED_FILE = "archive-used";

  private static final String REPLICAS = "replicas";
  private static final String NAME = "[a-z0-9-]+-[0-9a-f]{16}";

  /**
   * Returns a replica's archive, and names it if it is new. The archive need not be mounted.
   *
   * @param label the start of a new name, from a-z, 0-9 and -
   */
  public static ReplicaArchive of(Path root, Path data, Path replica, String label)
      throws IOException {
    Path folder = named(root, replica);
    if (folder == null) {
      String name = label + "-" + HexFormat.of().toHexDigits(new SecureRandom().nextLong());
      Files.deleteIfExists(replica.resolve(ArchiveIdentity.FILE));
      DurableFiles.replace(replica.resolve(NAME_FILE), name + "\n");
      folder = root.resolve(REPLICAS).resolve(name);
    }
    return new ReplicaArchive(root, data, folder);
  }

  /** Returns null for a damaged name too, because a new archive is always safe. */
  private static @Nullable Path named(Path root, Path replica) throws IOException {
    Path file = replica.resolve(NAME_FILE);
    String name =
        Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1).strip() : "";
    return name.matches(NAME) ? root.resolve(REPLICAS).resolve(name) : null;
  }

  /**
   * Returns where the archived segments of a replica or of its backup belong, or null.
   *
   * @param beforeConversion where a single machine archives this epoch, which may have ended before
   *     the member became a cluster
   */
  public static @Nullable Path find(Path root, Path replica, Path beforeConversion)
      throws IOException {
    Path folder = named(root, replica);
    try {
      return folder == null && hasIdentity(beforeConversion) ? beforeConversion : folder;
    } catch (ArchiveUnavailableException hung) {
      return beforeConversion; // Its readers tolerate a missing archive.
    }
  }

  /** Refuses an archive that has never existed. One that is only unmounted is accepted. */
  public static void requireCreated(Path root, Path data) throws OperatorException, IOException {
    if (!Files.exists(data.resolve(USED_FILE))
        && !ArchiveMount.foreground(root).call(() -> Files.isDirectory(root))) {
      throw OperatorException.configuration(
          "archive %s does not exist: create the directory on the intended disk".formatted(root));
    }
  }

  /** Returns whether the replica's directory names its owner, as it must before it has segments. */
  public boolean isInitialised() throws IOException {
    return hasIdentity(folder);
  }

  private static boolean hasIdentity(Path folder) throws IOException {
    return ArchiveMount.foreground(folder)
        .call(() -> Files.exists(folder.resolve(ArchiveIdentity.FILE)));
  }

  /**
   * Creates the replica's directory unless it exists.
   *
   * @throws IOException also if the archive is not mounted
   */
  public void create() throws IOException {
    Path used = data.resolve(USED_FILE);
    Path required = Files.exists(used) ? root.resolve(REPLICAS) : root;
    ArchiveMount.foreground(root).run(() -> createIn(required));
    if (!Files.exists(used)) {
      Files.write(used, new byte[0]);
      DurableFiles.forceFolder(data);
    }
  }

  private void createIn(Path required) throws IOException {
    if (!Files.isDirectory(required)) {
      throw new ArchiveUnavailableException("archive " + required + " is missing: is it mounted?");
    }
    if (!Files.isDirectory(folder)) {
      // Other replicas may be doing the same, which these calls tolerate.
      Files.createDirectories(folder);
      DurableFiles.forceFolderOf(folder);
      DurableFiles.forceFolder(root);
    }
  }
}
