package io.meshpay.authority.change.coordinator;

/** The steps of a change, in order. An attempt that is interrupted returns to {@link #STOPPING}. */
public enum ChangeStep {
  CHECKING,
  STOPPING,
  RECONCILING,
  OPENING,
  SEALING,
  STARTING
}
