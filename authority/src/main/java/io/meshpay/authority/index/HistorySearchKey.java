package io.meshpay.authority.index;

import io.meshpay.protocol.value.PublicKey;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A lower bound for searching sorted history entries: an account, a role, and a journal position or
 * sequence number.
 */
final class HistorySearchKey {
  private final DirectBuffer account;
  private final HistoryRole role;
  private final boolean isBySequenceNumber;
  private final long number;

  private HistorySearchKey(
      DirectBuffer account, HistoryRole role, boolean isBySequenceNumber, long number) {
    this.account = account;
    this.role = role;
    this.isBySequenceNumber = isBySequenceNumber;
    this.number = number;
  }

  static HistorySearchKey position(DirectBuffer account, HistoryRole role, long position) {
    return new HistorySearchKey(account, role, false, position);
  }

  /** Creates a key for sent payments, the only entries that are also sorted by sequence number. */
  static HistorySearchKey sequenceNumber(DirectBuffer account, long sequenceNumber) {
    return new HistorySearchKey(account, HistoryRole.SENT, true, sequenceNumber);
  }

  static DirectBuffer account(PublicKey account) {
    return new UnsafeBuffer(account.toBytes());
  }

  /** Returns whether this key sorts after the entry. */
  boolean isAfter(DirectBuffer buffer, int index) {
    int accounts = HistoryEntryLayout.compareAccounts(buffer, index, account, 0);
    if (accounts != 0) {
      return accounts < 0;
    }
    HistoryRole entryRole = HistoryEntryLayout.role(buffer, index);
    if (entryRole != role) {
      return entryRole == HistoryRole.SENT;
    }
    long entryNumber =
        isBySequenceNumber
            ? HistoryEntryLayout.sequenceNumber(buffer, index)
            : HistoryEntryLayout.position(buffer, index);
    return entryNumber < number;
  }

  /** Returns whether the entry has this key's account and role. */
  boolean isOf(DirectBuffer buffer, int index) {
    return HistoryEntryLayout.compareAccounts(buffer, index, account, 0) == 0
        && HistoryEntryLayout.role(buffer, index) == role;
  }
}
