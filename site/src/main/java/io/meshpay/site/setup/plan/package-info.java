/** Reads and checks {@code site.toml}, the one file that an organiser edits. */
@NullMarked
package io.meshpay.site.setup.plan;

import org.jspecify.annotations.NullMarked;
