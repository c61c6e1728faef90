/**
 * The replicated log on Apache Ratis. No Ratis type appears in this package's public classes.
 * Entries are opaque bytes, and a shard is only the number of a Raft group.
 *
 * <p>Comments that name a class of Ratis refer to the source of version 3.3.1. Check them again
 * when you upgrade.
 */
@NullMarked
package io.meshpay.raft;

import org.jspecify.annotations.NullMarked;
