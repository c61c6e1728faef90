/**
 * An authority's part in a change. {@link io.meshpay.authority.change.member.ChangeParticipant}
 * answers the coordinator, and {@link io.meshpay.authority.change.member.EpochFollower} moves the
 * authority to the next epoch, with or without the coordinator.
 */
@NullMarked
package io.meshpay.authority.change.member;

import org.jspecify.annotations.NullMarked;
