package io.meshpay.authority.index;

import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.DiskFile;
import io.meshpay.state.disk.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory test disk whose bytes can be inspected and modified. It can reject all changes after
 * a given count, like a full disk, and {@link #crash} discards data that was not fsynced.
 */
final class HeapDisk implements Disk {
  private static final int SECTOR_BYTES = 512;

  private final Map<String, Content> files = new TreeMap<>();
  private int changesMax = Integer.MAX_VALUE;
  private boolean isFull;
  private long reportedFreeBytes = Long.MAX_VALUE;
  private int filesOpen;
  private @Nullable SplittableRandom lastChange;

  /**
   * Rejects all changes after the given number. The first rejected change may still take effect.
   */
  synchronized void stopAfter(int changes, SplittableRandom random) {
    changesMax = changes;
    lastChange = random;
  }

  /** Rejects every write that needs more space. */
  synchronized void fillUp() {
    isFull = true;
  }

  /** Sets the amount of free space that the disk reports. */
  synchronized void reportFreeSpace(long bytes) {
    reportedFreeBytes = bytes;
  }

  @Override
  public synchronized boolean hasFreeSpace(long bytes) {
    return bytes <= reportedFreeBytes;
  }

  /** Accepts changes again. */
  synchronized void resume() {
    changesMax = Integer.MAX_VALUE;
  }

  /** Randomly loses or keeps each unsynced sector, and accepts changes again. */
  synchronized void crash(SplittableRandom random) {
    for (Content content : files.values()) {
      content.crash(random);
    }
    filesOpen = 0;
    resume();
  }

  synchronized int filesOpen() {
    return filesOpen;
  }

  /** Returns the mutable bytes of a file. */
  synchronized byte[] bytes(String name) {
    Content content = files.get(name);
    if (content == null) {
      throw new IllegalArgumentException("no file " + name);
    }
    return content.bytes;
  }

  synchronized void replace(String name, byte[] bytes) {
    Content content = new Content();
    content.bytes = bytes;
    content.durable = bytes.clone();
    files.put(name, content);
  }

  @Override
  public synchronized DiskFile create(String name, long bytes) throws IOException {
    if (exists(name)) {
      throw new FileAlreadyExistsException(name);
    }
    boolean isRefused = isRefused();
    if (!isRefused || takesEffectAnyway()) {
      replace(name, new byte[(int) bytes]);
    }
    refuse(isRefused);
    return open(name);
  }

  @Override
  public synchronized DiskFile open(String name) throws IOException {
    Content content = files.get(name);
    if (content == null) {
      throw new NoSuchFileException(name);
    }
    filesOpen++;
    return new HeapFile(content);
  }

  @Override
  public ReadableFile openToRead(String name) throws IOException {
    return open(name);
  }

  @Override
  public synchronized boolean exists(String name) {
    return files.containsKey(name);
  }

  @Override
  public synchronized List<String> list() {
    return List.copyOf(files.keySet());
  }

  @Override
  public synchronized void delete(String name) throws IOException {
    boolean isRefused = isRefused();
    if (!isRefused || takesEffectAnyway()) {
      files.remove(name);
    }
    refuse(isRefused);
  }

  @Override
  public synchronized void rename(String from, String to) throws IOException {
    boolean isRefused = isRefused();
    if (!isRefused || takesEffectAnyway()) {
      Content content = files.remove(from);
      if (content == null) {
        throw new NoSuchFileException(from);
      }
      files.put(to, content);
    }
    refuse(isRefused);
  }

  private boolean isRefused() {
    return changesMax == 0 || changesMax-- == 0;
  }

  /** Returns whether the first rejected change takes effect anyway. */
  private boolean takesEffectAnyway() {
    SplittableRandom random = lastChange;
    lastChange = null;
    return random != null && random.nextBoolean();
  }

  private static void refuse(boolean isRefused) throws IOException {
    if (isRefused) {
      throw new IOException("No space left on device");
    }
  }

  /** A file's current contents and its durable contents. */
  private static final class Content {
    private byte[] bytes = new byte[0];
    private byte[] durable = new byte[0];

    void crash(SplittableRandom random) {
      byte[] after = bytes.clone();
      for (int start = 0; start < bytes.length; start += SECTOR_BYTES) {
        if (random.nextBoolean()) {
          for (int i = start; i < Math.min(start + SECTOR_BYTES, bytes.length); i++) {
            after[i] = i < durable.length ? durable[i] : 0;
          }
        }
      }
      int length = random.nextInt(durable.length, bytes.length + 1);
      bytes = Arrays.copyOf(after, length);
      durable = bytes.clone();
    }
  }

  private final class HeapFile implements DiskFile {
    private final Content content;
    private boolean isClosed;

    HeapFile(Content content) {
      this.content = content;
    }

    @Override
    public long length() throws IOException {
      synchronized (HeapDisk.this) {
        requireOpen();
        return content.bytes.length;
      }
    }

    @Override
    public int read(ByteBuffer into, long offset) throws IOException {
      synchronized (HeapDisk.this) {
        requireOpen();
        int count = Math.min(into.remaining(), content.bytes.length - (int) offset);
        if (count <= 0) {
          return -1;
        }
        // Return short reads at times, so that no caller relies on full reads.
        int given = count > 1 && offset % 3 == 1 ? count / 2 : count;
        into.put(content.bytes, (int) offset, given);
        return given;
      }
    }

    @Override
    public int write(ByteBuffer from, long offset) throws IOException {
      synchronized (HeapDisk.this) {
        requireOpen();
        refuse(isRefused());
        int count = from.remaining() > SECTOR_BYTES ? from.remaining() / 2 : from.remaining();
        int end = (int) offset + count;
        if (end > content.bytes.length) {
          refuse(isFull);
          content.bytes = Arrays.copyOf(content.bytes, end);
        }
        from.get(content.bytes, (int) offset, count);
        return count;
      }
    }

    @Override
    public void truncate(long bytes) throws IOException {
      synchronized (HeapDisk.this) {
        requireOpen();
        refuse(isRefused());
        content.bytes = Arrays.copyOf(content.bytes, (int) bytes);
      }
    }

    @Override
    public void force() throws IOException {
      synchronized (HeapDisk.this) {
        requireOpen();
        boolean isRefused = isRefused();
        if (!isRefused || takesEffectAnyway()) {
          content.durable = content.bytes.clone();
        }
        refuse(isRefused);
      }
    }

    @Override
    public void close() {
      synchronized (HeapDisk.this) {
        if (!isClosed) {
          isClosed = true;
          filesOpen--;
        }
      }
    }

    private void requireOpen() throws IOException {
      if (isClosed) {
        throw new IOException("closed");
      }
    }
  }
}
