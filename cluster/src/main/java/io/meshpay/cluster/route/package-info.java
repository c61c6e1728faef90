/** Routes the frames of clients and peers to the machine that leads their shard. */
@NullMarked
package io.meshpay.cluster.route;

import org.jspecify.annotations.NullMarked;
