/**
 * The accounts whose keys the gateway derives from a site's secret and holds, and the stalls, tills
 * and action log of that site. {@link io.meshpay.site.accounts.custody.Custody} assembles them.
 */
@NullMarked
package io.meshpay.site.accounts.custody;

import org.jspecify.annotations.NullMarked;
