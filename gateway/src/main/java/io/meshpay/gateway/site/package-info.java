/**
 * The interface through which the {@code site} module plugs into a gateway, and the named
 * operations that tills and the console call through it.
 */
@NullMarked
package io.meshpay.gateway.site;

import org.jspecify.annotations.NullMarked;
