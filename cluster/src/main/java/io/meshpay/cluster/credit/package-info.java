/**
 * Cross-shard credits. The journal of the payer's shard is a transactional outbox: a relay tails it
 * and delivers each credit at least once, in order, and the beneficiary's shard drops duplicates by
 * a watermark per source. Acknowledgements wait until their credits are committed.
 *
 * <p>{@link io.meshpay.cluster.credit.ShardCredits} combines the parts for one leadership without
 * threads or a clock, so that the simulator can run it. {@link
 * io.meshpay.cluster.credit.CreditService} runs it in a machine.
 */
@NullMarked
package io.meshpay.cluster.credit;

import org.jspecify.annotations.NullMarked;
