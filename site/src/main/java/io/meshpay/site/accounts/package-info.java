/** The part of a site that runs in the gateway, which alone has the keys of stalls and cards. */
@NullMarked
package io.meshpay.site.accounts;

import org.jspecify.annotations.NullMarked;
