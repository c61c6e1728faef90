/**
 * Committee changes of a member that is a cluster: the change protocol on the primary, the stop and
 * export of each shard, the exchange of next keys and epochs, and the history of earlier epochs.
 */
@NullMarked
package io.meshpay.cluster.change;

import org.jspecify.annotations.NullMarked;
