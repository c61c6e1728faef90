import { Relay } from '@meshpay/client';
import { useEffect, useRef } from 'preact/hooks';
import { tryFetch } from './http.js';
import { Observable, useObservable } from './observable.js';
import { database } from './storage/index.js';
import { watchVisibility } from './visibility.js';

/** `connecting` describes only the first attempt, so that the status does not flicker on retries. */
export type ConnectionState = 'connecting' | 'online' | 'offline';

const CONNECTING_MAX_MILLIS = 5000;
const PROBE_TIMEOUT_MILLIS = 6000;

const state = new Observable<ConnectionState>('connecting');
const resumptions = new Observable(0);
let relay: Relay | undefined;
let connectingTimer: ReturnType<typeof setTimeout> | undefined;

const resume = (): void => resumptions.set(resumptions.value + 1);

/** Out of range, an attempt hangs rather than fails, so a slow one also counts as offline. */
function show(next: ConnectionState): void {
  clearTimeout(connectingTimer);
  if (next === 'connecting') connectingTimer = setTimeout(show, CONNECTING_MAX_MILLIS, 'offline');
  state.set(next);
}

/** A reverse proxy answers with a server error while the web node is down. */
async function isReachable(): Promise<boolean> {
  const status = await tryFetch(
    '/icon.png',
    PROBE_TIMEOUT_MILLIS,
    { method: 'HEAD', cache: 'no-store' },
    (response) => Promise.resolve(response.status),
  );
  return status !== undefined && status < 500;
}

/** Connects to the relay if the page uses it, and renews all connections when the user returns. */
export function startConnections(withRelay: boolean): void {
  if (withRelay) {
    relay = Relay.connect(`${location.origin.replace(/^http/, 'ws')}/relay`, { isReachable });
    show('connecting');
    relay.onStatus((status) => {
      if (status === 'connected') {
        show('online');
        resume();
      } else if (status !== 'connecting') {
        show('offline');
      } else if (state.value === 'online') {
        show('connecting');
      }
    });
  }
  // A socket that a locked phone has lost can still look open.
  const renew = (): void => {
    database.disconnect();
    relay?.reconnect();
    resume();
  };
  watchVisibility(renew);
  addEventListener('online', renew);
  addEventListener('offline', () => relay?.reconnect());
}

export function useRelay(): Relay {
  if (!relay) throw new Error('useRelay() was called on a page that was started without a relay');
  return relay;
}

export function useConnectionState(): ConnectionState {
  return useObservable(state);
}

/** Whether the web node is connected. It says nothing about the authorities behind it. */
export function useOnline(): boolean {
  return useConnectionState() === 'online';
}

/** Runs `action` on mount, whenever the page becomes visible, and after every reconnection. */
export function useResume(action: () => unknown): void {
  const latest = useRef(action);
  latest.current = action;
  useEffect(() => {
    const run = (): void => void latest.current();
    run();
    return resumptions.subscribe(run);
  }, []);
}
