package io.meshpay.mesh.security;

/** Implemented by the receiver of an encrypted client link that must know about lost frames. */
public interface SessionListener {
  /**
   * Reports that the node has refused a frame because it does not know the session, for example
   * after a restart. The link stays open, but frames sent on it may get no response.
   */
  void onSessionLost();

  /**
   * Reports that a node that was in another epoch has now authenticated itself. Until now, the link
   * has dropped all messages except link requests.
   */
  default void onAuthenticated() {}
}
