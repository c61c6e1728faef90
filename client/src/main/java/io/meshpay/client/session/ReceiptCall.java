package io.meshpay.client.session;

import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.net.ReceiptListener;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Lets a thread block until a query about a withdrawal's receipt has an outcome. */
final class ReceiptCall<T> implements ReceiptListener<T> {
  private final CompletableFuture<T> outcome = new CompletableFuture<>();

  @Override
  public void onOutcome(T ended) {
    outcome.complete(ended);
  }

  @Override
  public void onFailed(Exception cause) {
    outcome.completeExceptionally(cause);
  }

  T await(Waiting waiting, FlowSettings settings) throws IOException {
    try {
      long stuckMicros = settings.deadlineMicros() + SharedDeadlineCalls.STUCK_MICROS;
      waiting.await(outcome, TimeUnit.MICROSECONDS.toMillis(stuckMicros));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while querying the committee about a receipt", e);
    }
    if (!outcome.isDone()) {
      throw new IOException("the client's event loop does not respond; restart the program");
    }
    if (outcome.isCompletedExceptionally()) {
      Throwable cause = outcome.exceptionNow();
      throw new IOException(
          "cannot query the committee about a receipt: " + cause.getMessage(), cause);
    }
    return outcome.resultNow();
  }
}
