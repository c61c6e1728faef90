/**
 * Delivery of missing certificates to a lagging authority. These classes have no access to a clock
 * or the network.
 */
@NullMarked
package io.meshpay.client.delivery;

import org.jspecify.annotations.NullMarked;
