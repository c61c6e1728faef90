/**
 * Writes the directories of a cluster's machines, for a new cluster, an addition or a replacement.
 */
@NullMarked
package io.meshpay.cluster.setup;

import org.jspecify.annotations.NullMarked;
