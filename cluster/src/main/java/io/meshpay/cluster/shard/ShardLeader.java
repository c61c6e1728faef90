package io.meshpay.cluster.shard;

import io.meshpay.authority.history.HistoryService;
import io.meshpay.cluster.log.ReplicatedFiles;
import io.meshpay.core.data.OpenedStorage;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.protocol.transport.FrameReceiver;

/**
 * One leadership of a shard on this machine. It may have ended without this machine knowing, in
 * which case the pipeline refuses requests and {@link Pipeline#readAsLeader} fails.
 *
 * @param receiver serves the pipeline's requests and the shard's history; it does not wait for
 *     cross-shard credits
 */
public record ShardLeader(
    int shard,
    Pipeline pipeline,
    OpenedStorage storage,
    HistoryService history,
    ReplicatedFiles files,
    FrameReceiver receiver) {}
