/** Turns {@code site.toml} into keys and one bundle per machine. */
@NullMarked
package io.meshpay.tools.site.build;

import org.jspecify.annotations.NullMarked;
