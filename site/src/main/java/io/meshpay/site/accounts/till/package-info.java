/** The operations of tills: logins, baskets, refunds and cup deposits. */
@NullMarked
package io.meshpay.site.accounts.till;

import org.jspecify.annotations.NullMarked;
