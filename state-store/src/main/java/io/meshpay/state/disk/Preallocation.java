package io.meshpay.state.disk;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.File;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.invoke.MethodHandle;

/**
 * Allocates all blocks of a sparse file with {@code posix_fallocate} (POSIX.1-2017). Memory-mapped
 * files need this: on a full disk, a write to an unallocated block kills the process with SIGBUS
 * instead of returning an error.
 *
 * <p>Filling the holes with zeros would avoid the native call. However, it would write the whole
 * file, and every journal fsync would be slower until the zeros reached the disk.
 */
public final class Preallocation {
  private static final int NO_SPACE = 28;
  private static final int DISK_QUOTA = 122;

  private Preallocation() {}

  /**
   * Allocates the holes of a file. Does nothing if the operating system or file system does not
   * support it.
   *
   * @throws IOException if there is no space
   */
  public static void fill(File file) throws IOException {
    if (!NativeFile.IS_SUPPORTED) {
      return;
    }
    MethodHandle allocate =
        NativeFile.function(
            "posix_fallocate", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG));
    long bytes = file.length();
    int error =
        NativeFile.call(file, descriptor -> (int) allocate.invokeExact(descriptor, 0L, bytes));
    if (error == NO_SPACE || error == DISK_QUOTA) {
      throw new IOException("No space left on device");
    }
  }
}
