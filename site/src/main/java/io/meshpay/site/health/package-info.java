/**
 * The health of a whole site, as its services' status pages report it. The console and {@code
 * meshpay site check} share it.
 */
@NullMarked
package io.meshpay.site.health;

import org.jspecify.annotations.NullMarked;
