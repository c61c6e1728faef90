package io.meshpay.pipeline.request;

/** The services of an authority that handle messages outside the pipeline stages. */
public enum AuxiliaryService implements FrameDestination {
  /** Lists and serves the certificates of accounts. */
  HISTORY,

  /** Receives heartbeats and gossip from peers. */
  PEERS,
  /** Forwards payments from one authority to the next to collect their votes. */
  CHAINS,
  /** Serves the links between the committees of successive epochs. */
  LINKS,
  /** Takes part in committee changes. */
  CHANGE
}
