/**
 * The {@code meshpay demo} command: starts a local committee, makes payments, and verifies that no
 * money was created or lost.
 */
@NullMarked
package io.meshpay.cli.demo;

import org.jspecify.annotations.NullMarked;
