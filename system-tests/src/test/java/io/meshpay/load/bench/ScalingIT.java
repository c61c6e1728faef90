package io.meshpay.load.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.load.machine.CpuQuota;
import io.meshpay.system.harness.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code bench scaling} with the kernel's real control groups, which needs root. */
@EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
final class ScalingIT {
  @Test
  void closingAQuotaReturnsTheProcessToItsGroup() throws Exception {
    Process child = new ProcessBuilder("cat").start();
    try {
      Path memberships = Path.of("/proc/" + child.pid() + "/cgroup");
      String before = Files.readString(memberships);
      try (CpuQuota quota = CpuQuota.open(0.25)) {
        quota.limit(child.toHandle());
        assertNotEquals(before, Files.readString(memberships));
      }
      assertEquals(before, Files.readString(memberships));
      assertFalse(hasOwnGroups());
    } finally {
      child.destroyForcibly();
    }
  }

  @Test
  void everyMachineStaysWithinItsQuota(@TempDir Path folder) throws IOException {
    Launcher.emulate();
    Path chart = folder.resolve("chart.svg");
    String options = "--machines=1,2 --accounts=5000 --cpu-quota=0.4 --warmup-max=5 --duration=5";
    CommandRun run = CommandRun.of(("bench scaling " + options + " --chart=" + chart).split(" "));
    assertEquals(0, run.exitCode(), run.err());
    List<String[]> rows =
        run.out()
            .lines()
            .filter(line -> line.startsWith(" "))
            .map(line -> line.strip().split(" +"))
            .toList();
    assertEquals(List.of("1", "2"), rows.stream().map(row -> row[0]).toList(), run.out());
    for (String[] row : rows) {
      // The margin allows for the resolution of the CPU time, which is a tick per process.
      assertTrue(Integer.parseInt(row[4]) <= 105, run.out());
    }
    assertTrue(Files.readString(chart).contains("2 machines without replicas"));
    assertFalse(hasOwnGroups());
  }

  private static boolean hasOwnGroups() throws IOException {
    String prefix = "meshpay-" + ProcessHandle.current().pid() + "-";
    try (Stream<Path> groups = Files.walk(Path.of("/sys/fs/cgroup"))) {
      return groups.anyMatch(group -> group.getFileName().toString().startsWith(prefix));
    }
  }
}
