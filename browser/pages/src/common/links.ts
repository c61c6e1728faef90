import { Observable, useObservable } from './observable.js';

const pending = new Observable<string | undefined>(undefined);

/** Takes links out of the address bar at once, because a fragment may hold a key. */
export function startLinkIntake(): void {
  const take = (): void => {
    const fragment = location.hash.slice(1);
    if (fragment === '') return;
    history.replaceState(history.state, '', location.pathname + location.search);
    pending.set(fragment);
  };
  take();
  addEventListener('hashchange', take);
}

/** Handles a scanned or pasted link as if the page had been opened with it. */
export function openLink(text: string): void {
  pending.set(text.slice(text.indexOf('#') + 1).trim());
}

const clearLink = (): void => pending.set(undefined);

/** The latest link's fragment, without "#", and the function that marks it as handled. */
export function useLink(): [link: string | undefined, clear: () => void] {
  return [useObservable(pending), clearLink];
}

/** The absolute URL of a path on this site. */
export function pageUrl(path: string): string {
  return location.origin + path;
}
