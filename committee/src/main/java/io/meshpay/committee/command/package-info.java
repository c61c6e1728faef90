/**
 * The {@code meshpay committee} commands: create a committee's keys, configuration and funded
 * wallets, and check its health.
 */
@NullMarked
package io.meshpay.committee.command;

import org.jspecify.annotations.NullMarked;
