package io.meshpay.cluster.change;

import io.meshpay.cluster.log.ReplicatedFiles;
import io.meshpay.core.change.member.ChangeFiles;
import io.meshpay.core.change.member.ChangeStorage;
import io.meshpay.state.disk.ReadableDisk;
import io.meshpay.state.disk.ReadableFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The files of a committee change on the primary. A write returns once a majority of shard 0's
 * replicas has it, so whatever the participant signs afterwards is known to every later primary.
 *
 * <p>A failed write may still be committed, which the participant's memory would not reflect. All
 * later writes therefore fail too, and the next primary reads the outcome from the files.
 *
 * <p>The opening of the current epoch precedes its Raft groups. Its blobs are read from the
 * machine's own change directory.
 */
final class ReplicatedChangeStorage implements ChangeStorage {
  /** Large files are written in pieces that do not delay Raft's heartbeats. */
  static final int PIECE_BYTES = 1 << 20;

  /** While a file with this suffix exists, the file without it is incomplete. */
  private static final String PARTIAL = ".partial";

  private final ReplicatedFiles files;
  private final ReadableDisk local;
  private final long epoch;
  private final Waiter waiter;
  private volatile boolean hasFailed;

  ReplicatedChangeStorage(ReplicatedFiles files, ReadableDisk local, long epoch, Waiter waiter) {
    this.files = files;
    this.local = local;
    this.epoch = epoch;
    this.waiter = waiter;
  }

  @Override
  public void write(String name, byte[] bytes) throws IOException {
    if (bytes.length <= PIECE_BYTES) {
      commit(() -> files.put(name, bytes));
      return;
    }
    // Only blobs are this large. They are named by their hash, so none is ever replaced.
    commit(() -> files.put(name + PARTIAL, new byte[0]));
    for (int offset = 0; offset < bytes.length; offset += PIECE_BYTES) {
      int from = offset;
      byte[] piece = Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + PIECE_BYTES));
      commit(() -> files.write(name, from, piece));
    }
    commit(() -> files.delete(name + PARTIAL));
  }

  /** Deletes a replicated file. Each machine deletes its own obsolete files. */
  @Override
  public void delete(String name) throws IOException {
    if (isReplicated(name)) {
      commit(() -> files.delete(name));
    }
  }

  private void commit(Supplier<CompletableFuture<Void>> change) throws IOException {
    waiter.requireOpen();
    if (hasFailed) {
      throw new IOException("this machine no longer leads shard 0");
    }
    try {
      var _ = waiter.await(change.get());
    } catch (IOException e) {
      hasFailed = true;
      throw e;
    }
  }

  private boolean isReplicated(String name) {
    long owner = ChangeFiles.epochOf(name);
    return owner >= epoch && owner != Long.MAX_VALUE;
  }

  @Override
  public ReadableFile openToRead(String name) throws IOException {
    if (!exists(name)) {
      throw new NoSuchFileException(name);
    }
    return (isReplicated(name) ? files.disk() : local).openToRead(name);
  }

  @Override
  public boolean exists(String name) throws IOException {
    if (!isReplicated(name)) {
      return ChangeFiles.epochOf(name) < epoch && local.exists(name);
    }
    return !name.endsWith(PARTIAL)
        && files.disk().exists(name)
        && !files.disk().exists(name + PARTIAL);
  }

  @Override
  public List<String> list() throws IOException {
    Set<String> names = new TreeSet<>(files.disk().list());
    names.addAll(local.list());
    List<String> visible = new ArrayList<>();
    for (String name : names) {
      if (exists(name)) {
        visible.add(name);
      }
    }
    return visible;
  }
}
