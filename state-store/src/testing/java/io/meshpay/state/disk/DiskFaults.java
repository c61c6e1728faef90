package io.meshpay.state.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Makes chosen operations of real or simulated disks fail until the test lets them recover. Unlike
 * the faults of {@link SimulatedDisk}, a failed operation has no effect, and the others still work.
 * Any thread may change the faults.
 */
public final class DiskFaults {
  /** The kinds of operation that can fail. */
  public enum Operation {
    /** Opening, listing and reading files. */
    READ,
    CREATE,
    /** Writing to a file or truncating it. */
    WRITE,
    FORCE,
    RENAME,
    DELETE
  }

  @FunctionalInterface
  private interface Fault {
    void raise(Operation operation) throws IOException;
  }

  /** The number of errors that {@link #failAllWith} has caused. */
  public final AtomicInteger errors = new AtomicInteger();

  public final AtomicLong bytesRead = new AtomicLong();

  /** The free space that the disks report. It does not limit writes. */
  public volatile long reportedFreeBytes = Long.MAX_VALUE;

  private volatile Fault fault = _ -> {};

  /** Returns a view of a disk that is subject to these faults. */
  public Disk wrap(Disk disk) {
    return new FailingDisk(disk);
  }

  /** Makes exactly these operations throw an {@link IOException}. */
  public void fail(Operation... operations) {
    Set<Operation> failing = Set.of(operations);
    fault =
        operation -> {
          if (failing.contains(operation)) {
            throw new IOException("injected: " + operation + " failed");
          }
        };
  }

  /** Makes every operation throw an error of the JVM. */
  public void failAllWith(Error error) {
    fault =
        _ -> {
          errors.incrementAndGet();
          throw error;
        };
  }

  /** Lets every operation succeed again. */
  public void recover() {
    fault = _ -> {};
  }

  private final class FailingDisk implements Disk {
    private final Disk disk;

    FailingDisk(Disk disk) {
      this.disk = disk;
    }

    @Override
    public DiskFile create(String name, long bytes) throws IOException {
      fault.raise(Operation.CREATE);
      return new FailingFile(disk.create(name, bytes));
    }

    @Override
    public DiskFile open(String name) throws IOException {
      fault.raise(Operation.READ);
      return new FailingFile(disk.open(name));
    }

    @Override
    public ReadableFile openToRead(String name) throws IOException {
      fault.raise(Operation.READ);
      return new FailingReader(disk.openToRead(name));
    }

    @Override
    public boolean exists(String name) throws IOException {
      fault.raise(Operation.READ);
      return disk.exists(name);
    }

    @Override
    public List<String> list() throws IOException {
      fault.raise(Operation.READ);
      return disk.list();
    }

    @Override
    public boolean hasFreeSpace(long bytes) {
      return bytes <= reportedFreeBytes;
    }

    @Override
    public void delete(String name) throws IOException {
      fault.raise(Operation.DELETE);
      disk.delete(name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
      fault.raise(Operation.RENAME);
      disk.rename(from, to);
    }
  }

  private class FailingReader implements ReadableFile {
    private final ReadableFile file;

    FailingReader(ReadableFile file) {
      this.file = file;
    }

    @Override
    public long length() throws IOException {
      fault.raise(Operation.READ);
      return file.length();
    }

    @Override
    public int read(ByteBuffer into, long offset) throws IOException {
      fault.raise(Operation.READ);
      int bytes = file.read(into, offset);
      bytesRead.addAndGet(Math.max(0, bytes));
      return bytes;
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }

  private final class FailingFile extends FailingReader implements DiskFile {
    private final DiskFile writable;

    FailingFile(DiskFile writable) {
      super(writable);
      this.writable = writable;
    }

    @Override
    public int write(ByteBuffer from, long offset) throws IOException {
      fault.raise(Operation.WRITE);
      return writable.write(from, offset);
    }

    @Override
    public void truncate(long bytes) throws IOException {
      fault.raise(Operation.WRITE);
      writable.truncate(bytes);
    }

    @Override
    public void force() throws IOException {
      fault.raise(Operation.FORCE);
      writable.force();
    }
  }
}
