package io.meshpay.site.setup.bundle;

import io.meshpay.command.file.PrivateFiles;
import io.meshpay.protocol.value.Digest;
import io.meshpay.site.setup.bundle.MachineManifest.Entry;
import io.meshpay.site.setup.bundle.MachineManifest.Policy;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * The manifest and files of one machine. The manifest has the SHA-256 of every file, and {@code
 * machine.sha256} that of the manifest. The checksums detect damage, not forgery: a bundle holds
 * keys, so it must travel privately in any case. Equal contents give an identical ZIP file.
 */
public final class Bundle {
  private static final String CHECKSUM_FILE = "machine.sha256";
  private static final int FILES_MAX = 200;
  private static final int FILE_BYTES_MAX = 32 << 20;
  private static final LocalDateTime ENTRY_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

  /** Collects the files of a new bundle. */
  public static final class Builder {
    private final Map<String, Entry> entries = new TreeMap<>();
    private final Map<String, byte[]> contents = new TreeMap<>();

    public Builder add(String path, Policy policy, byte[] content) {
      if (content.length > FILE_BYTES_MAX) {
        throw new IllegalArgumentException(
            "%s is larger than the limit of %d bytes".formatted(path, FILE_BYTES_MAX));
      }
      entries.put(path, new Entry(path, policy, sha256(content)));
      contents.put(path, content.clone());
      return this;
    }

    public Builder add(String path, Policy policy, String text) {
      return add(path, policy, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the bundle, whose manifest lists the added files instead of its own. */
    public Bundle build(MachineManifest manifest) {
      return new Bundle(manifest.withFiles(new ArrayList<>(entries.values())), contents);
    }
  }

  private final MachineManifest manifest;
  private final Map<String, byte[]> contents;

  private Bundle(MachineManifest manifest, Map<String, byte[]> contents) {
    this.manifest = manifest;
    this.contents = Map.copyOf(contents);
  }

  /**
   * Reads a bundle and verifies all its checksums.
   *
   * @throws IOException if it is damaged, incomplete, or from a newer release
   */
  public static Bundle read(Path file) throws IOException {
    try (ZipFile zip = new ZipFile(file.toFile())) {
      byte[] json = read(zip, MachineManifest.FILE);
      if (!Arrays.equals(checksumLine(json), read(zip, CHECKSUM_FILE))) {
        throw new ZipException("the checksum of " + MachineManifest.FILE + " is wrong");
      }
      MachineManifest manifest = MachineManifest.parse(json, file.toString());
      if (manifest.files().size() > FILES_MAX || zip.size() != manifest.files().size() + 2) {
        throw new ZipException("its files are not those that its manifest lists");
      }
      Map<String, byte[]> contents = new TreeMap<>();
      for (Entry entry : manifest.files()) {
        byte[] content = read(zip, entry.path());
        if (!sha256(content).equals(entry.sha256())) {
          throw new ZipException("the checksum of " + entry.path() + " is wrong");
        }
        contents.put(entry.path(), content);
      }
      return new Bundle(manifest, contents);
    } catch (ZipException | EOFException | IllegalArgumentException e) {
      throw new IOException(
          "%s is damaged or is not a bundle (%s); copy it again from the directory bundles"
              .formatted(file, e.getMessage()));
    }
  }

  /** Returns whether a file is meant to be a bundle, even if it is a damaged one. */
  public static boolean isBundle(Path file) throws IOException {
    try (ZipFile zip = new ZipFile(file.toFile())) {
      return zip.getEntry(CHECKSUM_FILE) != null;
    } catch (ZipException _) {
      return false;
    }
  }

  private static byte[] read(ZipFile zip, String path) throws IOException {
    ZipEntry entry = zip.getEntry(path);
    if (entry == null) {
      throw new ZipException(path + " is missing");
    }
    try (InputStream in = zip.getInputStream(entry)) {
      return in.readNBytes(FILE_BYTES_MAX); // A longer file fails its checksum.
    }
  }

  public MachineManifest manifest() {
    return manifest;
  }

  /** Returns the contents of a file that the manifest lists. */
  public byte[] content(String path) {
    return Objects.requireNonNull(contents.get(path), path).clone();
  }

  /** Returns a digest of everything in the bundle. */
  public String digest() {
    return sha256(manifest.toJson());
  }

  /** Writes the ZIP file atomically and for its owner only, unless it is already the same. */
  public void write(Path file) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
      byte[] json = manifest.toJson();
      put(zip, MachineManifest.FILE, json);
      put(zip, CHECKSUM_FILE, checksumLine(json));
      for (Entry entry : manifest.files()) {
        put(zip, entry.path(), content(entry.path()));
      }
    }
    PrivateFiles.update(file, bytes.toByteArray());
  }

  private static void put(ZipOutputStream zip, String path, byte[] content) throws IOException {
    ZipEntry entry = new ZipEntry(path);
    entry.setTimeLocal(ENTRY_TIME);
    zip.putNextEntry(entry);
    zip.write(content);
  }

  /**
   * Writes the files into a directory according to their policies, for the current user only. The
   * manifest is written last.
   */
  public void unpack(Path directory) throws IOException {
    for (Entry entry : manifest.files()) {
      Path file = directory.resolve(entry.path());
      if (entry.policy() == Policy.REPLACE || !Files.exists(file)) {
        PrivateFiles.update(file, content(entry.path()));
      }
    }
    PrivateFiles.update(directory.resolve(MachineManifest.FILE), manifest.toJson());
  }

  /** Returns a line in the format of sha256sum. */
  private static byte[] checksumLine(byte[] json) {
    return (sha256(json) + "  " + MachineManifest.FILE + "\n").getBytes(StandardCharsets.UTF_8);
  }

  /** Returns a checksum in hexadecimal. */
  public static String sha256(byte[] content) {
    return Digest.of(Digest.newSha256().digest(content)).toHex();
  }
}
