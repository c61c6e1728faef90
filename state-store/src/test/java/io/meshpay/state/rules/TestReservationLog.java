package io.meshpay.state.rules;

import io.meshpay.state.shard.ReservationLog;
import java.io.ByteArrayOutputStream;
import java.util.concurrent.CompletableFuture;

/** The log of one leadership, which commits at once unless a test stalls it. */
final class TestReservationLog implements ReservationLog {
  private final ByteArrayOutputStream committed;
  boolean isStalled;
  boolean hasEnded;

  TestReservationLog(ByteArrayOutputStream committed) {
    this.committed = committed;
  }

  @Override
  public CompletableFuture<Void> append(byte[] records) {
    if (isStalled) {
      return new CompletableFuture<>();
    }
    committed.writeBytes(records);
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public boolean hasEnded() {
    return hasEnded;
  }
}
