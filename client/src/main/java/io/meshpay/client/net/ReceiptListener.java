package io.meshpay.client.net;

/**
 * Receives the result of a question about a withdrawal's receipt.
 *
 * @param <T> the result
 */
public interface ReceiptListener<T> extends FlowListener {
  /** Called once, unless the flow fails. */
  void onOutcome(T outcome);
}
