package io.meshpay.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the JVM options of the launcher's profiles, with a JVM that only prints its arguments. */
@Timeout(60)
final class LauncherProfileTest {
  private static final String NO_OPTIMISING_COMPILER = "-XX:TieredStopAtLevel=1";

  @TempDir private Path folder;
  private Path launcher;
  private Map<String, String> locale = Map.of("LANG", "C");

  @BeforeEach
  void install() throws IOException {
    launcher = InstalledCopy.launcherIn(folder);
    Path java = Files.createDirectories(folder.resolve("jdk/bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
    assertTrue(java.toFile().setExecutable(true));
    Files.writeString(folder.resolve("jdk/release"), "JAVA_VERSION=\"25\"\n");
  }

  private List<String> launch(String profile, String command, int exitCode) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(launcher.toString(), command);
    builder.environment().remove("MESHPAY_OPTS");
    builder.environment().keySet().removeIf(name -> name.startsWith("LC_"));
    builder.environment().putAll(locale);
    builder.environment().put("MESHPAY_PROFILE", profile);
    builder.environment().put("MESHPAY_JAVA_HOME", folder.resolve("jdk").toString());
    Path output = folder.resolve("output");
    Process process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    assertEquals(exitCode, process.waitFor());
    return Files.readAllLines(output);
  }

  @Test
  void profileSelectsCollectorAndCompiler() throws Exception {
    List<String> small = launch("small", "authority", 0);
    assertTrue(small.containsAll(List.of("-XX:+UseSerialGC", NO_OPTIMISING_COMPILER)));
    assertFalse(small.contains("-XX:+UseZGC"));

    List<String> large = launch("large", "authority", 0);
    assertTrue(large.contains("-XX:+UseZGC"));
    assertFalse(large.contains(NO_OPTIMISING_COMPILER));
  }

  @Test
  void largeProfileFreesNativeMemoryPeriodically() throws Exception {
    List<String> large = launch("large", "authority", 0);
    assertTrue(
        large.containsAll(List.of("-XX:ZCollectionInterval=30", "-XX:MaxTenuringThreshold=1")));
    assertEquals(OS.LINUX.isCurrentOs(), large.contains("-XX:TrimNativeHeapInterval=30000"));
  }

  @Test
  void benchPassesOnTheOptionsThatAnOperatorGets() throws Exception {
    String property = "-Dmeshpay.authority.jvm=";
    List<String> bench = launch("small", "bench", 0);
    String passed =
        bench.stream().filter(each -> each.startsWith(property)).findAny().orElseThrow();
    assertTrue(passed.contains(NO_OPTIMISING_COMPILER));
    assertTrue(
        String.join(" ", launch("small", "authority", 0))
            .contains(passed.substring(property.length())));
    assertFalse(bench.contains(NO_OPTIMISING_COMPILER));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aLocaleThatIsNotInstalledIsReplaced() throws Exception {
    Files.writeString(folder.resolve("jdk/bin/java"), "#!/bin/sh\nlocale charmap 2>&1\n");
    for (String variable : List.of("LANG", "LC_ALL", "LC_CTYPE", "LC_PAPER")) {
      locale =
          Map.of(
              "LC_CTYPE".equals(variable) ? "LANG" : "LC_CTYPE",
              "C.UTF-8",
              variable,
              "xx_XX.UTF-8");
      // Bash itself warns before it runs the launcher.
      assertEquals(
          List.of("UTF-8"),
          launch("small", "wallet", 0).stream()
              .filter(line -> !line.contains("warning: setlocale"))
              .toList(),
          variable);
    }
  }

  @Test
  void unknownProfileIsRefused() throws Exception {
    assertEquals(
        List.of("meshpay: invalid MESHPAY_PROFILE=tiny: expected small or large"),
        launch("tiny", "authority", 2));
  }
}
