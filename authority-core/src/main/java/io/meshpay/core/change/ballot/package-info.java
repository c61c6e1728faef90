/**
 * Agreement on one successor committee, in the two phases of Byzantine Paxos. If each member could
 * seal only once, two concurrent coordinators could split the seals and halt the committee for
 * ever. Ballots let a later coordinator finish or replace the work of an earlier one. {@link
 * io.meshpay.core.change.ballot.SealingState} has the rules, and {@code docs/safety/invariants.md}
 * the safety argument.
 */
@NullMarked
package io.meshpay.core.change.ballot;

import org.jspecify.annotations.NullMarked;
