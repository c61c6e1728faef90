/** What every command shares: its base class, failures, output, tables and progress reports. */
@NullMarked
package io.meshpay.command;

import org.jspecify.annotations.NullMarked;
