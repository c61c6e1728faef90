/** The process of one machine: its assembly, startup guards, leader placement and telemetry. */
@NullMarked
package io.meshpay.cluster.machine;

import org.jspecify.annotations.NullMarked;
