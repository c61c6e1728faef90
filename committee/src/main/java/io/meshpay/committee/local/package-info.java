/**
 * Runs authorities and gateways as local child processes, for the demo, load tests and integration
 * tests.
 */
@NullMarked
package io.meshpay.committee.local;

import org.jspecify.annotations.NullMarked;
