package io.meshpay.authority.index;

import static io.meshpay.authority.index.HistoryReferenceModel.account;

import io.meshpay.state.rules.AllocationAssertions;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class HistoryMemtableTest {
  @Test
  void addDoesNotAllocate() {
    HistoryMemtable run = new HistoryMemtable(1024);
    UnsafeBuffer key = new UnsafeBuffer(account(1).toBytes());
    AllocationAssertions.assertNone(
        100_000,
        i -> {
          if (!run.hasCapacity()) {
            run.clear();
          }
          run.add(key, 0, HistoryRole.SENT, i + 1, i, i);
        });
  }
}
