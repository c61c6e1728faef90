package io.meshpay.authority.maintenance;

import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * Overwrites and fsyncs one block beside the journal, on a thread of its own, because an fsync of
 * unchanged data need not reach the disk. The file has no name: with DELETE_ON_CLOSE, the JDK
 * unlinks it at once (UnixChannelFactory.open). One probe may run at a time.
 */
final class DiskProbe implements AutoCloseable {
  private static final int BLOCK_BYTES = 4_096;
  private static final long FULL_BYTES = 1 << 20;

  private final Path directory;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("disk-probe").factory());
  private @Nullable FileChannel file;

  DiskProbe(Path directory) {
    this.directory = directory;
  }

  /** Returns why the disk refuses writes, or the empty string. It never fails. */
  CompletableFuture<String> start() {
    return CompletableFuture.supplyAsync(this::write, thread);
  }

  private String write() {
    try {
      if (file == null) {
        file =
            FileChannel.open(
                directory.resolve("probe"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
      }
      var _ = file.write(ByteBuffer.allocate(BLOCK_BYTES), 0);
      file.force(false);
      return "";
    } catch (IOException e) {
      // The journal is preallocated, and reports by itself when a full disk stops votes.
      return directory.toFile().getUsableSpace() < FULL_BYTES && Files.isWritable(directory)
          ? ""
          : "the disk refuses writes: %s; repair it".formatted(FailureText.describe(e));
    }
  }

  /** Does not wait, because the disk may hang. */
  @Override
  public void close() {
    thread.execute(() -> {
      try (FileChannel _ = file) {
        file = null;
      } catch (IOException ignored) {
        // The file holds nothing.
      }
    });
    thread.shutdown();
  }
}
