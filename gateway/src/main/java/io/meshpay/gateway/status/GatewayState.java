package io.meshpay.gateway.status;

/** Whether a gateway does its work, and if not, what it lacks. */
public enum GatewayState {
  /** It hasn't looked yet. */
  STARTING,
  SERVING,
  /** Its books can't be reached. */
  BOOKS_AWAY,
  /** Too few authorities answer. */
  NO_QUORUM,
  /** Its ledger has lost entries and must be restored. */
  LEDGER_BEHIND,
  STOPPING
}
