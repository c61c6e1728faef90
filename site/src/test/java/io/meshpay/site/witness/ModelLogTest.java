package io.meshpay.site.witness;

import io.meshpay.gateway.replication.InMemoryLog;
import io.meshpay.gateway.replication.LedgerLog;
import io.meshpay.gateway.replication.LogCommand;
import io.meshpay.gateway.replication.LogState;

/** The simulator's model of the log. */
final class ModelLogTest extends LedgerLogContract {
  private final InMemoryLog log = new InMemoryLog();

  @Override
  LedgerLog log() {
    return log;
  }

  @Override
  LogState submit(LogCommand command) {
    return log.submit(command);
  }
}
