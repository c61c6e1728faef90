/** The lifecycle of one shard's replica on a machine: its data, pipeline and Raft group. */
@NullMarked
package io.meshpay.cluster.replica;

import org.jspecify.annotations.NullMarked;
