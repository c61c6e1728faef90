package io.meshpay.state.disk;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/**
 * Turns a shared mapping of a file into a private one at the same address (Linux {@code mmap(2)},
 * {@code MAP_PRIVATE | MAP_FIXED}). Changed pages then stay in memory until {@link #save}. With a
 * shared mapping, the kernel writes a whole page back for every changed byte, again and again, and
 * every fsync on the same disk waits behind those writes.
 */
public final class PrivateMapping {
  private static final int PROT_READ_WRITE = 0x3;
  private static final int MAP_SHARED = 0x1;
  private static final int MAP_PRIVATE = 0x2;
  private static final int MAP_FIXED = 0x10;
  private static final int MAP_NORESERVE = 0x4000;

  /** A multiple of every page size. */
  private static final int CHUNK_BYTES = 1 << 16;

  private final File file;
  private final MemorySegment memory;

  private PrivateMapping(File file, MemorySegment memory) {
    this.file = file;
    this.memory = memory;
  }

  /**
   * Makes a mapping private, except for its last pages. They stay shared, because they may overlap
   * the mapping of a later extension of the file.
   *
   * @param address where the file's first {@code bytes} are mapped, shared and writable
   * @return null if the system does not support it or refuses; the mapping then stays shared
   */
  public static @Nullable PrivateMapping replace(File file, long address, long bytes)
      throws IOException {
    long length = (bytes / CHUNK_BYTES - 1) * CHUNK_BYTES;
    if (!NativeFile.IS_SUPPORTED || length <= 0) {
      return null;
    }
    MemorySegment memory = MemorySegment.ofAddress(address).reinterpret(length);
    if (map(file, memory, MAP_PRIVATE | MAP_NORESERVE)) {
      return new PrivateMapping(file, memory);
    }
    // A failed call may have removed the old mapping.
    if (!map(file, memory, MAP_SHARED)) {
      throw new IOException("cannot map " + file + " into memory");
    }
    return null;
  }

  private static boolean map(File file, MemorySegment memory, int flags) throws IOException {
    MethodHandle mmap =
        NativeFile.function(
            "mmap",
            FunctionDescriptor.of(
                ADDRESS, ADDRESS, JAVA_LONG, JAVA_INT, JAVA_INT, JAVA_INT, JAVA_LONG));
    return NativeFile.call(
        file,
        descriptor -> {
          MemorySegment mapped =
              (MemorySegment)
                  mmap.invokeExact(
                      memory,
                      memory.byteSize(),
                      PROT_READ_WRITE,
                      flags | MAP_FIXED,
                      descriptor,
                      0L);
          return mapped.address() == memory.address();
        });
  }

  /** Writes the changes to the file, without fsync. The memory must still be mapped. */
  public void save() throws IOException {
    ByteBuffer saved = ByteBuffer.allocateDirect(CHUNK_BYTES);
    try (RandomAccessFile opened = new RandomAccessFile(file, "rw")) {
      FileChannel channel = opened.getChannel();
      for (long offset = 0; offset < memory.byteSize(); offset += CHUNK_BYTES) {
        ByteBuffer current = memory.asSlice(offset, CHUNK_BYTES).asByteBuffer();
        channel.read(saved.clear(), offset);
        if (!current.equals(saved.flip())) {
          while (current.hasRemaining()) {
            channel.write(current, offset + current.position());
          }
        }
      }
    }
  }
}
