/**
 * {@code meshpay monitor}: runs Prometheus with the project's rules against local authorities and
 * gateways.
 */
@NullMarked
package io.meshpay.tools.monitor;

import org.jspecify.annotations.NullMarked;
