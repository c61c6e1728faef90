/**
 * {@code meshpay monitor}: runs Prometheus with the project's rules against local authorities and
 * gateways.
 */
@NullMarked
package io.meshpay.load.monitor;

import org.jspecify.annotations.NullMarked;
