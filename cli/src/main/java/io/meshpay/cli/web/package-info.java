/** The {@code meshpay web} command, whose subcommands come from the web node and from the site. */
@NullMarked
package io.meshpay.cli.web;

import org.jspecify.annotations.NullMarked;
