package io.meshpay.state.disk;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.File;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;

/** Calls functions of the C library that take a file descriptor, which Java does not expose. */
final class NativeFile {
  static final boolean IS_SUPPORTED = System.getProperty("os.name").equals("Linux");

  private static final int READ_WRITE = 2;

  private static final int POSIX_FADV_DONTNEED = 4;

  private NativeFile() {}

  /** Drops the clean pages of a file from the page cache (posix_fadvise(2)). Best effort. */
  static void evict(File file) {
    if (!IS_SUPPORTED) {
      return;
    }
    MethodHandle advise =
        function(
            "posix_fadvise",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));
    try {
      var _ =
          call(
              file,
              descriptor -> (int) advise.invokeExact(descriptor, 0L, 0L, POSIX_FADV_DONTNEED));
    } catch (IOException removed) {
      // The file was archived or deleted in the meantime.
    }
  }

  @FunctionalInterface
  interface Call<T> {
    T on(int descriptor) throws Throwable;
  }

  /** Opens a file for reading and writing, makes the call, and closes the file. */
  static <T> T call(File file, Call<T> call) throws IOException {
    MethodHandle open =
        function(
            "open",
            FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
            Linker.Option.firstVariadicArg(2));
    MethodHandle close = function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    try (Arena arena = Arena.ofConfined()) {
      int descriptor = (int) open.invokeExact(arena.allocateFrom(file.getPath()), READ_WRITE);
      if (descriptor < 0) {
        throw new IOException("cannot open " + file + " for writing");
      }
      try {
        return call.on(descriptor);
      } finally {
        int _ = (int) close.invokeExact(descriptor);
      }
    } catch (IOException | RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException(e);
    }
  }

  static MethodHandle function(String name, FunctionDescriptor shape, Linker.Option... options) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), shape, options);
  }
}
