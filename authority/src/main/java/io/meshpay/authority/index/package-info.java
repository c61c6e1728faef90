/**
 * A rebuildable index from accounts to the journal records of their payments.
 *
 * <p>{@link io.meshpay.authority.index.HistoryIndex} is the entry point, and {@link
 * io.meshpay.authority.index.HistoryFeed} populates it. The index is a log-structured merge (LSM)
 * tree. {@link io.meshpay.authority.index.HistoryMemtable} is the memtable for the newest payments.
 * {@link io.meshpay.authority.index.HistoryCompactor} flushes a full memtable to a sorted,
 * immutable {@link io.meshpay.authority.index.SortedRun}, and merges runs so that their number
 * grows logarithmically with the history. Each run covers its own range of journal positions, so a
 * query reads the runs in order.
 *
 * <p>The journal is the source of truth. If an index file is corrupt, the index is rebuilt from the
 * journal and never repaired.
 */
@NullMarked
package io.meshpay.authority.index;

import org.jspecify.annotations.NullMarked;
