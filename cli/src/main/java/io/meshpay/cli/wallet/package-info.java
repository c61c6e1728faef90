/**
 * The {@code meshpay wallet} commands: options, output and exit codes. The payment logic is in the
 * client library.
 */
@NullMarked
package io.meshpay.cli.wallet;

import org.jspecify.annotations.NullMarked;
