package io.meshpay.cluster.change;

import io.meshpay.authority.EpochContext;
import io.meshpay.authority.NonMemberAssembly;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.epoch.Membership;
import io.meshpay.cluster.config.MachineConfig;
import io.meshpay.cluster.net.MachineCalls;
import io.meshpay.node.run.OperatorException;
import io.vertx.core.Vertx;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * A machine without replicas. Either it waits for an epoch from the other machines, as after {@code
 * cluster replace}, or its cluster has retired and it informs the machines that were down.
 */
public final class IdleAssembly extends NonMemberAssembly {
  /** Opens the network between the machines, without an epoch. */
  public interface Connector {
    /**
     * Opens the network and registers its shutdown step.
     *
     * @param services must be called before the network listens
     */
    void connect(Vertx vertx, Consumer<MachineCalls> services)
        throws OperatorException, InterruptedException;
  }

  private final Connector connector;

  public IdleAssembly(EpochContext context, Membership membership, Connector connector) {
    super(
        context,
        membership,
        false,
        MachineEpochs.stored(context.config(), membership) == null
            ? "it is waiting for another machine of its cluster to send it the current epoch"
            : null);
    this.connector = connector;
  }

  /**
   * Returns whether a machine has no epoch in which to run replicas.
   *
   * @param config the configuration with the root data directory
   */
  public static boolean isNeeded(AuthorityConfig config, Membership membership) {
    return membership.role() != Membership.Role.MEMBER
        || MachineEpochs.stored(config, membership) == null;
  }

  @Override
  public void open() throws OperatorException, InterruptedException {
    var _ = MachineConfig.read(context.config()).readIdentity(context.config().data());
    super.open();
    Vertx vertx = Objects.requireNonNull(network).loops().getFirst().owner();
    EpochSync sync =
        EpochSync.open(
            context,
            membership,
            null,
            () -> context.onEpochStored().accept(EpochContext.StartKind.FOLLOWED));
    connector.connect(vertx, calls -> sync.start(context, calls));
  }
}
