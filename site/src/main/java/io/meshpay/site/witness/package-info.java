/** The ledger's log on the authorities' machines: a Raft group on Apache Ratis, and its client. */
@NullMarked
package io.meshpay.site.witness;

import org.jspecify.annotations.NullMarked;
