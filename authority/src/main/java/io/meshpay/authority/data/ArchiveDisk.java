package io.meshpay.authority.data;

import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.DiskFile;
import io.meshpay.state.disk.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A disk whose every call goes through an {@link ArchiveMount}. Reads and writes use buffers of
 * their own, because an abandoned call may continue while its caller reuses the original.
 */
record ArchiveDisk(ArchiveMount mount, Disk disk) implements Disk {
  @Override
  public DiskFile create(String name, long bytes) throws IOException {
    return new Writer(mount, mount.call(() -> disk.create(name, bytes)));
  }

  @Override
  public DiskFile open(String name) throws IOException {
    return new Writer(mount, mount.call(() -> disk.open(name)));
  }

  @Override
  public ReadableFile openToRead(String name) throws IOException {
    return new Reader(mount, mount.call(() -> disk.openToRead(name)));
  }

  @Override
  public ReadableFile openUncached(String name) throws IOException {
    return new Reader(mount, mount.call(() -> disk.openUncached(name)));
  }

  @Override
  public boolean exists(String name) throws IOException {
    return mount.call(() -> disk.exists(name));
  }

  @Override
  public List<String> list() throws IOException {
    return mount.call(disk::list);
  }

  @Override
  public void delete(String name) throws IOException {
    mount.run(() -> disk.delete(name));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    mount.run(() -> disk.rename(from, to));
  }

  private static class Reader implements ReadableFile {
    final ArchiveMount mount;
    private final ReadableFile file;

    Reader(ArchiveMount mount, ReadableFile file) {
      this.mount = mount;
      this.file = file;
    }

    @Override
    public long length() throws IOException {
      return mount.call(file::length);
    }

    @Override
    public int read(ByteBuffer into, long offset) throws IOException {
      ByteBuffer copy = ByteBuffer.allocate(into.remaining());
      int count = mount.call(() -> file.read(copy, offset));
      into.put(copy.flip());
      return count;
    }

    @Override
    public void close() throws IOException {
      mount.release(file);
    }
  }

  private static final class Writer extends Reader implements DiskFile {
    private final DiskFile writable;

    Writer(ArchiveMount mount, DiskFile writable) {
      super(mount, writable);
      this.writable = writable;
    }

    @Override
    public int write(ByteBuffer from, long offset) throws IOException {
      ByteBuffer copy = ByteBuffer.allocate(from.remaining()).put(from.duplicate()).flip();
      int count = mount.call(() -> writable.write(copy, offset));
      from.position(from.position() + count);
      return count;
    }

    @Override
    public void truncate(long bytes) throws IOException {
      mount.run(() -> writable.truncate(bytes));
    }

    @Override
    public void force() throws IOException {
      mount.run(writable::force);
    }
  }
}
