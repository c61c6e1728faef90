package io.meshpay.simulator;

import io.meshpay.client.session.Waiting;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Somebody who waits: for a payment, or for a while. The product's code for people waits on its
 * thread. Here that thread runs only while the timeline stands still for it, so that one thing
 * happens at a time, and in the same order in every run.
 */
final class Person implements Waiting {
  /** Thrown where somebody waits who is to wait no longer. */
  static final class GoneException extends InterruptedException {
    private static final long serialVersionUID = 1L;
  }

  /** All that a person does. */
  @FunctionalInterface
  interface Life {
    void live(Person person) throws Exception;
  }

  /** Hears of a person on the timeline's thread. */
  interface Observer {
    /** He has begun to wait. */
    void waits();

    /**
     * He does nothing any more, though nobody {@linkplain #end ended} him.
     *
     * @param why what he couldn't handle; null if there was nothing left to do
     */
    void ended(@Nullable Throwable why);
  }

  private final Timeline timeline;
  private final Observer observer;
  private final Thread thread;
  private @Nullable Throwable failure;
  private volatile @Nullable Thread stoodStill;
  private volatile boolean isGone;
  private volatile boolean hasEnded;

  Person(Timeline timeline, Life life, Observer observer) {
    this.timeline = timeline;
    this.observer = observer;
    thread = Thread.ofVirtual().unstarted(() -> run(life));
  }

  private void run(Life life) {
    try {
      life.live(this);
    } catch (Throwable thrown) {
      failure = thrown;
    }
    hasEnded = true;
    LockSupport.unpark(goOn());
  }

  /** Lets the timeline go on; returns its thread, which may sleep. */
  private @Nullable Thread goOn() {
    Thread other = stoodStill;
    stoodStill = null;
    return other;
  }

  /** Begins to live. */
  void start() {
    stoodStill = Thread.currentThread();
    thread.start();
    standStill();
  }

  private void resume() {
    if (!hasEnded) {
      stoodStill = Thread.currentThread();
      LockSupport.unpark(thread);
      standStill();
    }
  }

  /** Waits on the timeline's thread until he waits, or has ended. */
  private void standStill() {
    while (stoodStill != null) {
      LockSupport.park(this);
    }
    if (isGone) {
      return;
    }
    if (hasEnded) {
      observer.ended(failure);
    } else {
      observer.waits();
    }
  }

  /** Waits on his own thread until {@link #resume} is called. */
  private void pause() throws GoneException {
    requireThere();
    LockSupport.unpark(goOn());
    while (stoodStill == null) {
      LockSupport.park(this);
    }
    requireThere();
  }

  /** Throws if this person has been ended. */
  void requireThere() throws GoneException {
    if (isGone) {
      throw new GoneException();
    }
  }

  /** Ends him where he waits. */
  void end() {
    isGone = true;
    resume();
  }

  /** Does nothing for a while. */
  void sleep(long micros) throws GoneException {
    timeline.after(micros, this::resume);
    pause();
  }

  /** Waits as long as it takes: each flow ends by its deadline. */
  @Override
  public void await(CompletableFuture<?> outcome, long millisMax) throws GoneException {
    if (!outcome.isDone()) {
      var _ = outcome.whenComplete((_, _) -> timeline.after(0, this::resume));
      pause();
    }
  }
}
