/**
 * The files that tell an authority whether its data is the newest: the marker beside the key, the
 * markers in a data directory, and the directories of the epochs. All access goes through {@link
 * io.meshpay.core.data.DiskTree}.
 */
@NullMarked
package io.meshpay.core.data;

import org.jspecify.annotations.NullMarked;
