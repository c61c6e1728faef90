package io.meshpay.site.accounts.sales.index;

import io.meshpay.gateway.ledger.InMemoryLedger;
import io.meshpay.gateway.ledger.PrimaryLedger;
import org.junit.jupiter.api.AutoClose;

/** Runs the contract on SQLite. */
final class SalesIndexTest implements SalesContract {
  @AutoClose private final InMemoryLedger database = new InMemoryLedger(() -> 0);
  private final PrimaryLedger ledger = database.open();

  @Override
  public PrimaryLedger ledger() {
    return ledger;
  }
}
