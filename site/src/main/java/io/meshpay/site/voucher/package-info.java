/** Printed prepaid vouchers: funded accounts whose keys a wallet page sweeps. */
@NullMarked
package io.meshpay.site.voucher;

import org.jspecify.annotations.NullMarked;
