package io.meshpay.core.data;

import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.DiskFile;
import io.meshpay.state.disk.ReadableFile;
import io.meshpay.state.disk.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A machine's file system in memory, with one {@link SimulatedDisk} for each directory. */
public final class SimulatedDiskTree implements DiskTree {
  private static final int DRAFT_BYTES = 512;

  private final SplittableRandom random;
  private final Map<Path, SimulatedDisk> disks = new TreeMap<>();
  private final Set<Path> folders = new TreeSet<>();
  private final Map<Path, LockedFile> locks = new HashMap<>();
  private final Map<Path, Path> links = new HashMap<>();
  private Runnable beforeStep = () -> {};

  public SimulatedDiskTree(SplittableRandom random) {
    this.random = random;
  }

  /**
   * Sets an action that runs before each change of a directory, and before and after each fsync. To
   * kill the process there, it throws from then on, until {@link #kill} or {@link #crash} removes
   * it.
   */
  public void beforeStep(Runnable action) {
    beforeStep = action;
  }

  /** Returns a directory's disk, to inject faults. */
  public SimulatedDisk disk(Path folder) {
    return disks.computeIfAbsent(folder, _ -> observed(new SimulatedDisk(random.split())));
  }

  private SimulatedDisk observed(SimulatedDisk disk) {
    disk.duringForce(() -> beforeStep.run());
    return disk;
  }

  /** Makes {@link #target} resolve a path, as for a symbolic link. */
  public void link(Path link, Path target) {
    links.put(link, target);
  }

  /** Simulates a power loss. */
  public void crash() {
    disks.values().forEach(SimulatedDisk::crash);
    restart();
  }

  /** Simulates a process crash on a machine that keeps running. */
  public void kill() {
    disks.values().forEach(SimulatedDisk::kill);
    restart();
  }

  private void restart() {
    locks.clear();
    beforeStep = () -> {};
  }

  /** Returns an independent copy of all files, without locks. */
  public SimulatedDiskTree copy(SplittableRandom copyRandom) {
    SimulatedDiskTree copy = new SimulatedDiskTree(copyRandom);
    disks.forEach(
        (path, disk) -> copy.disks.put(path, copy.observed(disk.copy(copyRandom.split()))));
    copy.folders.addAll(folders);
    copy.links.putAll(links);
    return copy;
  }

  /** Replaces a directory and everything below it with that of a backup. */
  public void restore(SimulatedDiskTree backup, Path below) {
    Set<Path> paths = new TreeSet<>(disks.keySet());
    paths.addAll(backup.disks.keySet());
    paths.stream()
        .filter(path -> path.startsWith(below))
        .forEach(path -> disk(path).restore(backup.disk(path)));
    folders.removeIf(path -> path.startsWith(below));
    backup.folders.stream().filter(path -> path.startsWith(below)).forEach(folders::add);
  }

  /** Returns the contents of all files. */
  public Map<Path, ByteBuffer> contents() throws IOException {
    Map<Path, ByteBuffer> contents = new TreeMap<>();
    for (Path folder : List.copyOf(disks.keySet())) {
      for (String name : disk(folder).list()) {
        contents.put(folder.resolve(name), ByteBuffer.wrap(read(folder.resolve(name))));
      }
    }
    return contents;
  }

  @Override
  public Disk folder(Path folder) {
    return new ObservedFolder(disk(folder));
  }

  @Override
  public void createFolders(Path folder) {
    beforeStep.run();
    for (Path each = folder; each != null; each = each.getParent()) {
      folders.add(each);
    }
  }

  @Override
  public List<String> entries(Path folder) throws IOException {
    List<String> names = new ArrayList<>(disk(folder).list());
    folders.stream()
        .filter(each -> folder.equals(each.getParent()))
        .forEach(each -> names.add(name(each)));
    return names;
  }

  @Override
  public boolean exists(Path path) {
    return folders.contains(path) || isFile(path);
  }

  /** Throws {@link UncheckedIOException} if the disk has failed, rather than answer wrongly. */
  @Override
  public boolean isFile(Path path) {
    try {
      return parent(path).exists(name(path));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Path target(Path file) {
    return links.getOrDefault(file, file);
  }

  @Override
  public boolean isSameFile(Path first, Path second) {
    return target(first).equals(target(second));
  }

  @Override
  public byte[] read(Path file) throws IOException {
    try (ReadableFile opened = parent(file).openToRead(name(file))) {
      ByteBuffer bytes = ByteBuffer.allocate((int) opened.length());
      var _ = opened.readFully(bytes, 0);
      return bytes.array();
    }
  }

  @Override
  public void replace(Path file, byte[] content) throws IOException {
    Path draft = DurableFiles.draftOf(file);
    try (DiskFile opened = openOrCreate(draft, 0)) {
      opened.writeFully(ByteBuffer.wrap(content), 0);
      if (opened.length() > content.length) {
        opened.truncate(content.length);
      }
      opened.force();
    }
    parent(file).rename(name(draft), name(file));
  }

  @Override
  public void reserve(Path file) throws IOException {
    openOrCreate(DurableFiles.draftOf(file), DRAFT_BYTES).close();
  }

  /** Deletes a file if it exists. */
  public void discard(Path file) throws IOException {
    parent(file).delete(name(file));
  }

  @Override
  public @Nullable LockedFile tryLock(Path file) throws IOException {
    if (isLocked(file)) {
      return null;
    }
    LockedFile lock = new Lock(file, openOrCreate(file, 0));
    locks.put(file, lock);
    return lock;
  }

  @Override
  public boolean isLocked(Path file) {
    return locks.containsKey(file);
  }

  private DiskFile openOrCreate(Path file, int bytes) throws IOException {
    Disk parent = parent(file);
    return parent.exists(name(file)) ? parent.open(name(file)) : parent.create(name(file), bytes);
  }

  private Disk parent(Path file) {
    return folder(Objects.requireNonNull(file.getParent()));
  }

  private static String name(Path file) {
    return String.valueOf(file.getFileName());
  }

  private final class Lock implements LockedFile {
    private final Path path;
    private final DiskFile file;

    Lock(Path path, DiskFile file) {
      this.path = path;
      this.file = file;
    }

    @Override
    public byte[] read() throws IOException {
      return SimulatedDiskTree.this.read(path);
    }

    @Override
    public void write(byte[] content) throws IOException {
      beforeStep.run();
      file.writeFully(ByteBuffer.wrap(content), 0);
      file.force();
    }

    @Override
    public void close() throws IOException {
      locks.remove(path, this);
      file.close();
    }
  }

  private final class ObservedFolder implements Disk {
    private final SimulatedDisk disk;

    ObservedFolder(SimulatedDisk disk) {
      this.disk = disk;
    }

    @Override
    public DiskFile create(String name, long bytes) throws IOException {
      beforeStep.run();
      return disk.create(name, bytes);
    }

    @Override
    public void delete(String name) throws IOException {
      beforeStep.run();
      disk.delete(name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
      beforeStep.run();
      disk.rename(from, to);
    }

    @Override
    public DiskFile open(String name) throws IOException {
      return disk.open(name);
    }

    @Override
    public ReadableFile openToRead(String name) throws IOException {
      return disk.openToRead(name);
    }

    @Override
    public ReadableFile openUncached(String name) throws IOException {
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
}
