/** The encoding in which a leader sends its ledger changes to the other replicas of a shard. */
@NullMarked
package io.meshpay.state.replication;

import org.jspecify.annotations.NullMarked;
