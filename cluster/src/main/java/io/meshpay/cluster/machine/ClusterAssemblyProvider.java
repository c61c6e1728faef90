package io.meshpay.cluster.machine;

import io.meshpay.authority.Assembly;
import io.meshpay.authority.AssemblyProvider;
import io.meshpay.authority.EpochContext;
import io.meshpay.authority.EpochContext.StartKind;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityFiles;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.epoch.Membership;
import io.meshpay.authority.state.ServiceState;
import io.meshpay.cluster.admin.MachineStatus;
import io.meshpay.cluster.change.IdleAssembly;
import io.meshpay.cluster.config.MachineConfig;
import io.meshpay.cluster.config.MachineIdentity;
import io.meshpay.cluster.net.MachineCalls.Service;
import io.meshpay.cluster.net.MachineNetwork;
import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.node.run.BuildVersion;
import io.meshpay.node.run.OperatorException;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** Chooses the components of a cluster's machine. {@link java.util.ServiceLoader} creates it. */
public final class ClusterAssemblyProvider implements AssemblyProvider {
  @Override
  public Assembly create(
      EpochContext context, Membership membership, StartKind startKind, boolean isReadOnly)
      throws OperatorException {
    if (isReadOnly) {
      throw OperatorException.configuration(
          "--read-only cannot be used on a machine of a cluster, because a replica must store what"
              + " its leader sends. To read its data, use `meshpay audit` or `meshpay authority backup`");
    }
    MachineConfig machine = MachineConfig.read(context.config());
    MachineIdentity identity = machine.readIdentity(context.config().data());
    if (!IdleAssembly.isNeeded(context.config(), membership)) {
      return new ClusterAssembly(context, machine, membership, startKind);
    }
    MachinePorts ports =
        new MachinePorts(machine, MachinePorts.readTls(machine), context.shutdownSteps());
    RunLog runs = readRuns(machine, identity);
    if (machine.self().isAdded() || membership.role() == Membership.Role.STANDBY) {
      ClassPreloader.start(); // Later, it would compete with the opening of the first epoch.
    }
    return new IdleAssembly(
        context,
        machine,
        membership,
        (vertx, services) -> {
          MachineNetwork network = ports.network(vertx, null);
          network.serve(
              Service.STATUS,
              PeerMonitor.handler(runs, () -> idleStatus(context, membership, identity)));

          services.accept(network);
          ports.listen(network);
        });
  }

  private static RunLog readRuns(MachineConfig machine, MachineIdentity identity)
      throws OperatorException {
    try {
      return RunLog.read(machine.authority().data(), machine.self().id(), identity.incarnation());
    } catch (IOException e) {
      throw DataDirectory.unusable(e);
    }
  }

  /** Describes a machine that runs no epoch, which a shard count of 0 shows. */
  private static MachineStatus idleStatus(
      EpochContext context, Membership membership, MachineIdentity identity) {
    ServiceState.Current now = context.serviceState().now();
    return new MachineStatus(
        identity.machine(),
        identity.peerId(membership.newest().epoch()),
        BuildVersion.number(),
        membership.newest().epoch(),
        membership.newest().id(),
        0,
        now.state().name(),
        now.reason(),
        List.of());
  }

  @Override
  public String preflight(
      AuthorityConfig config,
      Membership membership,
      AuthorityFiles files,
      Consumer<String> warnings)
      throws OperatorException {
    MachineConfig machine = MachineConfig.read(config);
    MachineIdentity identity = machine.readIdentity(config.data());
    var _ = MachinePorts.readTls(machine);
    var _ = MachinePorts.resolve(machine.raftBind());
    var _ = MachinePorts.resolve(machine.internalBind());
    var _ = readRuns(machine, identity);
    if (IdleAssembly.isNeeded(config, membership)) {
      return "%s has no epoch yet: %s will fetch it from the other machines"
          .formatted(config.data(), identity.machine());
    }
    try {
      Lifecycle lifecycle =
          membership.lifecycle(config, files.key().publicKey(), Lifecycle.Mode.CLUSTER, false);
      return new MachineStorage(machine, membership, files, lifecycle).preflight(warnings);
    } catch (IOException e) {
      throw DataDirectory.unusable(e);
    }
  }
}
