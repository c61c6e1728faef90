package io.meshpay.load.machine;

import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits the CPU time of processes, each in a Linux control group of its own. The files are those
 * of the kernel's Documentation/scheduler/sched-bwc.rst for cgroup v1, and of
 * admin-guide/cgroup-v2.rst. Thread-safe.
 */
public final class CpuQuota implements AutoCloseable {
  /** Less would leave a machine no time beside its timers. */
  public static final double CORES_MIN = 0.1;

  /**
   * A process that has used its quota waits for the next period, so the default of 100 ms is too
   * long. Shorter periods inflate the cost, because each one begins with cold caches.
   */
  private static final long PERIOD_MICROS = 20_000;

  private static final Path MOUNT = Path.of("/sys/fs/cgroup");
  private static final String PROCESSES = "cgroup.procs";
  private static final AtomicInteger GROUP_NUMBERS = new AtomicInteger();

  private final long quotaMicros;
  private final Path home;
  private final boolean isVersion1;
  private final Deque<Path> groups = new ArrayDeque<>();

  /** A signal would otherwise leave the groups behind. */
  private final Thread hook = new Thread(this::removeGroups, "cpu-quota-removal");

  private CpuQuota(double cores, Path home, boolean isVersion1) {
    quotaMicros = Math.round(cores * PERIOD_MICROS);
    this.home = home;
    this.isVersion1 = isVersion1;
  }

  /**
   * Prepares a quota, and checks that this process may apply it.
   *
   * @throws IOException saying what is needed
   */
  public static CpuQuota open(double cores) throws IOException {
    try {
      CpuQuota quota = locate(cores, Files.readAllLines(Path.of("/proc/self/cgroup")));
      try {
        var _ = quota.createGroup();
      } finally {
        quota.removeGroups();
      }
      Runtime.getRuntime().addShutdownHook(quota.hook);
      return quota;
    } catch (IOException e) {
      throw new IOException(
          "cannot create a control group with a CPU quota: %s. Run this as root on Linux, outside a container. With cgroup v2, %s must list cpu"
              .formatted(FailureText.describe(e), MOUNT.resolve("cgroup.subtree_control")),
          e);
    }
  }

  /** Each line has a hierarchy's id, its controllers, and this process's group (cgroups(7)). */
  private static CpuQuota locate(double cores, List<String> memberships) throws IOException {
    Path unified = null;
    for (String line : memberships) {
      String[] fields = line.split(":", 3);
      String group = fields[2].substring(1);
      if (List.of(fields[1].split(",")).contains("cpu")) {
        return new CpuQuota(cores, MOUNT.resolve("cpu").resolve(group), true);
      }
      unified = fields[0].equals("0") ? MOUNT.resolve(group) : unified;
    }
    if (unified == null) {
      throw new IOException("the kernel has no CPU controller");
    }
    return new CpuQuota(cores, unified, false);
  }

  /** Moves a process with all its threads into a new group, until this object is closed. */
  public synchronized void limit(ProcessHandle process) throws IOException {
    Files.writeString(createGroup().resolve(PROCESSES), Long.toString(process.pid()));
  }

  private synchronized Path createGroup() throws IOException {
    String name =
        "meshpay-%d-%d".formatted(ProcessHandle.current().pid(), GROUP_NUMBERS.incrementAndGet());
    // In version 2, only the root can have both processes and children with controllers.
    Path group = Files.createDirectory((isVersion1 ? home : MOUNT).resolve(name));
    groups.add(group);
    if (isVersion1) {
      Files.writeString(group.resolve("cpu.cfs_period_us"), Long.toString(PERIOD_MICROS));
      Files.writeString(group.resolve("cpu.cfs_quota_us"), Long.toString(quotaMicros));
    } else {
      Files.writeString(group.resolve("cpu.max"), quotaMicros + " " + PERIOD_MICROS);
    }
    return group;
  }

  private synchronized void removeGroups() {
    for (Path group = groups.poll(); group != null; group = groups.poll()) {
      try {
        for (String pid : Files.readAllLines(group.resolve(PROCESSES))) {
          moveHome(pid);
        }
        Files.delete(group);
      } catch (IOException stillInUse) {
        // An empty group limits nothing, and the next reboot removes it.
      }
    }
  }

  private void moveHome(String pid) {
    try {
      Files.writeString(home.resolve(PROCESSES), pid);
    } catch (IOException exited) {
      // The process has left the group too.
    }
  }

  /** Lifts the quota of every process. */
  @Override
  public void close() {
    removeGroups();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      // The hook finds nothing left to remove.
    }
  }
}
