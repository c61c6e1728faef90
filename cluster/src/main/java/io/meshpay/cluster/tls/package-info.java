/** The credentials with which the machines of a cluster authenticate each other. */
@NullMarked
package io.meshpay.cluster.tls;

import org.jspecify.annotations.NullMarked;
