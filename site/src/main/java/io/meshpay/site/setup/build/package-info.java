/** Turns {@code site.toml} into keys and one bundle per machine. */
@NullMarked
package io.meshpay.site.setup.build;

import org.jspecify.annotations.NullMarked;
