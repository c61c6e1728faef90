/**
 * The member's side of the committee change protocol. Operators approve a plan ({@code plan}). An
 * untrusted coordinator stops the members ({@code member}), brings their ledgers in sync and
 * derives the opening of the next epoch from their reports ({@code opening}). The members agree on
 * one successor in two phases ({@code ballot}). All classes are single-threaded and use ports for
 * the clock, the disk and the network, so that the simulator runs the same code as production.
 */
@NullMarked
package io.meshpay.core.change;

import org.jspecify.annotations.NullMarked;
