package io.meshpay.core.change.member;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.DiskFile;
import io.meshpay.state.disk.ReadableDisk;
import io.meshpay.state.disk.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The files of the change directory. Each is named {@code EPOCH-KIND}, after the epoch that the
 * change ends, is written atomically, and ends with the SHA-256 of its contents unless it is a
 * blob.
 */
public final class ChangeFiles {
  static final String BALLOT = "ballot";
  static final String LINK = "link";
  static final String APPROVAL = "approval-";
  static final String BLOB = "blob-";

  /** Small I/O calls keep the JDK's temporary direct buffers small. */
  private static final int SLICE_BYTES = 256 * 1024;

  private static final int DOCUMENT_BYTES_MAX = 1024 * 1024;

  private ChangeFiles() {}

  public static String name(long epoch, String kind) {
    return epoch + "-" + kind;
  }

  /** Returns the epoch in a file's name, or {@link Long#MAX_VALUE} for a foreign file. */
  public static long epochOf(String name) {
    try {
      return Long.parseLong(name.substring(0, Math.max(0, name.indexOf('-'))));
    } catch (NumberFormatException foreign) {
      return Long.MAX_VALUE;
    }
  }

  public static boolean isTemporary(String name) {
    return name.endsWith(".tmp");
  }

  public static void writeDocument(ChangeStorage disk, String name, FieldWriter document)
      throws IOException {
    disk.write(name, document.fixed(BlobId.sha256(document.toBytes())).toBytes());
  }

  /** Returns null if the file does not exist, and throws if it is damaged. */
  public static <T> @Nullable T readDocument(
      ReadableDisk disk, String name, Function<FieldReader, T> read) throws IOException {
    if (!disk.exists(name)) {
      return null;
    }
    byte[] bytes = read(disk, name, 0, DOCUMENT_BYTES_MAX);
    byte[] contents = Arrays.copyOf(bytes, Math.max(0, bytes.length - Digest.BYTES));
    byte[] checksum = Arrays.copyOfRange(bytes, contents.length, bytes.length);
    if (!Arrays.equals(checksum, BlobId.sha256(contents).toBytes())) {
      throw new IOException("committee change file " + name + " is damaged: wrong checksum");
    }
    try {
      return FieldReader.parse(contents, "committee change file " + name, read);
    } catch (InvalidChangeException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  static void write(Disk disk, String name, byte[] bytes) throws IOException {
    String temporary = name + ".tmp";
    disk.delete(temporary);
    try (DiskFile file = disk.create(temporary, 0)) {
      for (int offset = 0; offset < bytes.length; offset += SLICE_BYTES) {
        int length = Math.min(SLICE_BYTES, bytes.length - offset);
        file.writeFully(ByteBuffer.wrap(bytes, offset, length), offset);
      }
      file.force();
    }
    disk.rename(temporary, name);
  }

  /** Reads from an offset to the end of the file, or {@code bytesMax} bytes if that is less. */
  public static byte[] read(ReadableDisk disk, String name, long from, int bytesMax)
      throws IOException {
    try (ReadableFile file = disk.openToRead(name)) {
      byte[] bytes = new byte[Math.clamp(file.length() - from, 0, bytesMax)];
      for (int offset = 0; offset < bytes.length; offset += SLICE_BYTES) {
        int length = Math.min(SLICE_BYTES, bytes.length - offset);
        if (file.readFully(ByteBuffer.wrap(bytes, offset, length), from + offset) < length) {
          throw new IOException("committee change file " + name + " is shorter than its length");
        }
      }
      return bytes;
    }
  }
}
