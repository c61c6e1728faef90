/** Replicates a site's ledger to a log on other machines, and lets only one machine write it. */
@NullMarked
package io.meshpay.gateway.replication;

import org.jspecify.annotations.NullMarked;
