package io.meshpay.site.setup.bundle;

import io.meshpay.command.file.OwnerOnlyFiles;
import io.meshpay.protocol.file.DurableFiles;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * A kind of ZIP file that holds a copy of a machine's files, and whose damage is detected.
 *
 * @param format the name and version that the file's comment starts with
 * @param pathPattern the relative paths that it can hold
 * @param what the kind's name in messages
 */
public record CheckedZip(String format, String pathPattern, String what) {
  /** Writes an archive atomically and durably. */
  public void write(Path archive, Map<String, Path> files) throws IOException {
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
  private String comment(Collection<String> paths) {
    CRC32 checksum = new CRC32();
    checksum.update(String.join("\n", paths).getBytes(StandardCharsets.UTF_8));
    return format + " " + Long.toHexString(checksum.getValue());
  }

  /** Returns whether a file claims to be of this kind. */
  public boolean isKindOf(Path archive) throws IOException {
    try (ZipFile zip = new ZipFile(archive.toFile())) {
      return String.valueOf(zip.getComment()).startsWith(format + " ");
    } catch (ZipException | EOFException | IllegalArgumentException _) {
      return false;
    }
  }

  /** Returns whether an archive can hold a file with this relative path. */
  public boolean accepts(String path) {
    return path.matches(pathPattern);
  }

  /**
   * Unpacks and verifies an archive, and returns the relative paths of its files.
   *
   * @param required the files that it must have
   * @param remedy what to do if it is unusable
   */
  public List<String> extract(Path archive, Path directory, List<String> required, String remedy)
      throws IOException {
    try (ZipFile zip = new ZipFile(archive.toFile())) {
      List<String> paths = zip.stream().map(ZipEntry::getName).toList();
      if (!comment(paths).equals(zip.getComment())) {
        throw new ZipException("it is damaged, is not " + what + ", or is from a newer MeshPay");
      }
      if (!paths.stream().allMatch(this::accepts) || new HashSet<>(paths).size() < paths.size()) {
        throw new ZipException("it has an unexpected file");
      }
      if (!paths.containsAll(required)) {
        throw new ZipException("it is incomplete");
      }
      for (ZipEntry entry : zip.stream().toList()) {
        extract(zip, entry, directory.resolve(entry.getName()));
      }
      return paths;
    } catch (ZipException | EOFException | IllegalArgumentException e) {
      throw new IOException(
          "cannot use %s: %s. %s".formatted(archive.getFileName(), e.getMessage(), remedy), e);
    }
  }

  /** Returns one small file of an archive, verified; null if it has none of that name. */
  public static byte @Nullable [] read(Path archive, String path) throws IOException {
    try (ZipFile zip = new ZipFile(archive.toFile())) {
      ZipEntry entry = zip.getEntry(path);
      if (entry == null) {
        return null;
      }
      ByteArrayOutputStream content = new ByteArrayOutputStream();
      copy(zip, entry, content);
      return content.toByteArray();
    } catch (IllegalArgumentException e) {
      throw new IOException(archive.getFileName() + " is damaged", e);
    }
  }

  private static void extract(ZipFile zip, ZipEntry entry, Path file) throws IOException {
    Files.createDirectories(file.resolveSibling(".").normalize());
    try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE_NEW)) {
      copy(zip, entry, out);
    }
  }

  private static void copy(ZipFile zip, ZipEntry entry, OutputStream out) throws IOException {
    // ZipFile does not verify checksums.
    try (CheckedInputStream in = new CheckedInputStream(zip.getInputStream(entry), new CRC32())) {
      in.transferTo(out);
      if (in.getChecksum().getValue() != entry.getCrc()) {
        throw new ZipException("the checksum of " + entry.getName() + " is wrong");
      }
    }
  }
}
