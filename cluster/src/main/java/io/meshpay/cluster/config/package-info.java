/** The configuration of a cluster, and the layout of a machine's data directory. */
@NullMarked
package io.meshpay.cluster.config;

import org.jspecify.annotations.NullMarked;
