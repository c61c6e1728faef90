/** The console's changes to stalls, tills, prices, logins and bank accounts. */
@NullMarked
package io.meshpay.site.accounts.admin;

import org.jspecify.annotations.NullMarked;
