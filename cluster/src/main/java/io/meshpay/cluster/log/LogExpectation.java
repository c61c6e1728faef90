package io.meshpay.cluster.log;

/**
 * What a replica's data proves about its log. A log that has less has lost entries.
 *
 * @param checkpoint the log must contain or directly continue this entry, unless it was copied
 * @param isCopied whether the checkpoint came with a copy of another replica
 * @param position the journal position to which the entries after the checkpoint must lead
 * @param hasStarted whether the replica has been in its group
 */
public record LogExpectation(
    Checkpoint checkpoint, boolean isCopied, long position, boolean hasStarted) {}
