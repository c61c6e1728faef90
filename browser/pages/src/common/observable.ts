import { useLayoutEffect, useState } from 'preact/hooks';

/** A value that lives outside the component tree. */
export class Observable<T> {
  private readonly listeners = new Set<() => void>();

  constructor(private current: T) {}

  get value(): T {
    return this.current;
  }

  set(value: T): void {
    if (Object.is(value, this.current)) return;
    this.current = value;
    this.listeners.forEach((listener) => listener());
  }

  subscribe(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }
}

/** Returns the current value, and renders the component again when it changes. */
export function useObservable<T>(observable: Observable<T>): T {
  const [, setRendered] = useState(observable.value);
  useLayoutEffect(() => {
    const update = (): void => setRendered(observable.value);
    update();
    return observable.subscribe(update);
  }, [observable]);
  return observable.value;
}
