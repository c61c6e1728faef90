package io.meshpay.site.accounts.sales;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.contract.DeskNodeRequest;
import java.util.List;

/**
 * The site whose sales are counted.
 *
 * @param feeAccount the account that collects the stalls' fees
 */
public record SalesSite(Token token, BusinessDays days, PublicKey feeAccount, StallSource stalls) {
  /** A custodial stall. */
  public record StallAccount(String id, String name, PublicKey key) {}

  /** Lists the cashiers' shifts. */
  @FunctionalInterface
  public interface ShiftSource {
    DeskNodeRequest.AllShifts list() throws LedgerException;
  }

  /** Sums the site's cup deposits that are still in stalls' accounts. */
  @FunctionalInterface
  public interface DepositSource {
    long units() throws LedgerException;
  }

  /** Lists the stalls. It is called about once a second. */
  @FunctionalInterface
  public interface StallSource {
    /** Returns every stall that has ever existed, because a closed one keeps its money. */
    List<StallAccount> list() throws LedgerException;
  }
}
