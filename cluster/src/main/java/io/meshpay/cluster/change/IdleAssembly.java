package io.meshpay.cluster.change;

import io.meshpay.authority.Assembly;
import io.meshpay.authority.EpochContext;
import io.meshpay.authority.NonMemberAssembly;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.epoch.Membership;
import io.meshpay.cluster.config.MachineConfig;
import io.meshpay.cluster.net.MachineCalls;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.node.run.OperatorException;
import io.vertx.core.Vertx;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A machine without replicas. Either it waits for an epoch from the other machines, as after {@code
 * cluster replace}, or its cluster has retired and it informs the machines that were down.
 */
public final class IdleAssembly implements Assembly {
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

  private final EpochContext context;
  private final Membership membership;
  private final boolean isReadOnly;
  private final Connector connector;
  private final NonMemberAssembly base;

  public IdleAssembly(
      EpochContext context, Membership membership, boolean isReadOnly, Connector connector) {
    this.context = context;
    this.membership = membership;
    this.isReadOnly = isReadOnly;
    this.connector = connector;
    String waitReason =
        MachineEpochs.stored(context.config(), membership) == null
            ? "it is waiting for another machine of its cluster to send it the current epoch"
            : null;
    base = new NonMemberAssembly(context, membership, isReadOnly, waitReason);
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
    base.open();
    if (isReadOnly) {
      return;
    }
    Vertx vertx = Objects.requireNonNull(base.network()).loops().getFirst().owner();
    EpochSync sync =
        EpochSync.open(
            context,
            membership,
            null,
            () -> context.onEpochStored().accept(EpochContext.StartKind.FOLLOWED));
    connector.connect(vertx, calls -> sync.start(context, calls));
  }

  @Override
  public int meshPort() {
    return base.meshPort();
  }

  @Override
  public int httpPort() {
    return base.httpPort();
  }

  @Override
  public @Nullable MeshNetwork network() {
    return base.network();
  }

  @Override
  public void halt() {
    base.halt();
  }
}
