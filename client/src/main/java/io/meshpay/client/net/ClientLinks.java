package io.meshpay.client.net;

import io.meshpay.mesh.MeshLimits;
import io.meshpay.mesh.link.AuthorityLink;
import io.meshpay.mesh.link.ClusterConnector;
import io.meshpay.mesh.link.CommitteeLinks;
import io.meshpay.mesh.link.LinkConnector;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.MessageLimits;
import io.vertx.core.Context;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A client's connections to the committee of the current epoch. It batches outgoing messages, and
 * replaces the connections when the committee changes. Event loop only.
 */
final class ClientLinks implements FlowRunner.Outlet {
  private static final int OUTBOUND_BYTES_MAX = 16 << 20;

  private final ClientLoop loop;
  private final Context context;
  private final ClientCounters counters;
  private final boolean isUdp;
  private final RandomGenerator jitter;
  private final LongFunction<AuthorityLink.Events> eventsOfEpoch;
  private final Runnable afterSwitch;

  /** Null to use the mesh's links. */
  private @Nullable LinkConnector customConnector;

  private @Nullable CommitteeLinks links;
  private boolean isFlushQueued;

  /**
   * @param eventsOfEpoch creates the listener for the connections of an epoch
   * @param afterSwitch runs in a later event loop iteration after each committee change
   */
  ClientLinks(
      ClientLoop loop,
      ClientOptions options,
      ClientCounters counters,
      @Nullable LinkConnector customConnector,
      LongFunction<AuthorityLink.Events> eventsOfEpoch,
      Runnable afterSwitch) {
    this.loop = loop;
    this.counters = counters;
    this.customConnector = customConnector;
    this.eventsOfEpoch = eventsOfEpoch;
    this.afterSwitch = afterSwitch;
    context = loop.context();
    isUdp = options.usesDatagrams();
    jitter = new SplittableRandom(options.random().nextLong());
  }

  void open(Committee committee) {
    int frameBytesMax = MessageLimits.of(committee).messageBytesMax();
    MeshLimits limits =
        MeshLimits.DEFAULT
            .withFrameBytesMax(Math.max(MeshLimits.DEFAULT.frameBytesMax(), frameBytesMax))
            .withOutboundBytesMax(OUTBOUND_BYTES_MAX);
    links =
        new CommitteeLinks(
            committee,
            loop.discovery(committee),
            isUdp,
            customConnector == null
                ? new ClusterConnector(
                    loop.ways(committee, limits),
                    committee,
                    ClusterConnector.Routing.BY_ACCOUNT,
                    context,
                    jitter)
                : customConnector,
            jitter,
            context,
            eventsOfEpoch.apply(committee.epoch()));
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
    AuthorityLink link = current().link(authority);
    if (link == null) {
      counters.countUnsent();
      return;
    }
    link.send(buffer, length, overStream);
    if (!isFlushQueued) {
      isFlushQueued = true;
      // Flush after this event loop iteration, so that its messages are sent as one batch.
      context.runOnContext(now -> flush());
    }
  }

  private void flush() {
    isFlushQueued = false;
    current().flush();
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
    AuthorityLink link = current().link(authority);
    if (link != null) {
      link.reconnectNow();
    }
  }
}
