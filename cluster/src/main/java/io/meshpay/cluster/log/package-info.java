/** The replicated state machine of one shard, independent of the consensus engine. */
@NullMarked
package io.meshpay.cluster.log;

import org.jspecify.annotations.NullMarked;
