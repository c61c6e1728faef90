/** The action log, which records who did what, and the state of the site that follows from it. */
@NullMarked
package io.meshpay.site.accounts.action;

import org.jspecify.annotations.NullMarked;
