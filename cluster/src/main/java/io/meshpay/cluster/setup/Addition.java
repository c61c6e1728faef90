package io.meshpay.cluster.setup;

import io.meshpay.authority.data.DataDirectory;
import io.meshpay.cluster.change.PreparedMachines;
import io.meshpay.cluster.change.ShapeChange;
import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.cluster.config.ClusterLayout;
import io.meshpay.cluster.config.Machine;
import io.meshpay.cluster.config.MachineConfig;
import io.meshpay.cluster.config.MachineIdentity;
import io.meshpay.node.file.FormatLevelFile;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.tls.PinnedTls;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Prepares empty machines for a cluster. Each waits, without replicas, until a committee change
 * includes it. Until then the cluster does not depend on it, so a preparation can be abandoned.
 */
public final class Addition {
  /**
   * The addresses of a new machine. Its other ports follow that for clients.
   *
   * @param internalHost its host for traffic between the machines
   */
  public record Host(Endpoint client, String internalHost) {}

  private Addition() {}

  /**
   * Writes one {@link MachineDirectory} for each new machine, from the files of one that works. An
   * address that was prepared before keeps its name, and its earlier directory becomes useless.
   *
   * @param hosts where the machines run
   * @param directory receives the machines' directories, and may exist
   * @param epoch the epoch in which the cluster runs
   */
  public static List<Machine> prepare(
      MachineConfig source, List<Host> hosts, Path directory, long epoch)
      throws OperatorException, IOException {
    ShapeChange.requireFinalized(source.authority());
    Committee committee = Replacement.committee(source, epoch);
    for (Machine existing : source.cluster().machines()) {
      if (hosts.stream().anyMatch(each -> each.client().equals(existing.client()))) {
        throw OperatorException.configuration(
            "%s is already in the cluster, as %s".formatted(existing.client(), existing.name()));
      }
    }
    PreparedMachines prepared = new PreparedMachines(source.authority());
    List<Machine> added = name(hosts, source.cluster().machines(), prepared.list());
    List<ClusterPlan.Place> places =
        added.stream().map(each -> Replacement.place(source, each)).toList();
    List<Machine> all =
        Stream.concat(source.cluster().machines().stream(), added.stream()).toList();
    ClusterFile contacts;
    try {
      contacts = source.cluster().with(all, source.cluster().replicas());
      ClusterPlan.requireFreeHttpPorts(places, all);
    } catch (IllegalArgumentException e) {
      throw OperatorException.configuration("cannot add the machines: " + e.getMessage());
    }
    Path parent = directory.toAbsolutePath().normalize();
    for (Machine machine : added) {
      Path target = parent.resolve(machine.name());
      if (Files.exists(new MachineDirectory(target).config())) {
        throw OperatorException.configuration(
            "%s is already prepared in %s. Start it, or delete that directory to prepare it again"
                .formatted(machine.name(), target));
      }
      FileTrees.requireFree(target);
    }
    DurableFiles.createFolders(parent);
    PinnedTls tls = PinnedTls.read(source.tlsFile());
    for (ClusterPlan.Place place : places) {
      Machine machine = place.machine();
      Path target = parent.resolve(machine.name());
      MachineDirectory draft = new MachineDirectory(ClusterCreator.draftOf(target));
      DataDirectory.deleteTree(draft.folder());
      draft.write(source.authority(), committee, contacts, tls, place);
      ClusterLayout.fence(draft.data());
      new FormatLevelFile(source.authority().data()).copyTo(draft.data());
      MachineIdentity.founder(contacts.id(), machine).write(ClusterLayout.identity(draft.data()));
      // Recorded first, so that every directory that the operator sees can be approved.
      prepared.add(machine);
      DurableFiles.move(draft.folder(), target);
      DurableFiles.forceFolderOf(target);
    }
    return added;
  }

  private static List<Machine> name(
      List<Host> hosts, List<Machine> current, List<Machine> prepared) {
    int number =
        Stream.concat(current.stream(), prepared.stream())
            .map(Machine::name)
            .filter(name -> name.matches("machine-[0-9]{1,9}"))
            .mapToInt(name -> Integer.parseInt(name.substring(name.indexOf('-') + 1)))
            .max()
            .orElse(0);
    List<Machine> named = new ArrayList<>();
    for (Host at : hosts) {
      Machine earlier =
          prepared.stream()
              .filter(each -> each.client().equals(at.client()))
              .findAny()
              .orElse(null);
      String name = earlier == null ? ClusterPlan.machineName(++number) : earlier.name();
      named.add(
          Machine.added(
              name,
              at.client(),
              new Endpoint(at.internalHost(), at.client().port() + 2),
              new Endpoint(at.internalHost(), at.client().port() + 3)));
    }
    return named;
  }
}
