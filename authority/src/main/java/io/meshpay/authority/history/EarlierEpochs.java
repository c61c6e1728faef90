package io.meshpay.authority.history;

import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An authority's stored history of the epochs before its current one. Each thread needs its own
 * instance.
 */
public interface EarlierEpochs {
  /** The result of {@link #openingSequenceNumber} for an account that did not exist yet. */
  long ABSENT = -1;

  /**
   * Returns the number of earlier epochs. Epochs are indexed from 0 for genesis, so this is also
   * the index of the current one.
   */
  long count();

  /**
   * Returns an account's next sequence number at the start of an epoch, or {@link #ABSENT}.
   *
   * @param index 1..{@link #count}
   * @throws IOException if this authority does not have that opening
   */
  long openingSequenceNumber(long index, PublicKey account) throws IOException;

  /**
   * Opens the history of an earlier epoch.
   *
   * @return null unless this authority ended the epoch with exactly the accounts of the next
   *     opening. Any other journal may lack payments, or contain a thaw that was dropped
   */
  @Nullable HistoryReader open(long index) throws IOException;

  /**
   * Returns the journals from which {@link #open} serves an earlier epoch, without opening them.
   */
  List<StoredJournal> journals(long index) throws IOException;

  /**
   * Verifies the files behind {@link #openingSequenceNumber}, if this authority has them.
   *
   * @throws IOException if they are corrupt or unreadable
   */
  void verifyOpening(long index) throws IOException;

  /** Returns the shard that had an account in an earlier epoch. */
  default int shardOf(long index, PublicKey account) throws IOException {
    return 0;
  }

  /** As {@link #open(long)}, for one of the epoch's shards. */
  default @Nullable HistoryReader open(long index, int shard) throws IOException {
    return open(index);
  }
}
