import { Database } from './database.js';
import { IndexedDbStore } from './indexed-db-store.js';
import { KeyValues } from './key-values.js';

const RELOAD_INTERVAL_MILLIS = 30_000;
let isReloading = false;

/**
 * Once the network process of an older WebKit has ended, only a new document can use IndexedDB again
 * (WebKit bug 309386). Every page resumes its work when it loads. The wait prevents a tight loop.
 */
function reloadOnce(): void {
  if (isReloading) return;
  isReloading = true;
  const [navigation] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
  const waitMillis = navigation?.type === 'reload' ? RELOAD_INTERVAL_MILLIS - performance.now() : 0;
  setTimeout(() => location.reload(), Math.max(waitMillis, 0));
}

export const database = new Database('meshpay', reloadOnce);
export const walletStore = new IndexedDbStore(database);
export const keyValues = new KeyValues(database);
