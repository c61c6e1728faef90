/**
 * Makes the shards of a cluster look like one committee member to the other members. The primary
 * runs the peer protocols of a single machine against a facade over all shards.
 */
@NullMarked
package io.meshpay.cluster.member;

import org.jspecify.annotations.NullMarked;
