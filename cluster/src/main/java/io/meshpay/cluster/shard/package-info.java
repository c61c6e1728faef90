/** The interfaces through which the services of a machine find and use the leaders of shards. */
@NullMarked
package io.meshpay.cluster.shard;

import org.jspecify.annotations.NullMarked;
