package io.meshpay.authority.change.coordinator;

/** Receives the progress of a change. */
@FunctionalInterface
public interface ChangeListener {
  /**
   * Called when a step begins or has something to report.
   *
   * @param detail one line for the operator
   */
  void onProgress(ChangeStep step, String detail);
}
