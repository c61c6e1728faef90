/**
 * The web node's side of the cash desk: the API that it forwards to the gateway, the {@code
 * cashier} commands, and the handover of the files of version 1.0.0. The desk's rules and records
 * are in {@code io.meshpay.site.accounts.desk}.
 */
@NullMarked
package io.meshpay.site.desk;

import org.jspecify.annotations.NullMarked;
