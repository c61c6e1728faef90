package io.meshpay.pipeline.admission;

import io.meshpay.pipeline.request.SlotQueue;

/** The source of the requests to a {@link FrameRouter}, which determines their privileges. */
public enum RequestOrigin {
  CLIENT(SlotQueue.SLOTS_PER_RESERVED),
  /** Anti-entropy, which may use half of the reserved slots. */
  CATCH_UP(2 * SlotQueue.SLOTS_PER_RESERVED),
  /** The coordinator of a committee change, whose certificates are executed after the stop. */
  COORDINATOR(2 * SlotQueue.SLOTS_PER_RESERVED);

  private final int slotsPerReserved;

  RequestOrigin(int slotsPerReserved) {
    this.slotsPerReserved = slotsPerReserved;
  }

  /** Returns n such that requests of this origin leave one in n queue slots free. */
  int slotsPerReserved() {
    return slotsPerReserved;
  }
}
