package io.meshpay.cluster.change;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cluster.log.ReplicatedFiles;
import io.meshpay.core.change.member.ChangeFiles;
import io.meshpay.core.change.member.ChangeStorage;
import io.meshpay.state.disk.ReadableDisk;
import io.meshpay.state.disk.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** Replicated files that commit at once, until the leadership ends. */
final class TestFiles implements ReplicatedFiles {
  private final ChangeStorage disk;
  private int changesLeft;
  private final boolean commitsLastChange;

  /**
   * @param changes the number of changes that succeed
   * @param commitsLastChange whether the change that fails is committed all the same
   */
  TestFiles(ChangeStorage disk, int changes, boolean commitsLastChange) {
    this.disk = disk;
    changesLeft = changes;
    this.commitsLastChange = commitsLastChange;
  }

  private interface Change {
    void apply() throws IOException;
  }

  /** Accepts changes again after the failure, which a caller must not rely on. */
  private CompletableFuture<Void> commit(Change change) {
    boolean fails = changesLeft-- == 0;
    try {
      if (!fails || commitsLastChange) {
        change.apply();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return fails
        ? CompletableFuture.failedFuture(new IOException("deposed"))
        : CompletableFuture.completedFuture(null);
  }

  @Override
  public ReadableDisk disk() {
    return disk;
  }

  @Override
  public CompletableFuture<Void> put(String name, byte[] bytes) {
    assertTrue(bytes.length <= CHANGE_BYTES_MAX);
    return commit(() -> disk.write(name, bytes));
  }

  @Override
  public CompletableFuture<Void> write(String name, long offset, byte[] bytes) {
    assertTrue(bytes.length <= CHANGE_BYTES_MAX);
    return commit(() -> {
      byte[] old =
          disk.exists(name) ? ChangeFiles.read(disk, name, 0, Integer.MAX_VALUE) : new byte[0];
      byte[] joined = Arrays.copyOf(old, Math.max(old.length, (int) offset + bytes.length));
      System.arraycopy(bytes, 0, joined, (int) offset, bytes.length);
      disk.write(name, joined);
    });
  }

  @Override
  public boolean hasEnded() {
    return false;
  }

  @Override
  public CompletableFuture<Void> delete(String name) {
    return commit(() -> disk.delete(name));
  }

  static ChangeStorage emptyDisk() {
    return ChangeStorage.of(new SimulatedDisk(new SplittableRandom(1)));
  }
}
