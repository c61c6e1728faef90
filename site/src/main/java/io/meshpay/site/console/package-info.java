/**
 * The API of the organiser's console: organisers' logins, the node's share of the action log, and
 * the dispatch of each operation to the node or to the gateway.
 */
@NullMarked
package io.meshpay.site.console;

import org.jspecify.annotations.NullMarked;
