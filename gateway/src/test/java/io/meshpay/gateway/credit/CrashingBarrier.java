package io.meshpay.gateway.credit;

import io.meshpay.gateway.ledger.CommitBarrier;
import java.sql.Connection;

/** Simulates random crashes before and after a ledger's writes. */
final class CrashingBarrier implements CommitBarrier {
  private final FakeIssuerAccount process;
  private boolean isWriting;

  CrashingBarrier(FakeIssuerAccount process) {
    this.process = process;
  }

  @Override
  public void admit() {
    process.maybeCrash();
    isWriting = true;
  }

  @Override
  public long newestChange(Connection connection) {
    return 0;
  }

  @Override
  public void await(long change) {
    if (isWriting) {
      isWriting = false;
      process.maybeCrash();
    }
  }
}
