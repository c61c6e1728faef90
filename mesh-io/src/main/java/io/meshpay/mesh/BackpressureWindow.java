package io.meshpay.mesh;

import java.util.function.IntSupplier;

/**
 * Implements backpressure for a link by counting its frames in flight: received but not yet
 * completed. The link stops reading while the window is full.
 *
 * <p>The event loop and the responding thread share the window without atomic read-modify-write
 * operations. Each thread counts the frames that it completes, and only the event loop sums the two
 * counters.
 *
 * <p>When the event loop stops reading, it publishes the count at which it wants to be woken, and
 * then rereads the responding thread's counter. The responding thread publishes its counter and
 * then checks for a wake-up request. Both fields are volatile, so at least one thread sees the
 * other's write (Dekker's argument) and no wake-up is lost.
 */
final class BackpressureWindow {
  private static final long NEVER = Long.MAX_VALUE;

  private final IntSupplier framesMax;

  // Owned by the event loop.
  private long received;
  private long completedOnLoop;

  // Owned by the responding thread; the event loop reads the volatile copy.
  private long completedOffLoop;
  private volatile long completedOffLoopPublished;

  private volatile long wakeAt = NEVER;

  BackpressureWindow(int framesMax) {
    this(() -> framesMax);
  }

  /**
   * Creates a window of variable size.
   *
   * @param framesMax queried on every check
   */
  BackpressureWindow(IntSupplier framesMax) {
    this.framesMax = framesMax;
  }

  /** Counts a frame passed to the receiver. Event loop only. */
  void received() {
    received++;
  }

  /** Counts the frame that was just received as several. Event loop only. */
  void countAs(int frames) {
    received += frames - 1;
  }

  /** Returns the current size of the window. Thread-safe. */
  int framesMax() {
    return framesMax.getAsInt();
  }

  /** Returns the total number of frames passed to the receiver. Event loop only. */
  long receivedTotal() {
    return received;
  }

  /** Returns whether another frame may be passed to the receiver. Event loop only. */
  boolean hasCapacity() {
    return inFlight() < framesMax.getAsInt();
  }

  /** Returns the number of frames in flight. Event loop only. */
  long inFlight() {
    long inFlight = received - completedOnLoop - completedOffLoopPublished;
    if (inFlight < 0) {
      throw new IllegalStateException("more frames completed than received: " + -inFlight);
    }
    return inFlight;
  }

  /** Counts frames completed on the event loop. */
  void completedOnLoop(int frames) {
    completedOnLoop += frames;
  }

  /**
   * Requests a wake-up when half of the window is free. Event loop only.
   *
   * @return true if it already is, in which case no wake-up follows
   */
  boolean armWake() {
    return armWake(framesMax.getAsInt() / 2);
  }

  /**
   * Requests a wake-up when at most {@code inFlight} frames are in flight. Event loop only.
   *
   * @return true if that is already so, in which case no wake-up follows
   */
  boolean armWake(long inFlight) {
    wakeAt = received - completedOnLoop - inFlight;
    if (inFlight() > inFlight) {
      return false;
    }
    wakeAt = NEVER;
    return true;
  }

  /**
   * Counts frames completed on the responding thread.
   *
   * @return true if the caller must wake the event loop
   */
  boolean completedOffLoop(int frames) {
    completedOffLoop += frames;
    completedOffLoopPublished = completedOffLoop;
    return completedOffLoop >= wakeAt;
  }
}
