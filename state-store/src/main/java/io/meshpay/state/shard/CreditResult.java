package io.meshpay.state.shard;

/** What a shard did with a {@link ShardCredit}. */
public enum CreditResult {
  /** The credit took the next journal position; the caller must journal it. */
  APPLIED,
  /** The credit was applied earlier. Nothing changed. */
  DUPLICATE,
  /** An earlier credit of the same source is missing. Nothing changed. */
  GAP
}
