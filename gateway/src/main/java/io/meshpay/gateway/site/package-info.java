/**
 * The named operations that tills and the organiser's console call: their requests, refusals and
 * registry. The packages that implement them depend on this one.
 */
@NullMarked
package io.meshpay.gateway.site;

import org.jspecify.annotations.NullMarked;
