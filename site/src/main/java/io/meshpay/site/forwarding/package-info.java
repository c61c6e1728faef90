/**
 * The web node's link to the gateway of its site: the connection, the APIs that it forwards, and
 * stall names.
 */
@NullMarked
package io.meshpay.site.forwarding;

import org.jspecify.annotations.NullMarked;
