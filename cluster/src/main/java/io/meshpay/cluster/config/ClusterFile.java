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
 * The contents of {@code cluster.toml}, of which every machine has a copy. The shard count is
 * stored with each epoch's data; see {@link ClusterLayout#readShards}.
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
    Set<Endpoint> addresses = new HashSet<>();
    for (Machine machine : machines) {
      requireValidName(machine.name());
      if (!names.add(machine.name())) {
        throw new IllegalArgumentException("two machines are named " + machine.name());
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

  /** Returns the machines' addresses on the machine network. */
  public List<MachineAddress> addresses() {
    return machines.stream().map(each -> new MachineAddress(each.name(), each.internal())).toList();
  }

  /**
   * Returns what a machine or a command declares on the machine network. It omits addresses and the
   * timeout, which you can change one machine at a time.
   *
   * @param machine a machine's index, or {@link Handshake#COMMAND}
   */
  public Handshake handshake(int machine, Handshake.@Nullable Epoch epoch) {
    String names = String.join(",", machines.stream().map(Machine::name).toList());
    String layout = "machines %s; replicas %d".formatted(names, replicas);
    return new Handshake(id.toString(), layout, machine, epoch);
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
            # Never change the id, the member, the replicas, or the machines' names and order.

            id = "%s"
            member = %s
            replicas = %d
            electionTimeoutMillis = %d   # a follower waits 1 to 2 times this for its leader
            """
                .formatted(id, TomlText.quoted(member), replicas, electionTimeoutMillis));
    for (Machine machine : machines) {
      toml.append(
          """

          [[machine]]
          name = "%s"
          client = "%s"     # clients and other members, TCP and UDP
          raft = "%s"       # replication, TLS
          internal = "%s"   # forwarded requests, credits and commands, TLS
          """
              .formatted(machine.name(), machine.client(), machine.raft(), machine.internal()));
    }
    return toml.toString();
  }
}
