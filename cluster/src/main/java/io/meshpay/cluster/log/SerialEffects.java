package io.meshpay.cluster.log;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Calls that are queued under a lock and made after it is released, in order and one at a time. The
 * consensus engine has locks of its own, so calling it under ours could deadlock.
 */
final class SerialEffects {
  private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isRunning = new AtomicBoolean();

  void add(Runnable effect) {
    queue.add(effect);
  }

  /** Runs the queued effects, unless another call is already doing so. */
  void run() {
    while (!queue.isEmpty() && isRunning.compareAndSet(false, true)) {
      try {
        for (Runnable effect = queue.poll(); effect != null; effect = queue.poll()) {
          effect.run();
        }
      } finally {
        isRunning.set(false);
      }
    }
  }
}
