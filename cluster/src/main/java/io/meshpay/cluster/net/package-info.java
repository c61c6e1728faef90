/** The mutually authenticated TLS network between the machines of a cluster. */
@NullMarked
package io.meshpay.cluster.net;

import org.jspecify.annotations.NullMarked;
