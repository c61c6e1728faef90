package io.meshpay.tools.site.install;

import io.meshpay.command.file.OwnerOnlyFiles;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.tools.site.bundle.MachineManifest;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * A site backup: a ZIP file with the layout of the data directory, and a version in its comment.
 */
final class BackupArchive {
  /** The consistent copy of the gateway's ledger. */
  static final String LEDGER = "ledger";

  private static final String FORMAT = "meshpay-site-backup 1";
  private static final String PATH = "((gateway|web)-\\d+/(\\w[\\w.-]*/)?)?\\w[\\w.-]*";

  private BackupArchive() {}

  /** Writes an archive atomically and durably. */
  static void write(Path archive, Map<String, Path> files) throws IOException {
    Path draft = DurableFiles.draftOf(archive);
    Files.deleteIfExists(draft);
    try {
      OwnerOnlyFiles.write(draft, new byte[0]);
      try (FileChannel channel = FileChannel.open(draft, StandardOpenOption.WRITE);
          OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel));
          ZipOutputStream zip = new ZipOutputStream(out)) {
        zip.setComment(comment(files.keySet()));
        zip.setLevel(Deflater.BEST_SPEED);
        for (Map.Entry<String, Path> file : files.entrySet()) {
          zip.putNextEntry(new ZipEntry(file.getKey()));
          Files.copy(file.getValue(), zip);
        }
        zip.finish();
        out.flush();
        channel.force(true);
      }
      DurableFiles.move(draft, archive);
      DurableFiles.forceFolderOf(archive);
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  /** ZIP has no checksum for the names of its files, so the comment holds one. */
  private static String comment(Collection<String> paths) {
    CRC32 checksum = new CRC32();
    checksum.update(String.join("\n", paths).getBytes(StandardCharsets.UTF_8));
    return FORMAT + " " + Long.toHexString(checksum.getValue());
  }

  /** Returns whether an archive can hold a file with this relative path. */
  static boolean accepts(String path) {
    return path.matches(PATH);
  }

  /** Unpacks and verifies an archive, and returns the relative paths of its files. */
  static List<String> extract(Path archive, Path directory) throws IOException {
    List<String> paths = new ArrayList<>();
    try (ZipFile zip = new ZipFile(archive.toFile())) {
      if (!comment(zip.stream().map(ZipEntry::getName).toList()).equals(zip.getComment())) {
        throw new ZipException("it is damaged, is not a site backup, or is from a newer MeshPay");
      }
      for (ZipEntry entry : zip.stream().toList()) {
        if (!accepts(entry.getName()) || paths.contains(entry.getName())) {
          throw new ZipException("it has an unexpected file");
        }
        Path file = directory.resolve(entry.getName());
        Files.createDirectories(file.resolveSibling(".").normalize());
        // ZipFile does not verify checksums.
        try (CheckedInputStream in =
            new CheckedInputStream(zip.getInputStream(entry), new CRC32())) {
          Files.copy(in, file);
          if (in.getChecksum().getValue() != entry.getCrc()) {
            throw new ZipException("the checksum of " + entry.getName() + " is wrong");
          }
        }
        paths.add(entry.getName());
      }
      if (!paths.containsAll(List.of(LEDGER, MachineManifest.FILE))) {
        throw new ZipException("it is incomplete");
      }
    } catch (ZipException | EOFException | IllegalArgumentException e) {
      throw new IOException(
          "cannot use %s: %s. Name an earlier backup with --number"
              .formatted(archive.getFileName(), e.getMessage()),
          e);
    }
    return paths;
  }
}
