/**
 * Closing a site. Each machine hands its services over on a disk and can then no longer vote, and
 * one host continues them for the refund period with new keys.
 */
@NullMarked
package io.meshpay.site.setup.close;

import org.jspecify.annotations.NullMarked;
