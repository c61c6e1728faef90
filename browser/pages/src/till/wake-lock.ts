import { useEffect } from 'preact/hooks';

/**
 * Keeps the screen on while the component is mounted. The browser releases the lock when the page
 * is hidden, may refuse it to save power, and offers it only on secure origins (MDN, "Screen Wake
 * Lock API"). WebKit grants a page its first lock only during a tap (WakeLock::request in
 * WakeLock.cpp), so every tap asks again until one is granted. The till works without it.
 */
export function useWakeLock(): void {
  useEffect(() => {
    if (!('wakeLock' in navigator)) return;
    let lock: WakeLockSentinel | undefined;
    let isMounted = true;
    const isLocked = (): boolean => lock !== undefined && !lock.released;
    const acquire = (): void => {
      if (document.visibilityState !== 'visible' || isLocked()) return;
      navigator.wakeLock.request('screen').then(
        (granted) => {
          if (isMounted && !isLocked()) lock = granted;
          else void granted.release();
        },
        () => undefined,
      );
    };
    const events = ['visibilitychange', 'touchend', 'click', 'keydown'];
    acquire();
    for (const type of events) document.addEventListener(type, acquire, true);
    return () => {
      isMounted = false;
      for (const type of events) document.removeEventListener(type, acquire, true);
      void lock?.release();
    };
  }, []);
}
