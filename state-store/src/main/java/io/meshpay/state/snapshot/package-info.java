/**
 * Snapshots: files that hold the whole state at one journal position. They are written from a store
 * that is not changing, or from a copy-on-write image of a running ledger.
 */
@NullMarked
package io.meshpay.state.snapshot;

import org.jspecify.annotations.NullMarked;
