import { afterEach, expect, it, vi } from 'vitest';
import { post } from './http.js';

afterEach(() => {
  vi.unstubAllGlobals();
  vi.useRealTimers();
});

const failure = (status: number, code: string): { kind: 'refused'; code: string } | undefined =>
  status === 409 ? { kind: 'refused', code } : undefined;

it.each([
  [200, '{"units":"5"}', { kind: 'ok', value: { units: '5' } }],
  [409, '{"code":"DAY_LIMIT"}', { kind: 'refused', code: 'DAY_LIMIT' }],
  [409, '{}', { kind: 'unknown' }],
  [503, '{"code":"NO_QUORUM"}', { kind: 'unknown' }],
  [200, '<html>Log in to the Wi-Fi</html>', { kind: 'unknown' }],
])('reads HTTP %i with %s', async (status, text, reply) => {
  vi.stubGlobal('fetch', () => Promise.resolve(new Response(text, { status })));
  expect(await post('/api', {}, { failure })).toEqual(reply);
});

it('sends the login and amounts, and leaves the outcome unknown after a timeout', async () => {
  vi.useFakeTimers();
  let sent: RequestInit | undefined;
  vi.stubGlobal('fetch', (_: string, init: RequestInit) => {
    sent = init;
    return new Promise((_, reject) => init.signal?.addEventListener('abort', reject));
  });
  const reply = post('/api', { units: 5n }, { loginCode: 'abc', failure });
  await vi.runAllTimersAsync();
  expect(await reply).toEqual({ kind: 'unknown' });
  expect(sent).toMatchObject({ headers: { Authorization: 'Bearer abc' }, body: '{"units":"5"}' });
});
