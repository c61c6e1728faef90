/**
 * An authority's part in a change. {@link io.meshpay.core.change.member.ChangeParticipant} answers
 * the coordinator, and {@link io.meshpay.core.change.member.EpochFollower} moves the authority to
 * the next epoch, with or without the coordinator.
 */
@NullMarked
package io.meshpay.core.change.member;

import org.jspecify.annotations.NullMarked;
