/**
 * The operator's side of a change: {@link
 * io.meshpay.authority.change.coordinator.ChangeCoordinator} surveys the members and drives them
 * through the protocol. The members verify everything, so safety never depends on this package.
 */
@NullMarked
package io.meshpay.authority.change.coordinator;

import org.jspecify.annotations.NullMarked;
