/**
 * The state that one epoch hands to the next. {@link io.meshpay.state.epoch.EpochState} is its
 * canonical encoding, which members hash, compare, exchange and import during a committee change.
 */
@NullMarked
package io.meshpay.state.epoch;

import org.jspecify.annotations.NullMarked;
