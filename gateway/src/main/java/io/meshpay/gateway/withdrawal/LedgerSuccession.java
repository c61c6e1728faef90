package io.meshpay.gateway.withdrawal;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.value.PublicKey;
import java.util.List;

/**
 * Prevents double payouts when a successor gets a copy of a revoked gateway's ledger. What is
 * payable in the copy is payable in the original too, so it is put on hold once.
 */
public final class LedgerSuccession {
  private LedgerSuccession() {}

  /**
   * Puts the unpaid withdrawals on hold and claims the ledger, if this is the first gateway and the
   * ledger is such a copy.
   *
   * @return how many withdrawals were put on hold
   */
  public static int holdIfCopied(
      Committee committee, PublicKey self, WithdrawalRepository withdrawals)
      throws LedgerException {
    List<String> revoked =
        committee.retiredGateways().stream()
            .map(index -> Address.format(committee.gateways().get(index).key()))
            .toList();
    if (revoked.isEmpty()
        || revoked.contains(Address.format(self))
        || !WithdrawalSubsystem.isFirst(committee, self)
        || withdrawals.isClaimed()
        || withdrawals.unpaid(Integer.MAX_VALUE).stream()
            .noneMatch(each -> revoked.contains(each.withdrawal().gateway()))) {
      return 0;
    }
    int held = withdrawals.holdUnpaid();
    withdrawals.claim();
    return held;
  }
}
