/**
 * The requests and replies of all site operations, from which the routes of the web node and the
 * types of the pages follow.
 */
@NullMarked
package io.meshpay.site.contract;

import org.jspecify.annotations.NullMarked;
