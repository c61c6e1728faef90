/**
 * The {@code meshpay demo} command: starts a local committee, makes payments, and verifies that no
 * money was created or lost. With {@code --web} or {@code --menu}, it runs a site for a browser
 * instead.
 */
@NullMarked
package io.meshpay.cli.demo;

import org.jspecify.annotations.NullMarked;
