package io.meshpay.state.rules;

import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.Int128;

/**
 * Bounds the store entries that descend from one gateway credit or opening balance.
 *
 * <p>Keys cost nothing and money can be reused, so neither a limit per account nor a minimum amount
 * bounds anything. Instead, each balance has a <i>quota</i> of units that is conserved:
 *
 * <ul>
 *   <li>Only a gateway's credit and an opening balance create units, {@value #PER_CREDIT} each.
 *   <li>A payment moves units from the payer to the payee, roughly in proportion to the money. A
 *       stall therefore collects the units of its customers.
 *   <li>A balance keeps its last unit for good. A payment that creates a balance needs a spare unit
 *       to hand over, so at most {@value #PER_CREDIT} balances descend from a credit.
 *   <li>The vote for a repeated withdrawal or for a thaw destroys units. The vote pays and not the
 *       execution, because it creates the entries even if no certificate follows.
 * </ul>
 *
 * <p>Units depend on the order of executions, so authorities may count slightly differently. They
 * are therefore not part of the state digest or of an epoch's state, and a lack of them only delays
 * a vote; see {@link VoteLimiter}. They are a function of the journal and not of any setting, so a
 * restart or a failover does not reset them.
 *
 * <p>A posting has no room for units. A payment to another shard destroys one unit and delivers
 * none, except that the payee's shard recognises a gateway's credit by its certificate.
 */
final class EntryQuota {
  static final int PER_CREDIT = AccountRecord.QUOTA_INITIAL;

  /** Payments to existing balances leave the payer this many units, for new payees. */
  private static final int KEPT = 8;

  /** A new balance gets an eighth of the payer's spare units up to this, however small it is. */
  private static final int STARTER_MAX = 4;

  private EntryQuota() {}

  /** Returns the units that a balance can give away. */
  static int spare(AccountRecord balance) {
    return Math.max(0, balance.quota() - 1);
  }

  /** Destroys units, as far as the balance has them to spare. */
  static void spend(AccountRecord balance, int units) {
    balance.quota(balance.quota() - Math.min(units, spare(balance)));
  }

  static void add(AccountRecord balance, int units) {
    balance.quota(Math.min(AccountRecord.QUOTA_MAX, balance.quota() + units));
  }

  /**
   * Returns the units that accompany a payment.
   *
   * @param left the payer's balance after the payment
   * @param isToNew whether the payment creates the payee's balance
   */
  static int share(AccountRecord payer, long amount, Int128 left, boolean isToNew) {
    int spare = spare(payer);
    long remaining = Math.max(0, left.clampToLong());
    if (isToNew && remaining == 0) {
      return spare; // A voucher is redeemed, or a wallet moves to a new key.
    }
    double fraction = amount / ((double) amount + remaining);
    int proportional = (int) Math.ceil(Math.max(0, payer.quota() - KEPT) * fraction);
    return isToNew
        ? Math.max(proportional, Math.min(STARTER_MAX, Math.ceilDiv(spare, KEPT)))
        : proportional;
  }

  /**
   * Returns the units with which a balance starts a later epoch: one, and one more for each binary
   * digit of the amount. A full credit each would multiply the units of an attacker who has spread
   * cents over many accounts.
   */
  static int atOpening(Int128 balance) {
    return 1 + Long.SIZE - Long.numberOfLeadingZeros(Math.max(0, balance.clampToLong()));
  }
}
