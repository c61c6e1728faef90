/** Helpers shared by commands: result files and temporary directories. */
@NullMarked
package io.meshpay.cli.console;

import org.jspecify.annotations.NullMarked;
