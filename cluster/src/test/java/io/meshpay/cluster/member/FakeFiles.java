package io.meshpay.cluster.member;

import io.meshpay.cluster.log.ReplicatedFiles;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.disk.ReadableDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Replicated files in a local directory, whose changes commit when the test says so. */
final class FakeFiles implements ReplicatedFiles {
  private final Path folder;
  private final List<Runnable> uncommitted = new ArrayList<>();
  boolean isCommitting = true;
  boolean isDeposed;

  FakeFiles(Path folder) throws IOException {
    this.folder = Files.createDirectories(folder);
  }

  @Override
  public ReadableDisk disk() {
    try {
      return FileDisk.existing(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public CompletableFuture<Void> put(String name, byte[] bytes) {
    return write(name, 0, bytes);
  }

  @Override
  public CompletableFuture<Void> write(String name, long offset, byte[] bytes) {
    if (isDeposed) {
      return CompletableFuture.failedFuture(new IOException("deposed"));
    }
    CompletableFuture<Void> done = new CompletableFuture<>();
    uncommitted.add(() -> {
      try (FileChannel file =
          FileChannel.open(
              folder.resolve(name), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
        file.write(ByteBuffer.wrap(bytes), offset);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      done.complete(null);
    });
    if (isCommitting) {
      commit();
    }
    return done;
  }

  @Override
  public boolean hasEnded() {
    return isDeposed;
  }

  @Override
  public CompletableFuture<Void> delete(String name) {
    throw new AssertionError("the member services delete nothing");
  }

  void commit() {
    while (!uncommitted.isEmpty()) {
      uncommitted.removeFirst().run();
    }
  }
}
