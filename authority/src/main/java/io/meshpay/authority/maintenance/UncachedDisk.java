package io.meshpay.authority.maintenance;

import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.ReadableDisk;
import io.meshpay.state.disk.ReadableFile;
import java.io.IOException;
import java.util.List;

/** A view of a directory whose files are read with {@link Disk#openUncached}. */
record UncachedDisk(Disk disk) implements ReadableDisk {
  @Override
  public ReadableFile openToRead(String name) throws IOException {
    return disk.openUncached(name);
  }

  @Override
  public boolean exists(String name) throws IOException {
    return disk.exists(name);
  }

  @Override
  public List<String> list() throws IOException {
    return disk.list();
  }
}
