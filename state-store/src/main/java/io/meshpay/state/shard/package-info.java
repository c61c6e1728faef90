/**
 * What the shards of one authority have in common: which accounts a shard owns, and the credits by
 * which a payer's shard pays a beneficiary in another shard. The ledger and the journal both use
 * these types.
 */
@NullMarked
package io.meshpay.state.shard;

import org.jspecify.annotations.NullMarked;
