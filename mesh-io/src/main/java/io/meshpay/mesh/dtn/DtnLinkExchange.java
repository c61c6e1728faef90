package io.meshpay.mesh.dtn;

import io.meshpay.mesh.dtn.DtnNode.NeighbourSender;
import io.meshpay.mesh.fair.BoundedMap;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.message.CarriedList;
import io.meshpay.protocol.message.LinkDownload;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.message.Message;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Spreads committee changes between DTN nodes, which may never meet an authority. A node that hears
 * of a later epoch downloads the link from that neighbour. A node that hears of an earlier epoch
 * replies with its own, so that the neighbour does so. Not thread-safe.
 *
 * @param <N> the type of a neighbour's address
 */
final class DtnLinkExchange<N> {
  private static final int NEIGHBOURS_MAX = 256;

  /** The minimum interval between two downloads from, or two hints to, one neighbour. */
  private static final long INTERVAL_MICROS = TimeUnit.SECONDS.toMicros(1);

  /** The epoch that a neighbour named when this node last reacted to it. */
  private record Contact(long epoch, long atMicros) {}

  private final Committee committee;
  private final @Nullable SignatureVerifier verifier;
  private final NeighbourSender<N> sender;
  private final Map<N, Contact> contacts = BoundedMap.fifo(NEIGHBOURS_MAX);
  private final Map<N, LinkDownload> downloads = BoundedMap.fifo(NEIGHBOURS_MAX);

  /**
   * Creates the exchange of one epoch.
   *
   * @param verifier null if this node only serves links
   */
  DtnLinkExchange(
      Committee committee, @Nullable SignatureVerifier verifier, NeighbourSender<N> sender) {
    this.committee = committee;
    this.verifier = verifier;
    this.sender = sender;
  }

  /**
   * Handles an untrusted message, and returns the verified next committee if it completes a link.
   */
  @Nullable Committee onMessage(N from, Message message, long nowMicros) {
    switch (message) {
      case CarriedList list when list.epoch() != committee.epoch() ->
          onOtherEpoch(from, list.epoch(), nowMicros);
      case LinkRequest request -> sender.send(from, LinkResponse.of(committee.chain(), request));
      case LinkResponse response -> {
        return onChunk(from, response);
      }
      default -> {}
    }
    return null;
  }

  private void onOtherEpoch(N from, long epoch, long nowMicros) {
    Contact last = contacts.get(from);
    // A neighbour that is several epochs behind needs a new hint after each link.
    boolean isCatchingUp = last != null && last.epoch < epoch && epoch < committee.epoch();
    if (last != null && nowMicros - last.atMicros < INTERVAL_MICROS && !isCatchingUp) {
      return;
    }
    contacts.put(from, new Contact(epoch, nowMicros));
    if (epoch < committee.epoch()) {
      sender.send(from, new CarriedList(committee.epoch(), List.of(), List.of(), List.of()));
    } else if (verifier != null) {
      sender.send(
          from,
          downloads.computeIfAbsent(from, _ -> new LinkDownload(committee.epoch())).nextRequest(0));
    }
  }

  private @Nullable Committee onChunk(N from, LinkResponse response) {
    LinkDownload download = downloads.get(from);
    if (download == null || verifier == null) {
      return null;
    }
    switch (download.accept(response)) {
      case MORE -> sender.send(from, download.nextRequest(0));
      case NONE, INVALID -> downloads.remove(from);
      case IGNORED -> {}
      case COMPLETE -> {
        downloads.remove(from);
        return download.successor(committee, verifier);
      }
    }
    return null;
  }

  /** Repeats the requests of unfinished downloads, because datagrams can be lost. */
  void retry(Collection<N> near) {
    downloads.keySet().retainAll(near);
    Map.copyOf(downloads).forEach((from, download) -> sender.send(from, download.nextRequest(0)));
  }
}
