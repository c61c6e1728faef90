package io.meshpay.core.change.net;

import org.jspecify.annotations.Nullable;

/** A group of requests and timers that are cancelled together. */
public final class Scope {
  private final @Nullable Scope parent;
  private boolean isCancelled;

  /** Creates a scope without a parent. */
  public Scope() {
    this(null);
  }

  private Scope(@Nullable Scope parent) {
    this.parent = parent;
  }

  /** Returns a scope that also ends when this one does. */
  public Scope child() {
    return new Scope(this);
  }

  /** Ensures that no further callback of this scope runs. */
  public void cancel() {
    isCancelled = true;
  }

  public boolean isActive() {
    return !isCancelled && (parent == null || parent.isActive());
  }
}
