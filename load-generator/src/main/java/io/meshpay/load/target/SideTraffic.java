package io.meshpay.load.target;

import io.meshpay.load.corpus.CorpusCursor;
import org.agrona.DirectBuffer;

/**
 * A hook that observes the payment steps of one load thread and may send extra traffic, such as
 * hostile messages, over its own connections. Called only on that thread, with the cursor
 * positioned on the payment's order.
 */
public interface SideTraffic {
  /** Does nothing. */
  SideTraffic NONE =
      new SideTraffic() {
        @Override
        public void onOrderSent(long order, CorpusCursor payment) {}

        @Override
        public void onCertified(long order, DirectBuffer frame, int bytes, CorpusCursor payment) {}

        @Override
        public void onAcknowledged(long order, CorpusCursor payment) {}

        @Override
        public void onResponse(DirectBuffer response, int length) {}

        @Override
        public boolean isWaiting() {
          return false;
        }

        @Override
        public boolean isObserving() {
          return false;
        }
      };

  /** Whether the hook uses the payment steps. If not, a batch need not derive them. */
  default boolean isObserving() {
    return true;
  }

  /** Called after an order was sent. */
  void onOrderSent(long order, CorpusCursor payment);

  /**
   * Called after an order's certificate was sent.
   *
   * @param frame the framed CONFIRMATION_REQUEST, at offset 0
   */
  void onCertified(long order, DirectBuffer frame, int bytes, CorpusCursor payment);

  /** Called after a payment was acknowledged. */
  void onAcknowledged(long order, CorpusCursor payment);

  /** Called with a response received on one of this hook's connections. */
  void onResponse(DirectBuffer response, int length);

  /** Whether responses are still outstanding. */
  boolean isWaiting();

  /** Creates the hook for a load phase. */
  @FunctionalInterface
  interface Factory {
    /**
     * Creates a hook.
     *
     * @param outbox the connections reserved for it
     */
    SideTraffic create(RequestOutbox outbox);
  }
}
