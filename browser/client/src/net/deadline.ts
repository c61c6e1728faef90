/** The lifetime of an operation. When it ends, the operation's requests and pauses end too. */
export class Deadline {
  private readonly listeners = new Set<() => void>();
  private hasEnded = false;

  /** Whether the time is up. A method, because the answer changes across an `await`. */
  ended(): boolean {
    return this.hasEnded;
  }

  /** Returns a deadline that ends after the given time, or with this one if that is earlier. */
  child(millis = Infinity): Deadline {
    const child = new Deadline();
    child.onEnd(this.onEnd(() => child.end()));
    child.endAfter(millis);
    return child;
  }

  /** Shortens the deadline; it is never extended. */
  endAfter(millis: number): void {
    if (millis === Infinity) return;
    const timer = setTimeout(() => this.end(), millis);
    this.onEnd(() => clearTimeout(timer));
  }

  end(): void {
    this.hasEnded = true;
    const listeners = [...this.listeners];
    this.listeners.clear();
    for (const listener of listeners) listener();
  }

  /** Calls the listener at the end, or at once if that has passed. Returns its removal. */
  onEnd(listener: () => void): () => void {
    if (this.hasEnded) listener();
    else this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** Resolves at the end. */
  expiry(): Promise<void> {
    return new Promise((resolve) => this.onEnd(resolve));
  }

  sleep(millis: number): Promise<void> {
    return this.child(millis).expiry();
  }
}

/** Exponential backoff. Jitter keeps the phones of a restarted web node from returning at once. */
export class Backoff {
  private nextMillis: number;

  constructor(
    private readonly firstMillis: number,
    private readonly maxMillis: number,
  ) {
    this.nextMillis = firstMillis;
  }

  next(): number {
    const millis = this.nextMillis;
    this.nextMillis = Math.min(2 * millis, this.maxMillis);
    return millis * (0.75 + Math.random() / 2);
  }

  reset(): void {
    this.nextMillis = this.firstMillis;
  }
}
