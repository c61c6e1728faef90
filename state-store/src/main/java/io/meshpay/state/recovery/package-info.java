/**
 * State recovery: loads the newest snapshot, or genesis, and replays each later journal change
 * exactly once. The same code restarts an authority after a crash and creates its snapshots, and
 * applies the {@link io.meshpay.state.recovery.ChangeBatch}es that a shard's leader sends to its
 * replicas.
 */
@NullMarked
package io.meshpay.state.recovery;

import org.jspecify.annotations.NullMarked;
