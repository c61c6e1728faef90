import { Observable, useObservable } from './observable.js';

const visible = new Observable(true);

/** Calls `onVisible` whenever the user returns to the page, also from the back/forward cache. */
export function watchVisibility(onVisible: () => void): void {
  const update = (): void => {
    visible.set(!document.hidden);
    if (!document.hidden) onVisible();
  };
  visible.set(!document.hidden);
  document.addEventListener('visibilitychange', update);
  addEventListener('pageshow', (event) => event.persisted && update());
}

export function useVisible(): boolean {
  return useObservable(visible);
}
