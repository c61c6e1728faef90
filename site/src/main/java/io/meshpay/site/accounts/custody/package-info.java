/**
 * Signs and finishes the orders of the accounts whose keys the gateway holds. {@link
 * io.meshpay.site.accounts.custody.Custody} opens them with their site.
 */
@NullMarked
package io.meshpay.site.accounts.custody;

import org.jspecify.annotations.NullMarked;
