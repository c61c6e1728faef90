package io.meshpay.state.epoch;

import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.rules.AccountState;
import io.meshpay.state.rules.CanonicalOrder;
import io.meshpay.state.rules.EndedWithdrawal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a coordinator must deliver or amend to make two states equal. Balances are not listed,
 * because they follow from the certificates and receipts.
 */
public record StateDifferences(List<SequenceGap> gaps, List<ReceiptDifference> receipts) {
  /** An account with different next sequence numbers. An unknown account has the number 0. */
  public record SequenceGap(PublicKey account, long own, long other) {}

  /** A withdrawal that has ended differently, or in only one of the states. */
  public record ReceiptDifference(
      PublicKey account,
      long sequenceNumber,
      @Nullable EndedWithdrawal own,
      @Nullable EndedWithdrawal other) {}

  public boolean isEmpty() {
    return gaps.isEmpty() && receipts.isEmpty();
  }

  static StateDifferences between(EpochState own, EpochState other, int max) {
    return new StateDifferences(gaps(own, other, max), receipts(own, other, max));
  }

  private static List<SequenceGap> gaps(EpochState own, EpochState other, int max) {
    List<SequenceGap> gaps = new ArrayList<>();
    int i = 0;
    int j = 0;
    while ((i < own.accounts() || j < other.accounts()) && gaps.size() < max) {
      int order =
          i == own.accounts() ? 1 : j == other.accounts() ? -1 : own.compareAccounts(i, other, j);
      long here = order <= 0 ? own.nextSequenceNumberAt(i++) : 0;
      long there = order >= 0 ? other.nextSequenceNumberAt(j++) : 0;
      if (here != there) {
        AccountState account = order <= 0 ? own.accountAt(i - 1) : other.accountAt(j - 1);
        gaps.add(new SequenceGap(account.account(), here, there));
      }
    }
    return List.copyOf(gaps);
  }

  private static List<ReceiptDifference> receipts(EpochState own, EpochState other, int max) {
    List<ReceiptDifference> receipts = new ArrayList<>();
    int i = 0;
    int j = 0;
    while ((i < own.endedCount() || j < other.endedCount()) && receipts.size() < max) {
      int order =
          i == own.endedCount()
              ? 1
              : j == other.endedCount()
                  ? -1
                  : CanonicalOrder.RECEIPTS.compare(
                      own.endedAt(i).receipt(), other.endedAt(j).receipt());
      Settlement named = (order <= 0 ? own.endedAt(i) : other.endedAt(j)).receipt();
      EndedWithdrawal here = order <= 0 ? own.endedAt(i++) : null;
      EndedWithdrawal there = order >= 0 ? other.endedAt(j++) : null;
      if (!Objects.equals(here, there)) {
        receipts.add(new ReceiptDifference(named.account(), named.sequenceNumber(), here, there));
      }
    }
    return List.copyOf(receipts);
  }
}
