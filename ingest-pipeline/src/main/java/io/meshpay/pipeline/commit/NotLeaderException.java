package io.meshpay.pipeline.commit;

/**
 * An operation that needs the leader of a shard was not committed here. Repeat it at the current
 * leader.
 */
public final class NotLeaderException extends RuntimeException {
  public NotLeaderException() {
    super("this replica is not the leader, or cannot commit", null, false, false);
  }
}
