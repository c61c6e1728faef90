package io.meshpay.cluster.log;

import io.meshpay.cluster.log.LogEntry.FileChange;
import io.meshpay.pipeline.commit.NotLeaderException;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.DiskFile;
import io.meshpay.state.disk.ReadableDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The replicated files of one leadership. One change is in flight at a time, so that a lost
 * proposal cannot leave a gap in the sequence.
 */
final class LeaderFiles implements ReplicatedFiles {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9._-]{0,199}");
  private static final String DRAFT = "replicated.draft";
  private static final int WAITING_MAX = 4096;

  private record Waiting(FileChange change, CompletableFuture<Void> done) {}

  private final long fencingToken;
  private final ReadableDisk disk;
  private final Consumer<byte[]> propose;
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private volatile boolean hasEnded;

  LeaderFiles(long fencingToken, ReadableDisk disk, Consumer<byte[]> propose) {
    this.fencingToken = fencingToken;
    this.disk = disk;
    this.propose = propose;
  }

  /** Applies a committed change durably. Every replica calls this. */
  static void apply(FileChange change, Disk disk) throws IOException {
    if (change.offset() == FileChange.DELETE) {
      disk.delete(change.name());
      return;
    }
    boolean isReplacement = change.offset() == FileChange.REPLACE;
    String name = isReplacement ? DRAFT : change.name();
    if (isReplacement) {
      disk.delete(DRAFT);
    }
    try (DiskFile file = disk.exists(name) ? disk.open(name) : disk.create(name, 0)) {
      file.writeFully(ByteBuffer.wrap(change.bytes()), isReplacement ? 0 : change.offset());
      file.force();
    }
    if (isReplacement) {
      disk.rename(DRAFT, change.name());
    }
  }

  @Override
  public ReadableDisk disk() {
    return disk;
  }

  @Override
  public boolean hasEnded() {
    return hasEnded;
  }

  @Override
  public CompletableFuture<Void> put(String name, byte[] bytes) {
    return submit(name, FileChange.REPLACE, bytes);
  }

  @Override
  public CompletableFuture<Void> write(String name, long offset, byte[] bytes) {
    if (offset < 0) {
      throw new IllegalArgumentException("negative offset " + offset);
    }
    return submit(name, offset, bytes);
  }

  @Override
  public CompletableFuture<Void> delete(String name) {
    return submit(name, FileChange.DELETE, new byte[0]);
  }

  private CompletableFuture<Void> submit(String name, long offset, byte[] bytes) {
    // An entry that cannot be applied would stop every replica.
    if (!NAME.matcher(name).matches() || name.equals(DRAFT) || bytes.length > CHANGE_BYTES_MAX) {
      throw new IllegalArgumentException(
          "cannot replicate %d bytes as %s".formatted(bytes.length, name));
    }
    Waiting added =
        new Waiting(new FileChange(fencingToken, name, offset, bytes), new CompletableFuture<>());
    boolean isFirst;
    synchronized (this) {
      if (hasEnded) {
        return CompletableFuture.failedFuture(new NotLeaderException());
      }
      if (waiting.size() == WAITING_MAX) {
        throw new IllegalStateException("more than " + WAITING_MAX + " file changes are waiting");
      }
      isFirst = waiting.isEmpty();
      waiting.add(added);
    }
    if (isFirst) {
      propose.accept(added.change().encode());
    }
    return added.done();
  }

  /** Completes the change in flight, and proposes the next. */
  void onApplied() {
    Waiting applied;
    Waiting next;
    synchronized (this) {
      applied = waiting.poll();
      next = waiting.peek();
    }
    if (next != null) {
      propose.accept(next.change().encode());
    }
    if (applied != null) {
      applied.done().complete(null);
    }
  }

  /** Fails all waiting and future changes. */
  void end() {
    List<Waiting> failed;
    synchronized (this) {
      hasEnded = true;
      failed = List.copyOf(waiting);
      waiting.clear();
    }
    failed.forEach(each -> each.done().completeExceptionally(new NotLeaderException()));
  }
}
