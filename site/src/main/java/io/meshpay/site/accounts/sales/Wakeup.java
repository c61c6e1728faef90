package io.meshpay.site.accounts.sales;

import io.meshpay.client.net.ArrivalListener;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Ends the pause of a background thread early, on request or when a payment may have arrived. */
final class Wakeup implements ArrivalListener {
  private final Semaphore requests = new Semaphore(0);
  private volatile boolean isClosed;

  void request() {
    requests.release();
  }

  /** Waits for a request, which may have been made since the last pause. */
  void pause(long millisMax) throws InterruptedException {
    if (requests.tryAcquire(millisMax, TimeUnit.MILLISECONDS)) {
      var _ = requests.drainPermits();
    }
  }

  /** Ends the arrival watch at its next notification. */
  void close() {
    isClosed = true;
  }

  @Override
  public boolean onArrival(int authority) {
    request();
    return !isClosed;
  }

  @Override
  public void onFailed(Exception cause) {
    // Without notifications, the thread still runs after each full pause.
  }
}
