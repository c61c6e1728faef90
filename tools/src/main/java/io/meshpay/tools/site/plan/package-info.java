/** Reads and checks {@code site.toml}, the one file that an organiser edits. */
@NullMarked
package io.meshpay.tools.site.plan;

import org.jspecify.annotations.NullMarked;
