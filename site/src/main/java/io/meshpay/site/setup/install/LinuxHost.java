package io.meshpay.site.setup.install;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Launcher;
import io.meshpay.committee.local.JavaCommand;
import io.meshpay.protocol.file.FileOwnership;
import io.meshpay.site.setup.bundle.MachineManifest;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The files and programs of the machine that a site command runs on.
 *
 * @param root the root of the file system
 * @param data the directory of the manifest and the services' directories
 * @param home the directory of the MeshPay launcher
 * @param user the user that the services run as
 */
public record LinuxHost(Path root, Path data, Path home, String user, Programs programs) {
  public static final String DATA = "/var/lib/meshpay";
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  /** The exit code of a program, and what it has printed on both streams. */
  public record Exit(int code, String output) {
    /** Returns the result of a command with {@code --json}; an empty object if there is none. */
    JsonNode json() {
      return JsonMapper.shared()
          .readTree(output.lines().filter(line -> line.startsWith("{")).findFirst().orElse("{}"));
    }
  }

  /** Runs a program to its end. */
  @FunctionalInterface
  public interface Programs {
    Exit run(List<String> command) throws IOException;
  }

  /** Returns this machine, with the site in {@value #DATA}. */
  public static LinuxHost installed() throws CommandFailure {
    if (!System.getProperty("user.name").equals("root")) {
      throw CommandFailure.usage("this command needs root; run it again with sudo");
    }
    return new LinuxHost(Path.of("/"), Path.of(DATA), launcherHome(), "meshpay", LinuxHost::spawn);
  }

  /** Returns this machine, with a bundle that the current user has unpacked. */
  public static LinuxHost unpacked(Path directory) {
    Path data = directory.toAbsolutePath();
    return new LinuxHost(
        data, data, launcherHome(), System.getProperty("user.name"), LinuxHost::spawn);
  }

  private static Path launcherHome() {
    return Path.of(System.getProperty(JavaCommand.HOME_PROPERTY, "/opt/meshpay"));
  }

  private static Exit spawn(List<String> command) throws IOException {
    // The service user may have no access to the current directory.
    Process process =
        new ProcessBuilder(command)
            .directory(Path.of("/").toFile())
            .redirectErrorStream(true)
            .start();
    try {
      process.getOutputStream().close();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new Exit(process.waitFor(), output.strip());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(command.getFirst() + " was interrupted");
    } finally {
      process.destroy();
    }
  }

  /** Resolves an absolute path against {@link #root}. */
  Path path(String absolute) {
    return root.resolve(absolute.substring(1));
  }

  boolean hasManifest() {
    return Files.exists(data.resolve(MachineManifest.FILE));
  }

  boolean hasProgram(String name) {
    return Stream.of("/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin")
        .anyMatch(directory -> Files.isExecutable(path(directory).resolve(name)));
  }

  /**
   * Returns the output of a command whose words contain no spaces. It is empty if the program is
   * not installed or fails.
   */
  String outputOf(String command) throws IOException {
    List<String> words = List.of(command.split(" "));
    if (!hasProgram(words.getFirst())) {
      return "";
    }
    Exit exit = programs.run(words);
    return exit.code() == 0 ? exit.output() : "";
  }

  /** Returns the stripped text of a system file. It is empty if the file cannot be read. */
  String textOf(String absolute) {
    try {
      return Files.readString(path(absolute), StandardCharsets.ISO_8859_1).strip();
    } catch (IOException _) {
      return "";
    }
  }

  /** Runs a program that must succeed, and returns its output. */
  String run(Object... words) throws IOException {
    Exit exit = programs.run(Stream.of(words).map(String::valueOf).toList());
    if (exit.code() != 0) {
      throw new IOException(Launcher.line(words) + " failed: " + exit.output());
    }
    return exit.output();
  }

  /** Runs {@code meshpay} as the service user, because a service cannot open root's files. */
  Exit meshpay(Object... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    if (!user.equals(System.getProperty("user.name"))) {
      command.addAll(List.of("runuser", "-u", user, "--"));
    }
    command.add(home.resolve("meshpay").toString());
    Stream.of(arguments).map(String::valueOf).forEach(command::add);
    return programs.run(command);
  }

  /** Repeats {@link #meshpay} while a network or a service that it needs is still starting. */
  Exit retry(int attemptsMax, Predicate<Exit> isTooEarly, List<?> arguments) throws IOException {
    for (int attempt = 1; ; attempt++) {
      Exit exit = meshpay(arguments.toArray());
      if (!isTooEarly.test(exit) || attempt == attemptsMax) {
        return exit;
      }
      LockSupport.parkNanos(RETRY_DELAY.toNanos());
    }
  }

  /** Makes the service user the owner of a file or directory. */
  void handOver(Path file) throws IOException {
    Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
        .setOwner(file.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(user));
  }

  /** Returns the files in the services' directories that are not the service user's. */
  public List<Path> foreignFiles(MachineManifest manifest) throws IOException {
    List<Path> found = new ArrayList<>();
    for (MachineManifest.Service service : manifest.machine().services()) {
      addForeignFiles(data.resolve(service.directory()), found);
    }
    return found;
  }

  private void addForeignFiles(Path path, List<Path> found) throws IOException {
    try {
      if (!Files.getOwner(path, LinkOption.NOFOLLOW_LINKS).getName().equals(user)) {
        found.add(path);
      } else if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
        for (Path entry : list(path)) {
          if (!entry.endsWith(FileOwnership.LOST_AND_FOUND)) {
            addForeignFiles(entry, found);
          }
        }
      }
    } catch (NoSuchFileException _) {
      // It is not installed yet, or the running service has removed it.
    }
  }

  /** Waits for any other installation, backup or restore, and excludes them until it is closed. */
  FileChannel lock() throws IOException {
    return Objects.requireNonNull(lock(true));
  }

  /** Like {@link #lock()}, but returns null instead of waiting. */
  @Nullable FileChannel tryLock() throws IOException {
    return lock(false);
  }

  private @Nullable FileChannel lock(boolean shouldWait) throws IOException {
    Path file = Files.createDirectories(path("/run")).resolve("meshpay-site.lock");
    FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    boolean isLocked = false;
    try {
      isLocked = (shouldWait ? channel.lock() : channel.tryLock()) != null;
      return isLocked ? channel : null;
    } finally {
      if (!isLocked) {
        channel.close();
      }
    }
  }

  /** Returns a directory's entries in order, or none if it does not exist. */
  public static List<Path> list(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.sorted().toList();
    }
  }
}
