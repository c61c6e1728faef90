package io.meshpay.cluster.change;

import io.meshpay.authority.EpochContext;
import io.meshpay.authority.NonMemberAssembly;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.epoch.Membership;
import io.meshpay.cluster.config.ClusterLayout;
import io.meshpay.cluster.config.MachineConfig;
import io.meshpay.cluster.config.Shape;
import io.meshpay.cluster.net.AddressedCalls;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.epoch.EpochState;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A machine without replicas, for one of these reasons:
 *
 * <ul>
 *   <li>It waits for an epoch from the other machines, after {@code cluster replace} or {@code
 *       cluster add}.
 *   <li>Its cluster is a new member. Every machine then follows the change as a standby.
 *   <li>It was removed, or its cluster has retired. It informs the machines that were down.
 * </ul>
 */
public final class IdleAssembly extends NonMemberAssembly {
  /** Opens the network between the machines, without an epoch. */
  public interface Connector {
    /**
     * Opens the network and registers its shutdown step.
     *
     * @param services must be called before the network listens
     */
    void connect(Vertx vertx, Consumer<AddressedCalls> services)
        throws OperatorException, InterruptedException;
  }

  private final Connector connector;
  private final MachineConfig machine;
  private volatile @Nullable EpochSync sync;

  public IdleAssembly(
      EpochContext context, MachineConfig machine, Membership membership, Connector connector) {
    super(context, membership, false, waitReason(machine, membership));
    this.machine = machine;
    this.connector = connector;
  }

  private static @Nullable String waitReason(MachineConfig machine, Membership membership) {
    if (MachineEpochs.stored(machine.authority(), membership) != null
        || isNewMember(machine.authority(), membership)) {
      return null;
    }
    return machine.self().isAdded()
        ? "it is waiting for its cluster to send it an epoch that includes it"
        : "it is waiting for another machine of its cluster to send it the current epoch";
  }

  private static boolean isNewMember(AuthorityConfig config, Membership membership) {
    return membership.role() == Membership.Role.STANDBY
        && ClusterLayout.hasShards(ClusterLayout.standby(config.data()));
  }

  @Override
  protected @Nullable String dismissal() {
    MachineEpochs.Stored stored = MachineEpochs.stored(context.config(), membership);
    return stored == null || !stored.isRemoved()
        ? null
        : "%s is not among the machines of epoch %d"
            .formatted(machine.self().name(), stored.committee().epoch());
  }

  @Override
  protected boolean storeFirstEpoch(Committee next, Opening opening, EpochState state)
      throws IOException {
    EpochSync running = sync;
    PublicKey first = context.keys().configuredKey();
    if (running == null || first == null || next.indexOf(first) < 0) {
      throw new IOException("this machine gets epoch %d from its cluster".formatted(next.epoch()));
    }
    try {
      Shape shape = ClusterLayout.readShape(ClusterLayout.standby(context.config().data()));
      running.epochs().install(next, shape, opening, state, null);
    } catch (OperatorException e) {
      throw new IOException(e.getMessage(), e);
    }
    running.wake();
    return true;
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
    var _ = machine.readIdentity(context.config().data());
    super.open();
  }

  @Override
  protected void connect(Vertx vertx) throws OperatorException, InterruptedException {
    EpochSync opened =
        EpochSync.open(
            context,
            membership,
            null,
            () -> context.onEpochStored().accept(EpochContext.StartKind.FOLLOWED));
    connector.connect(vertx, calls -> opened.start(context, calls));
    sync = opened;
  }
}
