/** A node's HTTP endpoints for health probes, status and metrics, and their client. */
@NullMarked
package io.meshpay.node.http;

import org.jspecify.annotations.NullMarked;
