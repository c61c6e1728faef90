/** Tests and helpers that the modules cluster and simulator share. */
@NullMarked
package io.meshpay.cluster.testing;

import org.jspecify.annotations.NullMarked;
