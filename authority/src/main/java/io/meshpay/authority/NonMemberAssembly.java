package io.meshpay.authority;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.data.AccountMap;
import io.meshpay.authority.epoch.EpochStore;
import io.meshpay.authority.epoch.Membership;
import io.meshpay.authority.epoch.StandbyReceiver;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.authority.state.ChangeProgress;
import io.meshpay.authority.status.Telemetry;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.MeshServer;
import io.meshpay.mesh.discovery.MeshDiscovery;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.mesh.transport.MeshVertx;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.VertxFutures;
import io.meshpay.node.run.VertxSettings;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.MessageLimits;
import io.meshpay.state.epoch.EpochState;
import io.vertx.core.Vertx;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Wires up an authority that has no ledger: a standby that waits for its first epoch, or a retired
 * member. It serves HTTP, links and the messages of a committee change.
 */
public class NonMemberAssembly extends Assembly {
  private final AuthorityConfig config;
  private final boolean isReadOnly;
  private final @Nullable String waitReason;

  /**
   * @param waitReason if not null, the authority is a standby for this reason, whatever its role,
   *     and the caller obtains its epoch
   */
  public NonMemberAssembly(
      EpochContext context,
      Membership membership,
      boolean isReadOnly,
      @Nullable String waitReason) {
    super(context, membership);
    this.waitReason = waitReason;
    this.isReadOnly = isReadOnly;
    config = context.config();
  }

  @Override
  public void halt() {}

  /**
   * Returns why this process must serve only HTTP, or null. Clients that still list its address
   * then find the port closed, and use another machine of the same member.
   */
  protected @Nullable String dismissal() {
    return null;
  }

  /** Stores the first epoch of a standby and moves to it, or returns false to have that done. */
  protected boolean storeFirstEpoch(Committee next, Opening opening, EpochState state)
      throws IOException {
    return false;
  }

  /** Opens further ports. It runs before the state leaves STARTING, for which scripts wait. */
  protected void connect(Vertx vertx) throws OperatorException, InterruptedException {}

  @Override
  public void open() throws OperatorException, InterruptedException {
    boolean isStandby = waitReason != null || membership.role() == Membership.Role.STANDBY;
    if (isStandby && isReadOnly) {
      throw OperatorException.configuration(
          "%s has not started its first epoch, so there is nothing to read"
              .formatted(config.name()));
    }
    if (isStandby) {
      var _ = context.keys().load(membership.key()); // Reports a wrong passphrase now.
    }
    lockRoot();
    if (!isStandby && !isReadOnly) {
      EpochStore.retire(config, membership, context.keys());
    }

    Base base = openBase(membership.newest(), -1, membership.key());
    MeshVertx mesh = base.mesh();
    serveHttp(base);

    MeshNetwork opened = new MeshNetwork(mesh, VertxSettings.meshLoops(cores));
    network = opened;
    steps.add("network", millis -> VertxFutures.await(opened.close(), millis));
    String dismissal = dismissal();
    if (dismissal != null) {
      connect(mesh.vertx());
      context.changeProgress().set(ChangeProgress.Phase.NONE);
      context.serviceState().leaveStarting(AuthorityState.RETIRED, dismissal);
      Authority.LOG.info("this machine is RETIRED and has erased its key: {}", dismissal);
      return;
    }
    ChangeComponent change = listen(opened, base.telemetry());
    base.telemetry().setBoundEndpoint(NetworkComponent.text(config.mesh(), meshPort));
    if (isStandby) {
      AccountMap.warmUp(config.limits());
    }
    connect(mesh.vertx());
    announce(isStandby);
    if (!isReadOnly && waitReason == null) {
      MeshSecurity security = NetworkComponent.security(config, membership.committee());
      MeshDiscovery discovery = MeshDiscovery.of(security, config.mesh().networkInterface());
      steps.add("discovery", _ -> discovery.close());
      discovery.start(null, _ -> {});
      change.start(security, discovery);
      MaintenanceComponent.watchCommitteeFile(
          mesh.vertx(), context, membership.newest(), _ -> {}, change::adopt);
    }
  }

  private ChangeComponent listen(MeshNetwork opened, Telemetry telemetry)
      throws OperatorException, InterruptedException {
    ChangeComponent change = new ChangeComponent(context, membership, opened);
    change.storeFirstEpochWith(this::storeFirstEpoch);
    Committee newest = membership.newest();
    StandbyReceiver receiver =
        new StandbyReceiver(
            change.services(isReadOnly || waitReason != null, telemetry),
            waitReason == null && membership.role() == Membership.Role.RETIRED
                ? ErrorCode.WRONG_EPOCH
                : ErrorCode.NOT_VOTING,
            newest.epoch());
    MeshSecurity security = NetworkComponent.security(config, newest);
    security.expireKeysOn(opened);
    MeshServer tcp =
        NetworkComponent.listen(
            opened,
            config.mesh(),
            security.serveAnonymously(receiver),
            MessageLimits.of(newest).messageBytesMax());
    steps.add("TCP server", millis -> VertxFutures.await(tcp.abort(), millis));
    meshPort = tcp.port();
    return change;
  }

  private void announce(boolean isStandby) {
    String reason =
        waitReason != null
            ? waitReason
            : isStandby
                ? "it is waiting for epoch %d to start"
                    .formatted(membership.committee().epoch() + 1)
                : "it is not a member of epoch %d".formatted(membership.newest().epoch());
    AuthorityState state = isStandby ? AuthorityState.STANDBY : AuthorityState.RETIRED;
    context
        .changeProgress()
        .set(isStandby ? ChangeProgress.Phase.STANDBY : ChangeProgress.Phase.NONE);
    context.serviceState().leaveStarting(state, reason);
    Authority.LOG.info(
        "{} is {}: {}; serving TCP and UDP on {}, HTTP on {}:{}",
        config.name(),
        state,
        reason,
        NetworkComponent.text(config.mesh(), meshPort),
        config.http().host(),
        httpPort);
  }
}
