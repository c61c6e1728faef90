/**
 * The accounts whose keys the gateway derives from a site's secret and holds, and the stalls, tills
 * and action log of that site. {@link io.meshpay.gateway.held.HeldSite} assembles them.
 */
@NullMarked
package io.meshpay.gateway.held;

import org.jspecify.annotations.NullMarked;
