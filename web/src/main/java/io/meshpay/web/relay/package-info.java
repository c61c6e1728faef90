/**
 * Relays protocol messages between the WebSockets of phones and shared links to the authorities and
 * gateways. {@link io.meshpay.web.relay.Relay} connects the sockets to {@code RelayRouter}, a plain
 * single-threaded object that makes every decision. See "WebSocket" in docs/spec/transport.md and
 * "Web node" in docs/reference/limits.md.
 */
@NullMarked
package io.meshpay.web.relay;

import org.jspecify.annotations.NullMarked;
