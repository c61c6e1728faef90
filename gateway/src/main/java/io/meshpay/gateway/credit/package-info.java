/**
 * Pays each credit booked in the ledger on the mesh exactly once, detects a rolled-back ledger, and
 * rebuilds a ledger from the mesh.
 */
@NullMarked
package io.meshpay.gateway.credit;

import org.jspecify.annotations.NullMarked;
