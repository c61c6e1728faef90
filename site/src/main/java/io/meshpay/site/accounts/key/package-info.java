/** Derives the keys, logins and card codes of a site from its secret. */
@NullMarked
package io.meshpay.site.accounts.key;

import org.jspecify.annotations.NullMarked;
