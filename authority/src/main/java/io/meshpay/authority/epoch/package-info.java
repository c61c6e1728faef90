/**
 * Carries an authority process from one epoch to the next: decides its role from its files, stores
 * each new epoch, and connects the committee change protocol to threads and sockets.
 */
@NullMarked
package io.meshpay.authority.epoch;

import org.jspecify.annotations.NullMarked;
