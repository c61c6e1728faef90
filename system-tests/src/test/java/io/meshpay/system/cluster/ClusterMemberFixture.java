package io.meshpay.system.cluster;

import io.meshpay.cli.CommandRun;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.committee.local.LocalAuthority;
import io.meshpay.committee.local.LocalCluster;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.file.CommitteeReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Test fixture: a committee of four whose first member is a cluster. Start the processes as child
 * processes with {@link #start}, or in the test's JVM with {@link EmbeddedAuthorities}.
 *
 * @param base the committee as it was created
 * @param committee the committee with the cluster's machines listed
 * @param machines the machines of {@code authority-1}; the first has the member's endpoint
 */
public record ClusterMemberFixture(
    CommitteeFixture base, Committee committee, List<LocalAuthority> machines) {
  /** Three times the default, so that other tests' load does not cause elections. */
  private static final int ELECTION_TIMEOUT_MILLIS = 1_200;

  /** Writes the files of a new committee with funded wallets and one gateway. */
  public static ClusterMemberFixture create(Path folder, int accounts, ClusterShape shape)
      throws IOException {
    return convert(CommitteeFixture.create(folder, accounts, 1), shape);
  }

  /** Converts the first member, which must be stopped. If it has run, the shard count must be 1. */
  public static ClusterMemberFixture convert(CommitteeFixture base, ClusterShape shape)
      throws IOException {
    List<LocalAuthority> machines =
        shape.convert(base.members().getFirst(), CommitteeFixture.SILENT);
    for (LocalAuthority machine : machines) {
      Path file = machine.config().resolveSibling("cluster.toml");
      Files.writeString(
          file,
          Files.readString(file)
              .replaceFirst(
                  "electionTimeoutMillis = \\d+",
                  "electionTimeoutMillis = " + ELECTION_TIMEOUT_MILLIS));
    }
    return new ClusterMemberFixture(
        base, CommitteeReader.readCommittee(base.files().committee()), machines);
  }

  /** Returns the three members that are single machines. */
  public List<LocalAuthority> others() {
    return base.members().subList(1, base.members().size());
  }

  /** Returns the machines, followed by the other members. */
  public List<LocalAuthority> all() {
    return Stream.concat(machines.stream(), others().stream()).toList();
  }

  /** Starts every process, and waits until all are ready. */
  public LocalCluster start(Path logs) throws Exception {
    return start(all(), logs);
  }

  /** Starts some processes, and waits until they are ready. */
  public static LocalCluster start(List<LocalAuthority> processes, Path logs) throws Exception {
    return CommitteeFixture.start(processes, logs);
  }

  /** Runs {@code meshpay cluster COMMAND} with a machine's configuration. */
  public CommandRun run(int machine, String command, String... options) {
    String config = machines.get(machine).config().toString();
    return CommandRun.of(
        Stream.concat(Stream.of("cluster", command, "--config", config), Stream.of(options))
            .toArray(String[]::new));
  }
}
