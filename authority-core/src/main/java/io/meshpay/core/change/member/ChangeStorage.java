package io.meshpay.core.change.member;

import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.ReadableDisk;
import io.meshpay.state.disk.ReadableFile;
import java.io.IOException;
import java.util.List;

/**
 * The files of a member's committee changes: a local directory on a single machine, and replicated
 * files in a cluster. A change is durable when its call returns.
 */
public interface ChangeStorage extends ReadableDisk {
  /** Creates or replaces a file. Readers never see a part of it. */
  void write(String name, byte[] bytes) throws IOException;

  /** Deletes a file if it exists. */
  void delete(String name) throws IOException;

  /** Returns the storage in a local directory. */
  static ChangeStorage of(Disk disk) {
    return new ChangeStorage() {
      @Override
      public void write(String name, byte[] bytes) throws IOException {
        ChangeFiles.write(disk, name, bytes);
      }

      @Override
      public void delete(String name) throws IOException {
        disk.delete(name);
      }

      @Override
      public ReadableFile openToRead(String name) throws IOException {
        return disk.openToRead(name);
      }

      @Override
      public boolean exists(String name) throws IOException {
        return disk.exists(name);
      }

      @Override
      public List<String> list() throws IOException {
        return disk.list();
      }
    };
  }
}
