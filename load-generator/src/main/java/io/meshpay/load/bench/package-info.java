/**
 * The {@code meshpay bench} commands, and the phases of a load test: warm-up, measurement, rate
 * ramp and report.
 */
@NullMarked
package io.meshpay.load.bench;

import org.jspecify.annotations.NullMarked;
