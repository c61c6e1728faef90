package io.meshpay.cluster.credit;

/**
 * The bounds of a credit relay. All but the last apply to each destination.
 *
 * @param batchBytesMax the size of the credits in one request, unless a single one is larger
 * @param queueBytesMax the size of the queue at which the relay stops reading for a destination;
 *     the last read may exceed it
 * @param framesMax the held acknowledgements from which further requests are refused
 * @param readPositionsMax the journal records in one read, after which the relay sends again
 */
public record CreditRelayLimits(
    int batchBytesMax, int queueBytesMax, int framesMax, int readPositionsMax) {
  private static final int BATCH_BYTES_MAX = 1 << 19;
  private static final int QUEUE_BYTES_TOTAL = 1 << 24;
  private static final int FRAMES_TOTAL = 1 << 16;
  private static final int READ_POSITIONS_MAX = 1024;

  /** Returns limits whose sum over the destinations does not depend on the shard count. */
  public static CreditRelayLimits forShards(int shards) {
    int destinations = Math.max(1, shards - 1);
    return new CreditRelayLimits(
        BATCH_BYTES_MAX,
        QUEUE_BYTES_TOTAL / destinations,
        FRAMES_TOTAL / destinations,
        READ_POSITIONS_MAX);
  }
}
