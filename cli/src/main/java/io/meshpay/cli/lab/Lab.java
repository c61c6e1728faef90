package io.meshpay.cli.lab;

import io.meshpay.cli.cluster.JavaCommand;
import io.meshpay.client.command.Launcher;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/**
 * The lab's Linux, ready to be started.
 *
 * @param scripts {@code mesh-io/lab}
 */
record Lab(Path scripts, Path kernel) {
  /** What a scenario finds in its variables unless it is told otherwise. */
  private static final Map<String, String> USUAL = Map.of("loss", "0.0", "delay", "0");

  /** Where the scripts are; wrong usage of the command outside a source tree. */
  static Path scripts(CommandLine command) {
    Path scripts = Path.of(System.getProperty(JavaCommand.HOME_PROPERTY, "."), "mesh-io", "lab");
    if (!Files.isDirectory(scripts)) {
      throw new ParameterException(
          command, "the lab is part of the source tree: call it in a git checkout");
    }
    return scripts;
  }

  /** Builds its Linux if need be. Null if that fails, which was told by then. */
  static @Nullable Lab prepare(Path scripts) throws IOException, InterruptedException {
    String cache =
        System.getenv().getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache");
    Process build =
        new ProcessBuilder(
                scripts.resolve("kernel.sh").toString(),
                Path.of(cache, "meshpay", "lab").toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String printed =
        new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    return build.waitFor() == 0 ? new Lab(scripts, Path.of(printed)) : null;
  }

  /** What a scenario says of itself in a line such as {@code # topology: line:5}. */
  static String wish(Path scenario, String name, String otherwise) throws IOException {
    String lead = "# " + name + ": ";
    return Files.readAllLines(scenario).stream()
        .filter(line -> line.startsWith(lead))
        .map(line -> line.substring(lead.length()))
        .findFirst()
        .orElse(otherwise);
  }

  /**
   * What runs a scenario.
   *
   * @param folder the one that it can write into
   * @param settings its variables, each with {@code lab_} before its name
   */
  ProcessBuilder boot(Path scenario, Topology radios, Path folder, Map<String, ?> settings)
      throws IOException {
    Map<String, Object> all = new TreeMap<>(USUAL);
    all.putAll(settings);
    all.put("topology", radios.text());
    Files.write(
        folder.resolve("settings"),
        all.entrySet().stream()
            .map(each -> "lab_" + each.getKey() + "=" + Launcher.line(each.getValue()))
            .toList());
    ProcessBuilder boot =
        new ProcessBuilder(
            scripts.resolve("boot.sh").toString(),
            kernel.toString(),
            folder.toAbsolutePath().toString(),
            Integer.toString(radios.nodes()),
            scenario.toAbsolutePath().toString());
    boot.environment().put("MESHPAY_JAVA_HOME", System.getProperty("java.home"));
    return boot;
  }

  /** Starts it so that it ends with this process: each of its own processes is one here, too. */
  static Process start(ProcessBuilder boot) throws IOException {
    Process linux = boot.start();
    Runtime.getRuntime()
        .addShutdownHook(
            Thread.ofPlatform()
                .unstarted(() -> linux.descendants().forEach(ProcessHandle::destroyForcibly)));
    return linux;
  }
}
