package io.meshpay.client.wallet;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory wallet disk with fault injection. Each mutating operation is a step, after which the
 * process can be killed. Synced data survives a {@link #crash}; other data may be lost or torn, as
 * determined by the seed. A {@link #kill} preserves everything that was written.
 *
 * <p>As on Linux, data that an fsync failed to write can still be read back, and no later fsync
 * writes it (Rebello et al., Can Applications Recover from fsync Failures?, USENIX ATC 2020).
 *
 * <p>Once the process has ended, every operation fails until {@link #startAgain}. Wallets opened by
 * that process must be discarded before then.
 */
public final class SimulatedWalletStorage implements WalletStorage {
  /**
   * Signals that the simulated process was killed. It is an error so that no exception handler
   * keeps running.
   */
  public static final class KilledError extends Error {
    private static final long serialVersionUID = 1L;

    KilledError() {
      super("simulated: the process was killed");
    }
  }

  private static final int NEVER = Integer.MAX_VALUE;

  /**
   * The space charged for a document, whatever its length. The real length depends on a random
   * number from Tink, which would make runs irreproducible.
   */
  private static final int DOCUMENT_SIZE_BYTES = 4096;

  private final SplittableRandom random;

  private byte @Nullable [] document;
  private byte @Nullable [] documentOnDisk;
  private boolean isRenameUnsynced;
  private byte @Nullable [] next;
  private boolean isNextSynced;
  private byte[] history = new byte[0];
  private byte[] historyOnDisk = new byte[0];

  /** The history bytes that the next sync writes. */
  private final BitSet dirty = new BitSet();

  private boolean isLocked;
  private boolean hasEnded;
  private int steps;
  private int stepsUntilKill = NEVER;
  private int stepsUntilFailure = NEVER;
  private long bytesMax = Long.MAX_VALUE;

  public SimulatedWalletStorage(SplittableRandom random) {
    this.random = random;
  }

  /**
   * Returns the number of steps so far, an upper bound for {@link #killAfter} and {@link
   * #failAfter}.
   */
  public int steps() {
    return steps;
  }

  /**
   * Kills the process after this many more steps, at least one. The last step throws a {@link
   * KilledError}, and its write may be partial.
   */
  public void killAfter(int count) {
    stepsUntilKill = count;
  }

  /**
   * Lets this many more steps succeed. The next one throws an {@link IOException}, and later ones
   * succeed again.
   */
  public void failAfter(int count) {
    stepsUntilFailure = count;
  }

  /** Returns whether the failure set by {@link #failAfter} is still pending. */
  public boolean isToFail() {
    return stepsUntilFailure != NEVER;
  }

  /** Limits the total size of all files. A document counts as 4 KiB, whatever its contents. */
  public void limit(long newBytesMax) {
    bytesMax = newBytesMax;
  }

  /** Limits the capacity to the space in use, so that the disk is full. */
  public void fill() {
    limit(usedBytes());
  }

  /** Kills the process but not the machine, so everything written can still be read. */
  public void kill() {
    hasEnded = true;
  }

  /** Returns an image of what has been synced. */
  public SimulatedWalletStorage copy() {
    SimulatedWalletStorage copy = new SimulatedWalletStorage(random.split());
    copy.document = documentOnDisk;
    copy.documentOnDisk = documentOnDisk;
    copy.history = historyOnDisk.clone();
    copy.historyOnDisk = historyOnDisk.clone();
    return copy;
  }

  /** Simulates a power failure. */
  public void crash() {
    hasEnded = true;
    if (isRenameUnsynced && random.nextBoolean()) {
      documentOnDisk = document;
    }
    document = documentOnDisk;
    isRenameUnsynced = false;
    byte[] written = next;
    if (written != null && !isNextSynced) {
      next = part(written);
    }
    int first = dirty.nextSetBit(0);
    if (first >= 0) {
      writeOut(first + random.nextInt(dirty.length() - first + 1));
    }
    dirty.clear();
    history = historyOnDisk.clone();
  }

  /**
   * Starts a new process on a healthy disk with the surviving data. Ends the previous process if it
   * is still running.
   */
  public void startAgain() {
    hasEnded = false;
    isLocked = false;
    stepsUntilKill = NEVER;
    stepsUntilFailure = NEVER;
    bytesMax = Long.MAX_VALUE;
  }

  private void requireAlive() {
    if (hasEnded) {
      throw new KilledError();
    }
  }

  /** Starts a step, and returns whether it fails. */
  private boolean step() {
    requireAlive();
    steps++;
    boolean fails = stepsUntilFailure == 0;
    if (stepsUntilFailure != NEVER) {
      stepsUntilFailure = fails ? NEVER : stepsUntilFailure - 1;
    }
    if (stepsUntilKill != NEVER) {
      stepsUntilKill--;
    }
    return fails;
  }

  private void endStep(boolean fails) throws IOException {
    if (stepsUntilKill == 0) {
      kill();
      throw new KilledError();
    }
    if (fails) {
      throw new IOException("simulated: input/output error");
    }
  }

  /** Returns the bytes that a write stores: all of them, unless it is interrupted. */
  private byte[] written(byte[] bytes, boolean fails) {
    return fails || stepsUntilKill == 0 ? part(bytes) : bytes.clone();
  }

  private byte[] part(byte[] bytes) {
    return Arrays.copyOf(bytes, (int) (random.nextDouble() * (bytes.length + 1)));
  }

  private long usedBytes() {
    return usedBytes(document) + usedBytes(next) + history.length;
  }

  private static long usedBytes(byte @Nullable [] file) {
    return file == null ? 0 : DOCUMENT_SIZE_BYTES;
  }

  private void requireCapacity(long bytes) throws IOException {
    if (bytes > bytesMax) {
      throw new IOException("simulated: no space left on the disk");
    }
  }

  private void writeOut(int end) {
    if (historyOnDisk.length < end) {
      historyOnDisk = Arrays.copyOf(historyOnDisk, end);
    }
    for (int from = dirty.nextSetBit(0); from >= 0 && from < end; ) {
      int to = Math.min(end, dirty.nextClearBit(from));
      System.arraycopy(history, from, historyOnDisk, from, to - from);
      from = dirty.nextSetBit(to);
    }
  }

  @Override
  public String name() {
    return "memory.wallet";
  }

  @Override
  public void lock() throws WalletException {
    requireAlive();
    if (isLocked) {
      throw new WalletException(WalletException.Reason.BUSY, "in use");
    }
    isLocked = true;
  }

  @Override
  public boolean exists() {
    requireAlive();
    return document != null;
  }

  @Override
  public byte[] read() throws IOException {
    requireAlive();
    byte[] present = document;
    if (present == null) {
      throw new NoSuchFileException(name());
    }
    return present.clone();
  }

  @Override
  public void writeNext(byte[] bytes) throws IOException {
    boolean fails = step();
    requireCapacity(usedBytes(document) + DOCUMENT_SIZE_BYTES + history.length);
    next = written(bytes, fails);
    isNextSynced = false;
    endStep(fails);
  }

  @Override
  public void syncNext() throws IOException {
    boolean fails = step();
    isNextSynced = !fails;
    endStep(fails);
  }

  @Override
  public void replaceWithNext() throws IOException {
    boolean fails = step();
    byte[] replacement = next;
    if (replacement == null || !isNextSynced) {
      throw new AssertionError("replaced by what isn't durable");
    }
    if (!fails) {
      document = replacement;
      next = null;
      isRenameUnsynced = true;
    }
    endStep(fails);
  }

  @Override
  public void syncDirectory() throws IOException {
    boolean fails = step();
    if (isRenameUnsynced && !fails) {
      documentOnDisk = document;
    }
    isRenameUnsynced = false;
    endStep(fails);
  }

  @Override
  public long historyBytes() {
    requireAlive();
    return history.length;
  }

  @Override
  public int readHistory(long position, byte[] into, int length) {
    requireAlive();
    int available = (int) Math.max(0, Math.min(length, history.length - position));
    System.arraycopy(history, (int) position, into, 0, available);
    return available;
  }

  @Override
  public void appendHistory(byte[] bytes) throws IOException {
    boolean fails = step();
    requireCapacity(usedBytes() + bytes.length);
    byte[] added = written(bytes, fails);
    int end = history.length;
    history = Arrays.copyOf(history, end + added.length);
    System.arraycopy(added, 0, history, end, added.length);
    dirty.set(end, history.length);
    endStep(fails);
  }

  @Override
  public void rewriteHistory(long position, byte[] bytes) throws IOException {
    boolean fails = step();
    byte[] again = written(bytes, fails);
    System.arraycopy(again, 0, history, (int) position, again.length);
    dirty.set((int) position, (int) position + again.length);
    endStep(fails);
  }

  @Override
  public void syncHistory() throws IOException {
    boolean fails = step();
    if (!fails) {
      writeOut(history.length);
    }
    dirty.clear();
    endStep(fails);
  }

  @Override
  public void cutHistory(long bytes) throws IOException {
    boolean fails = step();
    if (!fails) {
      history = Arrays.copyOf(history, (int) bytes);
      historyOnDisk = Arrays.copyOf(historyOnDisk, (int) Math.min(historyOnDisk.length, bytes));
      dirty.clear((int) bytes, Integer.MAX_VALUE);
    }
    endStep(fails);
  }

  /**
   * Releases the lock. Does nothing if the process has ended, because its resources are already
   * released.
   */
  @Override
  public void close() {
    if (!hasEnded) {
      isLocked = false;
    }
  }
}
