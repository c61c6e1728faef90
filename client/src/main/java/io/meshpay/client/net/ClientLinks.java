package io.meshpay.client.net;

import io.meshpay.mesh.MeshLimits;
import io.meshpay.mesh.link.AuthorityLink;
import io.meshpay.mesh.link.ClusterConnector;
import io.meshpay.mesh.link.CommitteeLinks;
import io.meshpay.mesh.link.LinkConnector;
import io.meshpay.mesh.link.MachineList;
import io.meshpay.protocol.committee.Committee;
import io.vertx.core.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A client's connections to the committee of the current epoch. It replaces them when the committee
 * changes. Event loop only.
 */
final class ClientLinks implements FlowRunner.Outlet {
  private static final int OUTBOUND_BYTES_MAX = 16 << 20;

  private final ClientLoop loop;
  private final Context context;

  private final boolean isUdp;
  private final RandomGenerator jitter;
  private final AuthorityLink.Events events;
  private final Runnable afterSwitch;
  private final Runnable flush;
  private final List<MachineList> machineLists = new ArrayList<>();
  private final List<Consumer<MachineList>> machineListeners = new ArrayList<>();

  /** Null to use the mesh's links. */
  private @Nullable LinkConnector customConnector;

  private @Nullable CommitteeLinks links;

  /**
   * @param afterSwitch runs in a later event loop iteration after each committee change
   * @param flush see {@link FlowRunner#flush}
   */
  ClientLinks(
      ClientLoop loop,
      ClientOptions options,
      @Nullable LinkConnector customConnector,
      AuthorityLink.Events events,
      Runnable afterSwitch,
      Runnable flush) {
    this.loop = loop;

    this.customConnector = customConnector;
    this.events = events;
    this.afterSwitch = afterSwitch;
    this.flush = flush;
    context = loop.context();
    isUdp = options.usesDatagrams();
    jitter = new SplittableRandom(options.random().nextLong());
  }

  void open(Committee committee) {
    MeshLimits limits = MeshLimits.of(committee).withOutboundBytesMax(OUTBOUND_BYTES_MAX);
    LinkConnector custom = customConnector;
    Function<Committee, LinkConnector> connectors =
        newest ->
            custom != null
                ? custom
                : new ClusterConnector(
                    loop.ways(committee, limits),
                    newest,
                    ClusterConnector.Routing.BY_ACCOUNT,
                    context,
                    jitter);
    Committee known = links == null ? committee : links.withLearnedMachines(committee);
    links =
        new CommitteeLinks(
            known, loop.discovery(committee), isUdp, connectors, jitter, context, events);
    if (usesMesh()) {
      machineLists.clear();
      links.learnMachines(this::onMachineList);
    }
    links.openAuthorities();
  }

  /** Adds a listener, which also receives the lists of this epoch that have already arrived. */
  void addListener(Consumer<MachineList> listener) {
    machineListeners.add(listener);
    machineLists.forEach(listener);
  }

  private void onMachineList(MachineList list) {
    machineLists.add(list);
    machineListeners.forEach(listener -> listener.accept(list));
  }

  CommitteeLinks current() {
    return Objects.requireNonNull(links, "the client has not connected yet");
  }

  /** Returns whether the client connects to the nodes itself, without a custom connector. */
  boolean usesMesh() {
    return customConnector == null;
  }

  @Override
  public void send(int authority, DirectBuffer buffer, int length, boolean overStream) {
    current().send(authority, buffer, length, overStream);
  }

  @Override
  public int batchOrdersMin() {
    return usesMesh() && !isUdp ? BatchLinger.ORDERS_MIN : Integer.MAX_VALUE;
  }

  @Override
  public void scheduleFlush() {
    context.runOnContext(_ -> flush.run());
  }

  @Override
  public void switchTo(Committee next) {
    var _ = current().close();
    loop.discovery(next).inheritLaterEpochNodes(current().discovery());
    customConnector = customConnector == null ? null : customConnector.forCommittee(next);
    open(next);
    loop.closeUnusedDiscoveries();
    context.runOnContext(_ -> afterSwitch.run());
  }

  @Override
  public void reconnectNow(int authority) {
    current().reconnectNow(authority);
  }
}
