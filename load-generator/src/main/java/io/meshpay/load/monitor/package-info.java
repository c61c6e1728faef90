/**
 * {@code meshpay monitor}: runs Prometheus and Grafana with the project's rules and dashboards
 * against local servers.
 */
@NullMarked
package io.meshpay.load.monitor;

import org.jspecify.annotations.NullMarked;
