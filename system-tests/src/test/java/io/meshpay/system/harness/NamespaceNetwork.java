package io.meshpay.system.harness;

import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assumptions;

/**
 * A test network of Linux network namespaces on one bridge, with support for partitions. Machine 0
 * is the one that runs the tests. Frames between any two machines can be dropped silently, as when
 * a radio is out of range. This uses a neighbour entry with an unused MAC address
 * (ip-neighbour(8)), so it needs neither a firewall nor netem.
 *
 * <p>Each machine has a second address for monitoring, which is always reachable.
 */
public final class NamespaceNetwork implements AutoCloseable {
  /** The {@code @ResourceLock} key: only one test class can use the bridge at a time. */
  public static final String LOCK = "machines";

  /** The address range reserved for network tests by RFC 2544. */
  private static final String MESH = "198.18.0.";

  private static final String MONITORING = "198.18.1.";
  private static final String UNUSED_MAC = "02:00:00:00:00:00";
  private static final int HERE = 0;

  private static final String NAME = "meshpay-test";
  private final int count;

  /**
   * Creates the network, or skips the test if it lacks the privileges.
   *
   * @param count the number of machines besides machine 0
   */
  public NamespaceNetwork(int count) throws IOException {
    this.count = count;
    close(); // The call above removes what a killed run left behind.
    Assumptions.assumeTrue(succeeds("ip", "netns", "add", hub()), "needs root, ip and namespaces");
    within(hub(), "ip", "link", "add", "cable", "type", "bridge");
    within(hub(), "ip", "link", "set", "cable", "up");
    for (int machine = 0; machine <= count; machine++) {
      plugIn(machine);
    }
    heal();
  }

  private static String hub() {
    return NAME + "-hub";
  }

  private static String namespace(int machine) {
    return NAME + "-" + machine;
  }

  /** Returns a machine's interface on the bridge. */
  public static String device(int machine) {
    return machine == HERE ? NAME : "mesh0";
  }

  private static String hardware(int machine) {
    return "02:00:00:00:00:%02x".formatted(machine + 1);
  }

  /** Returns the address at which other machines reach it. */
  public static String address(int machine) {
    return MESH + (machine + 1);
  }

  /** Returns the address at which the test monitors it. */
  static String monitoringAddress(int machine) {
    return MONITORING + (machine + 1);
  }

  private void plugIn(int machine) throws IOException {
    String port = "port" + machine;
    if (machine == HERE) {
      run("ip", "link", "add", NAME, "type", "veth", "peer", "name", port, "netns", hub());
    } else {
      run("ip", "netns", "add", namespace(machine));
      on(machine, "ip", "link", "set", "lo", "up");
      within(
          hub(),
          "ip",
          "link",
          "add",
          port,
          "type",
          "veth",
          "peer",
          "name",
          "mesh0",
          "netns",
          namespace(machine));
    }
    within(hub(), "ip", "link", "set", port, "master", "cable", "up");
    on(machine, "ip", "link", "set", device(machine), "address", hardware(machine), "up");
    on(machine, "ip", "address", "add", address(machine) + "/24", "dev", device(machine));
    on(machine, "ip", "address", "add", monitoringAddress(machine) + "/24", "dev", device(machine));
  }

  /** Wraps a command line to run on a machine. The command keeps the ID of the started process. */
  List<String> command(int machine, List<String> words) {
    List<String> command = new ArrayList<>();
    if (machine != HERE) {
      command.addAll(List.of("ip", "netns", "exec", namespace(machine)));
    }
    command.addAll(words);
    return command;
  }

  /** Returns the TCP ports on which a machine listens beyond loopback. */
  public Set<Integer> exposedPorts(int machine) throws IOException {
    Process sockets = new ProcessBuilder(command(machine, List.of("ss", "-Hltn"))).start();
    try (BufferedReader lines = sockets.inputReader()) {
      return lines
          .lines()
          .map(line -> line.split("\\s+", -1)[3])
          .filter(address -> !address.matches(".*(127\\.0\\.0\\.1|\\[::1)]?:\\d+"))
          .map(address -> Integer.valueOf(address.substring(address.lastIndexOf(':') + 1)))
          .collect(Collectors.toSet());
    }
  }

  private void on(int machine, String... words) throws IOException {
    run(command(machine, List.of(words)).toArray(String[]::new));
  }

  private static void within(String namespace, String... words) throws IOException {
    List<String> command = new ArrayList<>(List.of("ip", "netns", "exec", namespace));
    command.addAll(List.of(words));
    run(command.toArray(String[]::new));
  }

  /** Drops all traffic in one direction between two machines. */
  public void cut(int from, int to) throws IOException {
    setNeighbourEntry(from, to, UNUSED_MAC);
  }

  /** Partitions the network so that only machines in the same group reach each other. */
  public void partition(List<List<Integer>> groups) throws IOException {
    for (List<Integer> group : groups) {
      for (int from : group) {
        for (List<Integer> other : groups) {
          for (int to : other.equals(group) ? List.<Integer>of() : other) {
            cut(from, to);
          }
        }
      }
    }
  }

  /** Restores all links. */
  public void heal() throws IOException {
    for (int from = 0; from <= count; from++) {
      for (int to = 0; to <= count; to++) {
        if (from != to) {
          setNeighbourEntry(from, to, hardware(to));
        }
      }
    }
  }

  /** Restores the link between two machines. */
  public void heal(int one, int other) throws IOException {
    setNeighbourEntry(one, other, hardware(other));
    setNeighbourEntry(other, one, hardware(one));
  }

  private void setNeighbourEntry(int machine, int other, String hardware) throws IOException {
    on(
        machine,
        "ip",
        "neighbour",
        "replace",
        address(other),
        "lladdr",
        hardware,
        "nud",
        "permanent",
        "dev",
        device(machine));
  }

  private static void run(String... command) throws IOException {
    if (!succeeds(command)) {
      throw new IOException(String.join(" ", command) + " fails");
    }
  }

  private static boolean succeeds(String... command) {
    try {
      return new ProcessBuilder(command)
              .redirectError(Redirect.DISCARD)
              .start()
              .onExit()
              .join()
              .exitValue()
          == 0;
    } catch (IOException missing) {
      return false;
    }
  }

  @Override
  public void close() {
    succeeds("ip", "link", "delete", NAME);
    for (int machine = 1; machine <= count; machine++) {
      succeeds("ip", "netns", "delete", namespace(machine));
    }
    succeeds("ip", "netns", "delete", hub());
  }
}
