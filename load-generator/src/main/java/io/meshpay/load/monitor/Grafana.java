package io.meshpay.load.monitor;

import io.meshpay.client.command.Launcher;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Starts an installed Grafana with the project's dashboards and the settings of {@code
 * grafana/docker-compose.yml}. It uses none of the installation's own settings or data.
 *
 * @param files the project's {@code grafana/} directory
 * @param prometheus the base URL of the data source
 */
record Grafana(Path files, URI prometheus) {
  /** Where Grafana's deb and rpm packages install it. Their wrappers are on root's PATH only. */
  private static final String PACKAGE_DIRECTORY = "/usr/share/grafana/bin";

  private static final Path PACKAGE_PLUGINS = Path.of("/var/lib/grafana/plugins-bundled");

  /** Anyone on this machine may look, and nobody can log in. */
  static final Map<String, String> ACCESS =
      Map.of(
          "GF_SERVER_HTTP_ADDR", ChildServer.HOST,
          "GF_AUTH_ANONYMOUS_ENABLED", "true",
          "GF_AUTH_ANONYMOUS_ORG_ROLE", "Viewer",
          "GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION", "true",
          "GF_AUTH_DISABLE_LOGIN_FORM", "true",
          "GF_AUTH_BASIC_ENABLED", "false",
          "GF_ANALYTICS_REPORTING_ENABLED", "false",
          // No downloads, and no update that unloads a data source (grafana/grafana#132528).
          "GF_PLUGINS_PREINSTALL_DISABLED", "true");

  Grafana {
    files = files.toAbsolutePath().normalize();
  }

  /**
   * Finds Grafana's executable; returns null if it is not installed.
   *
   * @param searchPath the directories to search, in the format of PATH
   */
  static @Nullable Path find(@Nullable String searchPath) {
    String directories = Objects.requireNonNullElse(searchPath, "") + ":" + PACKAGE_DIRECTORY;
    Path program = ChildServer.find("grafana", directories);
    return program != null ? program : ChildServer.find("grafana-server", directories);
  }

  /**
   * Starts Grafana and waits until it is ready.
   *
   * @param folder the directory for its database, plugins and log
   * @param port the port on the loopback address
   */
  ChildServer start(Path program, Path folder, int port) throws IOException, InterruptedException {
    Path data = Files.createDirectories(folder).toAbsolutePath();
    Path settings =
        Files.writeString(data.resolve("grafana.ini"), settings(home(program), PACKAGE_PLUGINS));
    ProcessBuilder command = new ProcessBuilder(commandLine(program, settings));
    // GF_<SECTION>_<KEY> overrides a setting; see "Configure Grafana" in its manual.
    Map<String, String> environment = command.environment();
    environment.keySet().removeIf(name -> name.startsWith("GF_"));
    environment.putAll(ACCESS);
    environment.put("GF_SERVER_HTTP_PORT", Integer.toString(port));
    environment.put("GF_PATHS_DATA", data.toString());
    environment.put("GF_PATHS_LOGS", data.resolve("log").toString());
    environment.put("GF_PATHS_PLUGINS", data.resolve("plugins").toString());
    environment.put("GF_PATHS_PROVISIONING", files.resolve("provisioning").toString());
    environment.put(
        "GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH",
        files.resolve("dashboards/committee.json").toString());
    environment.put("MESHPAY_DASHBOARDS", files.resolve("dashboards").toString());
    environment.put("PROMETHEUS_URL", prometheus.toString());
    return ChildServer.start("Grafana", command, data.resolve("output.log"), port, "/api/health");
  }

  /**
   * Since 13.2, the Prometheus data source is a bundled plugin, which the packages move out of the
   * home directory (grafana/grafana#130921). Only a file can name the place in 13.2.0, which
   * ignores other overrides of a key that its defaults.ini lacks (grafana/grafana#131490).
   */
  static String settings(Path home, Path movedPlugins) {
    boolean isMoved =
        !Files.isDirectory(home.resolve("data/plugins-bundled/prometheus"))
            && Files.isDirectory(movedPlugins.resolve("prometheus"));
    return isMoved ? "[paths]\nbundled_plugins = " + movedPlugins + "\n" : "";
  }

  static List<String> commandLine(Path program, Path settings) throws IOException {
    Path home = home(program);
    // The packages' wrapper in /usr/sbin would select the system's settings and database.
    Path unwrapped = home.resolve("bin/grafana");
    Path executable = Files.isExecutable(unwrapped) ? unwrapped : program;
    List<String> words = new ArrayList<>(List.of(executable.toString()));
    if (!executable.endsWith("grafana-server")) {
      words.add("server");
    }
    words.add("--homepath=" + home);
    words.add("--config=" + settings); // Instead of conf/custom.ini.
    return words;
  }

  /** Returns the parent of bin/ for the tarball, and share/grafana beside bin/ for packages. */
  private static Path home(Path program) throws IOException {
    Path prefix = program.toRealPath().resolveSibling("..").normalize();
    for (Path home : List.of(prefix, prefix.resolve("share/grafana"))) {
      if (Files.exists(home.resolve("conf/defaults.ini"))) {
        return home;
      }
    }
    throw new IOException(
        "conf/defaults.ini is neither in %s nor in its share/grafana".formatted(prefix));
  }

  /** Returns the shell command that starts Grafana in Docker, without a second Prometheus. */
  String dockerCommand(int port) {
    return Launcher.line(
        "PROMETHEUS_URL=" + prometheus,
        "GRAFANA_PORT=" + port,
        "docker",
        "compose",
        "-f",
        files.resolve("docker-compose.yml"),
        "up",
        "grafana");
  }
}
