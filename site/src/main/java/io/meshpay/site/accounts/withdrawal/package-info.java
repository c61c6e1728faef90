/** What visitors see of their withdrawals, and their new account after a returned transfer. */
@NullMarked
package io.meshpay.site.accounts.withdrawal;

import org.jspecify.annotations.NullMarked;
