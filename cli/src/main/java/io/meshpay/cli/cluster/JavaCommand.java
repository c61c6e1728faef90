package io.meshpay.cli.cluster;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** How to start another MeshPay process like this one: same JVM, class path and flags file. */
public final class JavaCommand {
  /** Where the launcher says which folder it stands in. */
  public static final String HOME_PROPERTY = "meshpay.home";

  /** Names the process without which the started one has no purpose, and with which it ends. */
  public static final String PARENT_PROPERTY = "meshpay.parent";

  private static final String MAIN_CLASS = "io.meshpay.cli.Main";

  static final long SMALL_HEAP_MEGABYTES = 192;

  /**
   * What four authorities on two cores do best with: the serial collector has no threads of its own
   * that compete for a core, and the little that authorities allocate in the heap is collected in
   * less than a millisecond. Pointers are as long as with the collector of large authorities, or
   * the {@link ClassArchive} would fit only one of them.
   *
   * <p>Rejected: huge pages, for the heap or for what the C library allocates, and short pointers.
   * Side by side in one committee under full load, authorities took the same time with and without.
   */
  public static final List<String> SMALL_PROCESS =
      List.of(
          "-XX:+UseSerialGC",
          "-XX:-UseCompressedOops",
          "-Xms64m",
          "-Xmx" + SMALL_HEAP_MEGABYTES + "m",
          "-Xss512k");

  private JavaCommand() {}

  /** The command line of {@code meshpay} with these arguments, as a process that ends with ours. */
  public static List<String> of(List<String> arguments) {
    return of(arguments, SMALL_PROCESS);
  }

  /**
   * As {@link #of(List)}, with other options of the JVM than those for a small process.
   *
   * @param options such as {@code -Xmx1g}
   */
  public static List<String> of(List<String> arguments, List<String> options) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("@" + installation().jvmArguments());
    command.addAll(ClassArchive.options(installation().classArchive()));
    command.addAll(options);
    command.addAll(compiler());
    // Where the launcher found that native libraries can be unpacked.
    command.add("-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir"));
    command.add("-D" + HOME_PROPERTY + "=" + installation().home());
    command.add("-D" + PARENT_PROPERTY + "=" + ProcessHandle.current().pid());
    command.add("-cp");
    command.add(System.getProperty("java.class.path"));
    command.add(MAIN_CLASS);
    command.addAll(arguments);
    return List.copyOf(command);
  }

  /**
   * Without the optimising compiler if ours runs without it: for a demonstration or a test that is
   * half of an authority's work, and pays off only after minutes.
   */
  private static List<String> compiler() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option -> option.startsWith("-XX:TieredStopAtLevel="))
        .toList();
  }

  static Installation installation() {
    String home = System.getProperty(HOME_PROPERTY);
    if (home == null) {
      throw new IllegalStateException("start MeshPay by its launcher: -D" + HOME_PROPERTY);
    }
    return new Installation(Path.of(home));
  }
}
