/**
 * Decides when a key may vote. {@link io.meshpay.core.lifecycle.Lifecycle} has the rules; a single
 * machine, a machine of a cluster and the simulator run it through its ports.
 */
@NullMarked
package io.meshpay.core.lifecycle;

import org.jspecify.annotations.NullMarked;
