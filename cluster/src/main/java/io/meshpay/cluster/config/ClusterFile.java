package io.meshpay.cluster.config;

import io.meshpay.authority.config.ClusterSection;
import io.meshpay.cluster.net.Handshake;
import io.meshpay.cluster.net.MachineAddress;
import io.meshpay.node.config.SettingsFile;
import io.meshpay.node.config.TomlTable;
import io.meshpay.node.config.TomlText;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Endpoint;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The contents of {@code cluster.toml}, of which every machine has a copy. The machines and the
 * replica count can change with the epoch, like the shard count; see {@link Shape}.
 *
 * @param id distinguishes this cluster from any other, even of the same member
 * @param member the authority's name in the committee file
 * @param replicas the number of replicas of each shard: 3, or 1 for no redundancy
 * @param electionTimeoutMillis the shortest time for which a follower waits for its leader; the
 *     longest is twice that
 * @param machines in the order that determines the {@link Placement}
 */
public record ClusterFile(
    UUID id, String member, int replicas, int electionTimeoutMillis, List<Machine> machines) {
  public static final String NAME = "cluster.toml";
  public static final int MACHINES_MAX = 64;
  public static final int REPLICAS_DEFAULT = 3;
  public static final int ELECTION_TIMEOUT_MILLIS_LOW = 100;
  public static final int ELECTION_TIMEOUT_MILLIS_HIGH = 60_000;
  public static final int ELECTION_TIMEOUT_MILLIS_DEFAULT = 350;

  private static final String ID = "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}";

  /**
   * @throws IllegalArgumentException with a message for the operator
   */
  public ClusterFile {
    machines = List.copyOf(machines);
    if (replicas != 1 && replicas != REPLICAS_DEFAULT) {
      throw new IllegalArgumentException(
          "the number of replicas must be 3, or 1 for no redundancy, but is " + replicas);
    }
    if (machines.size() < replicas || machines.size() > MACHINES_MAX) {
      throw new IllegalArgumentException(
          "the number of machines must be from %d, one for each replica, to %d, but is %d"
              .formatted(replicas, MACHINES_MAX, machines.size()));
    }
    Set<String> names = new HashSet<>();
    Set<Integer> ids = new HashSet<>();
    Set<Endpoint> addresses = new HashSet<>();
    for (Machine machine : machines) {
      requireValidName(machine.name());
      if (!names.add(machine.name())) {
        throw new IllegalArgumentException("two machines are named " + machine.name());
      }
      if (!ids.add(machine.id())) {
        throw new IllegalArgumentException("two machines have the id " + machine.id());
      }
      for (Endpoint address : List.of(machine.client(), machine.raft(), machine.internal())) {
        if (address.isAnywhere()) {
          throw new IllegalArgumentException(
              "%s needs a fixed address instead of %s: a cluster does not use discovery"
                  .formatted(machine.name(), address));
        }
        if (!addresses.add(address)) {
          throw new IllegalArgumentException(
              "the address %s is used twice: give each use its own port".formatted(address));
        }
      }
    }
  }

  private static void requireValidName(String name) {
    if (!name.matches(ClusterSection.MACHINE_NAME)) {
      throw new IllegalArgumentException(
          "the machine name \"%s\" must be %s".formatted(name, ClusterSection.MACHINE_NAME_FORM));
    }
    if (!MachineIdentity.machineOf(name).equals(name)) {
      throw new IllegalArgumentException(
          "the machine name %s must not end in 16 hexadecimal digits, which mark a replacement"
              .formatted(name));
    }
  }

  /** Returns the placement for an epoch with the given shard count. */
  public Placement placement(int shards) {
    return new Placement(machines.size(), shards, replicas);
  }

  /** Returns the index of a machine, or -1. */
  public int indexOf(String machine) {
    for (int i = 0; i < machines.size(); i++) {
      if (machines.get(i).name().equals(machine)) {
        return i;
      }
    }
    return -1;
  }

  /** Returns the index of the machine to which a Raft peer id belongs, or -1. */
  public int indexOfPeer(String peerId) {
    return indexOf(MachineIdentity.machineOf(peerId));
  }

  /** Returns whether this file lists the machine with an id. */
  public boolean lists(int machineId) {
    return machines.stream().anyMatch(each -> each.id() == machineId);
  }

  /** Returns the file of the same cluster with other machines. */
  public ClusterFile with(List<Machine> nextMachines, int nextReplicas) {
    return new ClusterFile(id, member, nextReplicas, electionTimeoutMillis, nextMachines);
  }

  /** Returns the machines' addresses on the machine network. */
  public List<MachineAddress> addresses() {
    return machines.stream().map(Machine::address).toList();
  }

  /** Returns the machines' addresses for clients, as a committee file lists them. */
  public List<Endpoint> clients() {
    return machines.stream().map(Machine::client).toList();
  }

  /**
   * Describes what is fixed for an epoch. It omits addresses and the timeout, which you can change
   * one machine at a time.
   */
  public String layout() {
    List<String> names = new ArrayList<>();
    for (Machine machine : machines) {
      names.add(machine.name() + (machine.id() == names.size() ? "" : "#" + machine.id()));
    }
    return "machines %s; replicas %d".formatted(String.join(",", names), replicas);
  }

  /**
   * Returns what a machine or a command declares on the machine network.
   *
   * @param machine a machine's index, or {@link Handshake#COMMAND}
   */
  public Handshake handshake(int machine, Handshake.@Nullable Epoch epoch) {
    int machineId = machine == Handshake.COMMAND ? machine : machines.get(machine).id();
    return new Handshake(id.toString(), layout(), machine, machineId, epoch);
  }

  public static ClusterFile read(Path file) throws OperatorException {
    return parse(SettingsFile.read(file).text(), file.toString());
  }

  /**
   * Parses the text of a cluster file.
   *
   * @param source the name of the text in error messages
   */
  public static ClusterFile parse(String toml, String source) throws OperatorException {
    TomlTable table = TomlTable.parse(toml, source);
    UUID id = id(table, "id");
    String member = table.text("member", "the authority's name", ".+");
    int replicas = (int) table.number("replicas", 1, REPLICAS_DEFAULT, null);
    int timeoutMillis =
        (int)
            table.number(
                "electionTimeoutMillis",
                ELECTION_TIMEOUT_MILLIS_LOW,
                ELECTION_TIMEOUT_MILLIS_HIGH,
                (long) ELECTION_TIMEOUT_MILLIS_DEFAULT);
    List<Machine> machines = new ArrayList<>();
    for (TomlTable each : table.sections("machine")) {
      machines.add(
          new Machine(
              (int) each.number("id", 0, Integer.MAX_VALUE, (long) machines.size()),
              each.text("name", ClusterSection.MACHINE_NAME_FORM, ClusterSection.MACHINE_NAME),
              endpoint(each, "client"),
              endpoint(each, "raft"),
              endpoint(each, "internal")));
    }
    table.rejectUnknownKeys();
    try {
      return new ClusterFile(id, member, replicas, timeoutMillis, machines);
    } catch (IllegalArgumentException e) {
      throw OperatorException.configuration(source + ": " + e.getMessage());
    }
  }

  static UUID id(TomlTable table, String key) throws OperatorException {
    return UUID.fromString(table.text(key, "the UUID that `meshpay cluster create` wrote", ID));
  }

  private static Endpoint endpoint(TomlTable table, String key) throws OperatorException {
    String form = "HOST:PORT or [IPV6]:PORT";
    String text = table.text(key, form, ".+");
    try {
      return Endpoint.parse(text);
    } catch (IllegalArgumentException e) {
      throw table.wrong(key, TomlText.quoted(text), form);
    }
  }

  /** Returns commented TOML that {@link #parse} reads back as this file. */
  public String toToml() {
    StringBuilder toml =
        new StringBuilder(
            """
            # The machines of one MeshPay authority. Keep this file the same on all of them.
            # Never edit the ids, the member, the replicas, or the machines' names and order.

            id = "%s"
            member = %s
            replicas = %d
            electionTimeoutMillis = %d   # a follower waits 1 to 2 times this for its leader
            """
                .formatted(id, TomlText.quoted(member), replicas, electionTimeoutMillis));
    for (int index = 0; index < machines.size(); index++) {
      Machine machine = machines.get(index);
      toml.append(
          """

          [[machine]]
          name = "%s"
          client = "%s"     # clients and other members, TCP and UDP
          raft = "%s"       # replication, TLS
          internal = "%s"   # forwarded requests, credits and commands, TLS
          """
              .formatted(machine.name(), machine.client(), machine.raft(), machine.internal()));
      // Release 1.2.0 refuses the key, which only a change of machines makes necessary.
      if (machine.id() != index) {
        toml.append("id = ").append(machine.id()).append('\n');
      }
    }
    return toml.toString();
  }
}
