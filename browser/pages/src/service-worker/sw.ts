// Serves the pages from one cache per build, so that they open without a connection. Everything
// else (/relay, /api, site.json, stalls.json) goes to the network untouched.
//
// An update never mixes builds: a new worker fills its own cache completely or fails to install,
// and it does not call skipWaiting(), so it takes over only after every tab of the old build has
// closed (Service Workers specification, "Try Activate"). Navigations prefer the network, so a
// reload gets a new build at once. Offline, it gets the newest build that is complete.

/** Prepended by vite.config.ts. */
declare const BUILD: { version: string; pages: string[]; assets: string[] };

// TypeScript's WebWorker library cannot be loaded together with DOM, so these are declared here.
interface WorkerEvent extends Event {
  readonly request: Request;
  waitUntil(work: Promise<unknown>): void;
  respondWith(response: Promise<Response>): void;
}
const worker = self as unknown as {
  readonly clients: { claim(): Promise<void> };
  addEventListener(type: string, listener: (event: WorkerEvent) => void): void;
};

const CACHE_PREFIX = 'meshpay-';
const CACHE = CACHE_PREFIX + BUILD.version;
const NAVIGATION_TIMEOUT_MILLIS = 2000;

async function install(): Promise<void> {
  const cache = await caches.open(CACHE);
  await cache.addAll(BUILD.assets);
  for (const page of BUILD.pages) {
    const response = await fetch(page, { cache: 'no-cache' });
    // A node without a cash desk does not serve that page.
    if (response.status === 404 && page === '/desk') continue;
    const assets = (await response.clone().text()).match(/\/assets\/[^"]+/g);
    if (!response.ok || !assets?.every((asset) => BUILD.assets.includes(asset))) {
      throw new Error(`${page} is not a page of build ${BUILD.version}`);
    }
    await cache.put(page, response);
  }
  // A worker that was activated meanwhile has deleted this cache.
  if (!(await caches.keys()).includes(CACHE)) throw new Error(`${CACHE} has been deleted`);
  // The active worker, which may be a released one, then finds only this build's pages.
  for (const name of await otherCaches()) {
    const other = await caches.open(name);
    for (const page of BUILD.pages) await other.delete(page, { ignoreVary: true });
  }
}

async function otherCaches(): Promise<string[]> {
  return (await caches.keys()).filter((name) => name.startsWith(CACHE_PREFIX) && name !== CACHE);
}

async function activate(): Promise<void> {
  for (const name of await otherCaches()) await caches.delete(name);
  await worker.clients.claim();
}

/** Prefers this build, then a waiting one. A broken cache counts as a miss. */
async function cached(path: string): Promise<Response | undefined> {
  try {
    return (
      (await caches.match(path, { cacheName: CACHE, ignoreVary: true })) ??
      (await caches.match(path, { ignoreVary: true }))
    );
  } catch {
    return undefined;
  }
}

async function navigate(request: Request, path: string): Promise<Response> {
  const copy = await cached(path);
  if (!copy) return fetch(request);
  return Promise.race([
    fetch(request).then(
      (response) => (response.status >= 500 ? copy : response),
      () => copy,
    ),
    new Promise<Response>((resolve) => setTimeout(resolve, NAVIGATION_TIMEOUT_MILLIS, copy)),
  ]);
}

worker.addEventListener('install', (event) => event.waitUntil(install()));
worker.addEventListener('activate', (event) => event.waitUntil(activate()));
worker.addEventListener('fetch', (event) => {
  const { request } = event;
  const { origin, pathname } = new URL(request.url);
  if (request.method !== 'GET' || origin !== location.origin) return;
  if (BUILD.pages.includes(pathname)) {
    event.respondWith(navigate(request, pathname));
  } else if (pathname.startsWith('/assets/')) {
    event.respondWith(cached(pathname).then((copy) => copy ?? fetch(request)));
  }
});
