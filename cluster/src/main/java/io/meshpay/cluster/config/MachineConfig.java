package io.meshpay.cluster.config;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.ClusterSection;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * A machine's configuration and its cluster file, checked against each other.
 *
 * @param cluster the configured cluster file, unless the machine has stored an epoch with other
 *     machines
 * @param index this machine's index in the cluster file
 */
public record MachineConfig(
    AuthorityConfig authority, ClusterSection section, ClusterFile cluster, int index) {
  /**
   * Reads the cluster file that a configuration names.
   *
   * @throws OperatorException if the authority is not a cluster, or the files contradict each other
   */
  public static MachineConfig read(AuthorityConfig authority) throws OperatorException {
    ClusterSection section = authority.cluster();
    if (section == null) {
      throw OperatorException.configuration(
          ("the configuration of %s has no [cluster] section. Use the authority.toml in one of the"
                  + " machine directories that `meshpay cluster create` writes")
              .formatted(authority.name()));
    }
    ClusterFile cluster = current(ClusterFile.read(section.file()), authority.data());
    if (!cluster.member().equals(authority.name())) {
      throw OperatorException.configuration(
          "cluster file %s belongs to %s, not to %s. Copy the file from another machine of %s"
              .formatted(section.file(), cluster.member(), authority.name(), authority.name()));
    }
    int index = cluster.indexOf(section.machine());
    if (index < 0) {
      throw OperatorException.configuration(
          "cluster file %s has no machine named %s; its machines are %s"
              .formatted(
                  section.file(),
                  section.machine(),
                  cluster.machines().stream()
                      .map(Machine::name)
                      .collect(Collectors.joining(", "))));
    }
    return new MachineConfig(authority, section, cluster, index);
  }

  /** With the same layout, the configured file takes precedence, because operators edit it. */
  private static ClusterFile current(ClusterFile configured, Path data) throws OperatorException {
    try {
      for (Path folder : EpochDirectories.laterFolders(DataDirectory.DISK, data).reversed()) {
        ClusterFile stored =
            Files.exists(folder.resolve(EpochDirectories.COMMITTEE))
                ? ClusterLayout.readCluster(folder)
                : null;
        if (stored != null) {
          // Data of another cluster is reported with the machine's identity.
          boolean isOutdated =
              stored.id().equals(configured.id()) && !stored.layout().equals(configured.layout());
          return isOutdated ? stored : configured;
        }
      }
      return configured;
    } catch (IOException e) {
      throw DataDirectory.unusable(e);
    }
  }

  /** Writes the current machines to the configured cluster file, if it lists others. */
  public void updateClusterFile() throws OperatorException, IOException {
    if (!ClusterFile.read(section.file()).equals(cluster)) {
      DurableFiles.replace(section.file(), cluster.toToml());
    }
  }

  /** Returns the shape of the epoch in which this machine runs, with the configured addresses. */
  public Shape shape(Path epochFolder) throws OperatorException, IOException {
    Shape stored = ClusterLayout.readShape(epochFolder);
    return stored.cluster() == null ? stored : new Shape(stored.shards(), cluster);
  }

  /** Returns this machine's entry in the cluster file. */
  public Machine self() {
    return cluster.machines().get(index);
  }

  /** Returns the file with the cluster's TLS key and certificate. */
  public Path tlsFile() {
    return section.tls();
  }

  /** Returns the local address of the Raft server. */
  public Endpoint raftBind() {
    return bind(self().raft());
  }

  /** Returns the local address of the machine network. */
  public Endpoint internalBind() {
    return bind(self().internal());
  }

  private Endpoint bind(Endpoint address) {
    return new Endpoint(Objects.requireNonNullElse(section.host(), address.host()), address.port());
  }

  /**
   * Reads the identity in the data directory.
   *
   * @param data the configured data directory, not a later epoch's folder
   * @throws OperatorException if the data is missing, or belongs to another machine or cluster
   */
  public MachineIdentity readIdentity(Path data) throws OperatorException {
    Path file = ClusterLayout.identity(data);
    String advice =
        "mount this machine's data disk or, if its data is lost, run `meshpay cluster replace` here"
            + " with an empty data directory";
    if (!Files.exists(file)) {
      throw OperatorException.configuration(
          "data directory %s has no %s, so it is not the data of %s; %s"
              .formatted(data, file.getFileName(), section.machine(), advice));
    }
    MachineIdentity identity;
    try {
      identity = MachineIdentity.read(file);
    } catch (IOException e) {
      throw OperatorException.configuration(file + " cannot be read: " + FailureText.describe(e));
    } catch (OperatorException damaged) {
      throw OperatorException.configuration(
          damaged.getMessage() + ". " + ClusterSection.REPLACE_ADVICE);
    }
    if (!identity.clusterId().equals(cluster.id())) {
      throw OperatorException.configuration(
          ("data directory %s belongs to cluster %s, but %s describes cluster %s. If that file is"
                  + " wrong, copy it from another machine. Otherwise, %s")
              .formatted(data, identity.clusterId(), section.file(), cluster.id(), advice));
    }
    if (!identity.machine().equals(section.machine())) {
      throw OperatorException.configuration(
          ("data directory %s belongs to %s, not to %s, and a replica must not be copied."
                  + " If the setting cluster.machine is wrong, correct it. Otherwise, %s")
              .formatted(data, identity.machine(), section.machine(), advice));
    }
    if (identity.addedId() != MachineIdentity.addedIdOf(self())) {
      throw OperatorException.configuration(
          ("data directory %s is of another machine named %s than the one in %s. Use the directory"
                  + " that the latest `meshpay cluster add` wrote for it, or %s")
              .formatted(data, section.machine(), section.file(), advice));
    }
    return identity;
  }
}
