// The tests that need no help from the phone's owner. Each uses what the wallet uses, and no key.
import { keyValues } from '../common/index.js';
import { isInAppBrowser } from '../common/onboarding/web-view.js';

const VISIT_KEY = 'check/visit';
const OFFLINE_PAGES = ['/', '/till'];

export function probeBrowser(): 'browserOk' | 'insecure' | 'inApp' {
  return !isSecureContext ? 'insecure' : isInAppBrowser() ? 'inApp' : 'browserOk';
}

export type StorageResult = 'storageKept' | 'storageNew' | 'storageFailed';

/** Only a later visit can show that the browser keeps what it has stored. */
export async function probeStorage(): Promise<StorageResult> {
  try {
    const earlier = await keyValues.get(VISIT_KEY);
    const now = Date.now();
    await keyValues.put(VISIT_KEY, now);
    if ((await keyValues.get(VISIT_KEY)) !== now) return 'storageFailed';
    return earlier === undefined ? 'storageNew' : 'storageKept';
  } catch {
    return 'storageFailed';
  }
}

/** Whether a service worker is active and has the pages. Both APIs can be missing or blocked. */
export async function hasOfflineCopy(): Promise<boolean> {
  try {
    const registration = await navigator.serviceWorker.getRegistration();
    const copies = OFFLINE_PAGES.map((page) => caches.match(page, { ignoreVary: true }));
    return Boolean(registration?.active) && (await Promise.all(copies)).every(Boolean);
  } catch {
    return false;
  }
}
