package io.meshpay.pipeline.request;

import io.meshpay.protocol.certificate.RootBody;
import org.agrona.concurrent.UnsafeBuffer;

/** The fields that the orders of one batch request share, and that its first {@link Slot} holds. */
public final class OrderBatchHeader {
  /** Where the orders of a batch are. */
  public enum Orders {
    /** In the slots. */
    PRESENT,
    /** The confirmation names them only by their root. */
    NAMED,
    /** They were only named, and this authority does not have them. */
    MISSING
  }

  /**
   * The {@link RootBody} of all orders. A confirmation states it; for transfers, the verify stage
   * computes it.
   */
  public final UnsafeBuffer rootBody = new UnsafeBuffer(new byte[RootBody.BYTES]);

  public long epoch;
  public Orders orders = Orders.PRESENT;

  /** The number of requests in flight that the batch counts as on its link. */
  public int weight;

  /** The largest batch that the sender may submit, which the response reports. */
  public int ordersMax;
}
