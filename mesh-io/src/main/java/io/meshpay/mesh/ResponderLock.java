package io.meshpay.mesh;

import java.util.concurrent.locks.ReentrantLock;

/**
 * Makes several responding threads act as one. It does nothing until it is enabled, so a server
 * with a single responding thread takes no lock. The event loop never takes it.
 */
final class ResponderLock {
  private final ReentrantLock lock = new ReentrantLock();
  private volatile boolean isEnabled;

  void enable() {
    if (!isEnabled) {
      isEnabled = true;
    }
  }

  /** Returns the argument for {@link #release}. */
  @SuppressWarnings("LockNotBeforeTry") // the caller has the try block
  boolean acquire() {
    if (!isEnabled) {
      return false;
    }
    lock.lock();
    return true;
  }

  void release(boolean isHeld) {
    if (isHeld) {
      lock.unlock();
    }
  }
}
