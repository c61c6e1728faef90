/** What the organiser has set up, as the gateway holds it: the plan, stalls, prices and limits. */
@NullMarked
package io.meshpay.site.accounts.plan;

import org.jspecify.annotations.NullMarked;
