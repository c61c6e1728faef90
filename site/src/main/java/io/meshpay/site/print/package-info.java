/** Printed material that commands create on demand: cards, vouchers and the poster. */
@NullMarked
package io.meshpay.site.print;

import org.jspecify.annotations.NullMarked;
