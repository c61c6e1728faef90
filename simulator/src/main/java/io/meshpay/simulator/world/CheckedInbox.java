package io.meshpay.simulator.world;

import io.meshpay.authority.peer.PeerInbox;
import io.meshpay.mesh.fair.Sender;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Gossip;
import io.meshpay.protocol.message.Heartbeat;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.transport.Link;
import io.meshpay.simulator.invariant.Invariant;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the production {@link PeerInbox} and checks that a flood does not displace or delay
 * heartbeats.
 */
final class CheckedInbox implements PeerInbox.Handler {
  private static final int NOBODY = -1;

  /** Matches no request. */
  private static final ErrorMessage UNREQUESTED = new ErrorMessage(-1, ErrorCode.OVERLOADED, 0, 0);

  /** A heartbeat that arrived while no other heartbeat from the same member was queued. */
  private record Watched(Heartbeat beat, long sinceMicros) {}

  private final SimulatedWorld world;
  private final AuthorityNode node;
  private final PeerInbox inbox;
  private final PeerInbox.Handler handler;
  private final QueueConsumer consumer;

  /** These three are indexed by member. */
  private final int[] waiting;

  private final @Nullable Heartbeat[] newest;
  private final @Nullable Watched[] watched;
  private int flooder = NOBODY;

  CheckedInbox(
      SimulatedWorld world,
      AuthorityNode node,
      PeerInbox.Handler handler,
      BooleanSupplier isAlive,
      Runnable afterTurn) {
    this.world = world;
    this.node = node;
    this.handler = handler;
    int members = node.epoch().members().size();
    waiting = new int[members];
    newest = new Heartbeat[members];
    watched = new Watched[members];
    inbox = new PeerInbox(members, world.scheduler()::nowMicros, this);
    consumer = new QueueConsumer(world, this::deliverNext, isAlive, afterTurn);
  }

  int memberOf(Link link) {
    return inbox.memberOf(link);
  }

  void sent(int authority, Message message) {
    inbox.sent(authority, message);
  }

  void offerHeartbeat(Link link, Heartbeat beat) {
    int member = beat.authority();
    // The links of strangers are rate-limited, and a member may exhaust its own share.
    boolean isEntitled =
        consumer.isFlooded()
            && member == inbox.memberOf(link)
            && member != flooder
            && node.epoch().checker().isHonest(member)
            && waiting[member] == 0;
    boolean isQueued = offer(link, beat);
    if (isEntitled && !isQueued) {
      throw starved("drops", member);
    }
    if (isEntitled) {
      watched[member] = new Watched(beat, world.scheduler().nowMicros());
    }
    consumer.onOffered();
  }

  private boolean offer(Link link, Heartbeat beat) {
    boolean isQueued = inbox.offerHeartbeat(link, beat);
    if (isQueued && beat.authority() < waiting.length) {
      waiting[beat.authority()]++;
    }
    return isQueued;
  }

  void offerGossip(Link link, Gossip gossip) {
    var _ = inbox.offerGossip(link, gossip);
    consumer.onOffered();
  }

  void offerAnswer(int authority, Message.Response answer) {
    var _ = inbox.offerResponse(authority, answer);
    consumer.onOffered();
  }

  /** A member streams unrequested errors and copies of its newest heartbeat. */
  void flood(int member, Link link, int beats) {
    Heartbeat beat = newest[member];
    if (beat != null && !consumer.isFlooded()) {
      flooder = member;
      consumer.flood(
          beats, List.of(() -> inbox.offerResponse(member, UNREQUESTED), () -> offer(link, beat)));
    }
  }

  private boolean deliverNext() {
    long dueMicros = world.scheduler().nowMicros() - world.peerSettings().heartbeatMicros();
    for (Watched late : watched) {
      if (late != null && late.sinceMicros() < dueMicros) {
        throw starved("delays", late.beat().authority());
      }
    }
    return inbox.deliverNext();
  }

  private Invariant.ViolationException starved(String how, int member) {
    return Invariant.NO_STARVATION.violation(
        "%s %s a heartbeat of authority-%d while authority-%d floods it"
            .formatted(node.name(), how, member + 1, flooder + 1));
  }

  @Override
  public boolean onHeartbeat(Heartbeat beat) {
    int member = beat.authority();
    if (member < waiting.length) {
      waiting[member]--;
      watched[member] = null;
    }
    boolean isNew = handler.onHeartbeat(beat);
    if (isNew) {
      newest[member] = beat;
    }
    return isNew;
  }

  @Override
  public void onGossip(Sender sender, Gossip gossip) {
    handler.onGossip(sender, gossip);
  }

  @Override
  public void onResponse(int authority, Message.Response answer) {
    handler.onResponse(authority, answer);
  }
}
