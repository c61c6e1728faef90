/** Creates the files of a new committee, for {@code meshpay committee create} and the harness. */
@NullMarked
package io.meshpay.committee.setup;

import org.jspecify.annotations.NullMarked;
