import { toHex } from '@meshpay/client';
import { useEffect } from 'preact/hooks';
import { Observable } from './observable.js';
import { useStallName } from './site.js';
import { useVisible } from './visibility.js';

const RECHECK_MILLIS = 15_000;

/** Counts the requests to the page to read the list of stalls again. */
export const stallRequests = new Observable(0);

/** Returns a stall's name. While it has none, the list is read again, because it may just be signed. */
export function useAwaitedStallName(address: Uint8Array, isAwaited = true): string | undefined {
  const name = useStallName()(address);
  const isMissing = useVisible() && isAwaited && name === undefined;
  useEffect(() => {
    if (!isMissing) return undefined;
    const request = (): void => stallRequests.set(stallRequests.value + 1);
    request();
    const timer = setInterval(request, RECHECK_MILLIS);
    return () => clearInterval(timer);
  }, [isMissing, toHex(address)]);
  return name;
}
