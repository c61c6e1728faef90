package io.meshpay.simulator.crowd;

import java.util.function.IntPredicate;

/**
 * What all radios share. One frame at a time goes by where it can be heard: while a node sends,
 * everybody near it or near the receiver waits. So a crowded place has no more room than a single
 * radio, however many there are.
 *
 * <p>How long a frame takes is that of IEEE 802.11-2020, clause 17, at 24 Mbit/s in 20 MHz: DIFS 34
 * µs, on average half of the least contention window (7.5 slots of 9 µs), preamble 20 µs, the data
 * in symbols of 4 µs with 96 bits, SIFS 16 µs, and the acknowledgement 28 µs. Collisions, fading
 * and other rates are left out; so is everything that isn't payments.
 */
final class Air {
  /** Headers of 802.11 with mesh control (42), LLC (8), IPv6 (40), UDP (8), and encryption (15). */
  static final int OVERHEAD_BYTES = 113;

  private static final double FIXED_MICROS = 34 + 67.5 + 20 + 16 + 28;
  private static final int SERVICE_AND_TAIL_BITS = 22;
  private static final int SYMBOL_BITS = 96;
  private static final double SYMBOL_MICROS = 4;

  /** A request for a path has 69 bytes, and goes to all at 6 Mbit/s, unacknowledged: 24 symbols. */
  private static final int SEARCH_BYTES = 69;

  static final double SEARCH_MICROS = 34 + 67.5 + 20 + 24 * SYMBOL_MICROS;

  /** What waits longer is dropped, as radios keep few frames. */
  private static final double WAIT_MICROS_MAX = 1_000_000;

  private final Plane plane;
  private final double[] freeAtMicros;
  private final double[] busyMicros;
  private double usedMicros;
  private long bytes;
  private long frames;
  private long dropped;

  Air(Plane plane, int nodes) {
    this.plane = plane;
    freeAtMicros = new double[nodes];
    busyMicros = new double[nodes];
  }

  /** How long the air is taken by a frame that carries so much. */
  static double micros(int payloadBytes) {
    int bits = SERVICE_AND_TAIL_BITS + Byte.SIZE * (payloadBytes + OVERHEAD_BYTES);
    return FIXED_MICROS + SYMBOL_MICROS * Math.ceilDiv(bits, SYMBOL_BITS);
  }

  /**
   * Sends a frame to a neighbour.
   *
   * @return when it arrives; -1 if there is no room for it
   */
  long send(int from, int to, int payloadBytes, long nowMicros) {
    double start = Math.max((double) nowMicros, Math.max(freeAtMicros[from], freeAtMicros[to]));
    if (start - nowMicros > WAIT_MICROS_MAX) {
      dropped++;
      return -1;
    }
    double takes = micros(payloadBytes);
    double end = start + takes;
    occupy(from, end, takes);
    occupy(to, end, takes);
    for (int each : plane.near(from)) {
      occupy(each, end, takes);
    }
    for (int each : plane.near(to)) {
      occupy(each, end, takes);
    }
    frames++;
    bytes += payloadBytes + OVERHEAD_BYTES;
    usedMicros += takes;
    return Math.round(end);
  }

  /** These radios send a request for a path, each once, and all who hear them wait. */
  void flood(IntPredicate isSending, long nowMicros) {
    int[] heard = new int[freeAtMicros.length];
    for (int node = 0; node < heard.length; node++) {
      if (isSending.test(node) && freeAtMicros[node] - nowMicros <= WAIT_MICROS_MAX) {
        heard[node]++;
        plane.near(node).forEach(near -> heard[near]++);
        frames++;
        bytes += SEARCH_BYTES;
        usedMicros += SEARCH_MICROS;
      }
    }
    for (int node = 0; node < heard.length; node++) {
      double takes = heard[node] * SEARCH_MICROS;
      occupy(node, Math.max((double) nowMicros, freeAtMicros[node]) + takes, takes);
    }
  }

  private void occupy(int node, double until, double takes) {
    if (freeAtMicros[node] < until) {
      freeAtMicros[node] = until;
      busyMicros[node] += takes;
    }
  }

  /** All that was sent, with what stands around it. */
  long bytes() {
    return bytes;
  }

  long frames() {
    return frames;
  }

  /** For want of room. */
  long dropped() {
    return dropped;
  }

  /** The time that all frames took together. */
  double usedMicros() {
    return usedMicros;
  }

  /** How long the air around a node was taken. */
  double busyMicros(int node) {
    return busyMicros[node];
  }
}
