package io.meshpay.pipeline.request;

/** A part of an authority that serves messages beside the pipeline, which never see a stage. */
public enum Service implements Destination {
  /** Gives out the certificates of an account, and tells which there are. */
  HISTORY,

  /** Hears of the other authorities. */
  PEERS,
  /** Passes payments on from one authority to the next. */
  CHAINS
}
