// Makes the phone's back gesture do what the screen's own back button does.
import { createContext } from 'preact';
import { useContext, useLayoutEffect } from 'preact/hooks';

type Back = (() => void) | undefined;

/** Marks the one session history entry that all screens but a page's home screen share. */
const INNER_SCREEN = 'inner';

/** What the gesture does on screens without a back button. If undefined, it leaves the page. */
export const DefaultBack = createContext<Back>(undefined);

let current: { readonly back: Back } | undefined;

/** Adds the entry that the next gesture removes. It waits while a link, maybe a key, is in the URL. */
function addEntry(): void {
  if (current?.back && history.state !== INNER_SCREEN && location.hash === '') {
    history.pushState(INNER_SCREEN, '');
  }
}

export function startBackGesture(): void {
  addEventListener('popstate', () => {
    // Following a link also fires popstate, before hashchange (MDN, "Window: popstate event").
    if (location.hash !== '' || history.state === INNER_SCREEN) return;
    current?.back?.();
    // A screen that stays does not render again.
    setTimeout(addEntry);
  });
  addEventListener('hashchange', addEntry);
}

export function useBackGesture(onBack: Back): void {
  const defaultBack = useContext(DefaultBack);
  useLayoutEffect(() => {
    const own = (current = { back: onBack ?? defaultBack });
    addEntry();
    return () => {
      if (current === own) current = undefined;
    };
  });
}
