package io.meshpay.client.net;

import io.meshpay.client.flow.Flow;
import io.meshpay.protocol.batch.BatchShape;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import java.util.Arrays;

/**
 * What a client knows about the batches that each authority accepts on its current connection. An
 * authority gets none until it has answered an empty one.
 */
final class BatchSupport {
  private static final long PROBE_PERIOD_MICROS = 1_000_000;

  /** How many confirmations include their orders after an authority has lacked those of one. */
  private static final int CONFIRMATIONS_WITH_ORDERS = 64;

  private final Committee committee;
  private final int[] ordersMax;
  private final long[] probeAtMicros;
  private final int[] ordersWanted;

  BatchSupport(Committee committee) {
    this.committee = committee;
    ordersMax = new int[committee.members().size()];
    probeAtMicros = new long[ordersMax.length];
    ordersWanted = new int[ordersMax.length];
    Arrays.fill(probeAtMicros, Long.MIN_VALUE);
  }

  boolean accepts(int authority, int orders) {
    return ordersMax[authority] >= orders;
  }

  /** Returns the largest batch that a quorum accepts, which no faulty member can reduce alone. */
  int quorumOrdersMax() {
    int largest = 0;
    for (int size : ordersMax) {
      if (size > largest && acceptingPower(size) >= committee.quorum()) {
        largest = size;
      }
    }
    return largest;
  }

  private long acceptingPower(int orders) {
    long power = 0;
    for (int authority = 0; authority < ordersMax.length; authority++) {
      power += accepts(authority, orders) ? committee.members().get(authority).votingPower() : 0;
    }
    return power;
  }

  /** Returns whether to ask an authority now. Its limit may also have grown since it last said. */
  boolean tryProbe(int authority, long nowMicros) {
    boolean isDue =
        ordersMax[authority] < BatchShape.ORDERS_MAX && nowMicros >= probeAtMicros[authority];
    if (isDue) {
      probeAtMicros[authority] = nowMicros + PROBE_PERIOD_MICROS;
    }
    return isDue;
  }

  void onLimit(int authority, int orders) {
    ordersMax[authority] = orders;
  }

  /** Notes that an authority's cache is too small for its load, and will probably miss again. */
  void onOrdersMissing(int authority) {
    ordersWanted[authority] = CONFIRMATIONS_WITH_ORDERS;
  }

  /** Returns whether this confirmation should include its orders, to save a round trip. */
  boolean takeOrdersWanted(int authority) {
    boolean isWanted = ordersWanted[authority] > 0;
    ordersWanted[authority] -= isWanted ? 1 : 0;
    return isWanted;
  }

  /** Returns whether an error declines batches as such, and if so, stops sending them. */
  boolean onError(int authority, ErrorCode code) {
    boolean isUnknownMessage = code == ErrorCode.MALFORMED || code == ErrorCode.MESSAGE_TOO_LARGE;
    if (isUnknownMessage) {
      probeAtMicros[authority] = Flow.NEVER;
    } else if (code != ErrorCode.UNSUPPORTED) {
      return false;
    }
    ordersMax[authority] = 0;
    return true;
  }

  /**
   * Forgets an authority's answer, because another program may be at the end of a new connection.
   */
  void onReconnected(int authority) {
    ordersMax[authority] = 0;
    probeAtMicros[authority] = Long.MIN_VALUE;
  }
}
