package io.meshpay.cluster.route;

/** The messages that concern the member as a whole and not one account. */
public enum MemberWideService {
  /** HEARTBEAT and GOSSIP. */
  PEERS,
  /** CHAIN_REQUEST. */
  CHAINS,
  /** EXECUTIONS_REQUEST. */
  EXECUTIONS,
  /** CHANGE_REQUEST. */
  CHANGE,
  /** LINK_REQUEST. Every machine serves it, so it is never forwarded. */
  LINKS
}
