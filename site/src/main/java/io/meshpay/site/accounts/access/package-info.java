/** Authenticates cards and tills: their codes, PINs and blocks, and the limit on guesses. */
@NullMarked
package io.meshpay.site.accounts.access;

import org.jspecify.annotations.NullMarked;
