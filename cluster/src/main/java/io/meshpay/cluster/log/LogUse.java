package io.meshpay.cluster.log;

import java.util.function.BooleanSupplier;

/**
 * What a leader writes to its Raft log. Both savings need format level 3.
 *
 * @param isUnreplicated see {@link UnreplicatedShard}; the position of the replica's checkpoint
 *     then stays behind its journal's
 * @param mayOmitOrders whether an execution may refer to its payer's pending order. It can become
 *     true during a leadership
 */
public record LogUse(boolean isUnreplicated, BooleanSupplier mayOmitOrders) {}
