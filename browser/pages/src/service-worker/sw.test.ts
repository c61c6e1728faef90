import { readFileSync } from 'node:fs';
import { runInNewContext } from 'node:vm';
import { transformWithOxc } from 'vite';
import { beforeEach, expect, it } from 'vitest';

const ORIGIN = 'https://pay.example.org';
const source = readFileSync(new URL('sw.ts', import.meta.url), 'utf8');
const { code } = await transformWithOxc(source, 'sw.ts');

/** The build that the node serves, or undefined while it is unreachable. */
let served: string | undefined;
const stored = new Map<string, Map<string, Response>>();

function fetch(request: string | Request): Promise<Response> {
  if (!served) return Promise.reject(new TypeError('offline'));
  const { pathname } = new URL(typeof request === 'string' ? request : request.url, ORIGIN);
  const found = pathname === '/' || pathname === `/assets/${served}.js`;
  const body = pathname === '/' ? `<script src="/assets/${served}.js">` : served;
  return Promise.resolve(new Response(body, { status: found ? 200 : 404 }));
}

const caches = {
  keys: () => [...stored.keys()],
  delete: (name: string) => stored.delete(name),
  open(name: string) {
    const cache = stored.get(name) ?? new Map<string, Response>();
    stored.set(name, cache);
    return {
      put: (path: string, response: Response) => cache.set(path, response),
      delete: (path: string) => cache.delete(path),
      addAll: (paths: string[]) =>
        Promise.all(paths.map(async (path) => cache.set(path, await fetch(path)))),
    };
  },
  match: (path: string, { cacheName }: { cacheName?: string }) =>
    [...stored]
      .find(([name, cache]) => (cacheName ?? name) === name && cache.has(path))?.[1]
      .get(path)
      ?.clone(),
};

/** Starts the worker of a build, and returns a function that sends it an event. */
function startWorker(
  version: string,
): (type: string, path?: string) => Promise<string | undefined> {
  const listeners = new Map<string, (event: object) => void>();
  runInNewContext(code, {
    BUILD: { version, pages: ['/'], assets: [`/assets/${version}.js`] },
    self: { addEventListener: listeners.set.bind(listeners), clients: { claim: () => undefined } },
    location: { origin: ORIGIN },
    ...{ caches, fetch, URL, setTimeout },
  });
  return async (type, path = '/') => {
    let result: Promise<Response | undefined> | undefined;
    const keep = (work: typeof result): unknown => (result = work);
    listeners.get(type)?.({
      request: new Request(ORIGIN + path),
      waitUntil: keep,
      respondWith: keep,
    });
    return (await result)?.text();
  };
}

let old: ReturnType<typeof startWorker>;

beforeEach(async () => {
  stored.clear();
  served = 'old';
  old = startWorker('old');
  await old('install');
  await old('activate');
});

it.each(['/api/desk/shift', '/relay', '/site.json', '/stalls.json'])(
  'leaves %s to the network',
  async (path) => {
    expect(await old('fetch', path)).toBeUndefined();
  },
);

it('serves the new page offline, and the old tabs’ assets until the new worker is activated', async () => {
  served = 'new';
  expect(await old('fetch', '/')).toContain('new.js');
  const next = startWorker('new');
  await next('install');
  served = undefined;
  expect(await old('fetch', '/')).toContain('new.js');
  expect(await old('fetch', '/assets/old.js')).toBe('old');
  expect(await old('fetch', '/assets/new.js')).toBe('new');

  await next('activate');
  expect(caches.keys()).toEqual(['meshpay-new']);
  expect(await next('fetch', '/')).toContain('new.js');
});

it('refuses to install a page of another build', async () => {
  await expect(startWorker('new')('install')).rejects.toThrow('not a page of build new');
  served = undefined;
  expect(await old('fetch', '/')).toContain('old.js');
});
