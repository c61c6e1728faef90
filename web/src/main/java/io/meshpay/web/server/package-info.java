/** The web node's HTTP server: pages, TLS, security headers, and its assembly. */
@NullMarked
package io.meshpay.web.server;

import org.jspecify.annotations.NullMarked;
