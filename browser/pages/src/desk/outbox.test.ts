import 'fake-indexeddb/auto';
import { randomUUID } from 'node:crypto';
import { afterEach, expect, test, vi } from 'vitest';
import { Database } from '../common/storage/database.js';
import { KeyValues } from '../common/storage/key-values.js';
import { DeskApi, newKey, reversalOf, type Transaction } from './api.js';
import { Outbox, type Result, type Storage } from './outbox.js';

const topUp: Transaction = {
  kind: 'TOP_UP',
  key: newKey(),
  address: 'mp1',
  units: 500n,
  sequenceNumber: 0n,
};

const emptyStorage = (): Storage => new KeyValues(new Database(randomUUID()));

/** An outbox that holds the top-up, and whose node always gives this response. */
async function outboxAnswered(
  status: number,
  body: string,
  storage = emptyStorage(),
): Promise<Outbox> {
  vi.stubGlobal(
    'fetch',
    vi.fn(() => Promise.resolve(new Response(body, { status }))),
  );
  const outbox = new Outbox(storage, new DeskApi('code'), 'site/anna');
  await outbox.add(topUp);
  return outbox;
}

afterEach(() => vi.unstubAllGlobals());

test.each([
  [200, '<html>captive portal</html>'],
  [200, 'null'],
  [200, '{}'],
  [200, `{"key":"${newKey()}"}`],
  [401, 'a proxy wants a password'],
  [409, '{"code":"FROM_A_LATER_VERSION"}'],
  [429, '{"code":"OVERLOADED"}'],
  [503, '{"code":"UNAVAILABLE"}'],
])('HTTP %i with %s leaves the outcome unknown', async (status, body) => {
  const outbox = await outboxAnswered(status, body);
  expect(await outbox.send(topUp, true)).toEqual({ kind: 'unknown', isRevoked: false });
  expect(await outbox.unfinished()).toEqual(topUp);
});

test('a completed operation stays stored until the cashier has seen it', async () => {
  const outbox = await outboxAnswered(200, `{"key":"${topUp.key}","atMillis":"7","repeat":false}`);
  expect(await outbox.send(topUp, true)).toMatchObject({
    kind: 'done',
    completed: { atMillis: 7n },
  });
  expect(await outbox.unfinished()).toEqual(topUp);
});

test('a success is shown as a repeat after a reload, but never sent again', async () => {
  const storage = emptyStorage();
  const answer = `{"key":"${topUp.key}","atMillis":"7","repeat":false}`;
  await (await outboxAnswered(200, answer, storage)).send(topUp, true);
  const reloaded = new Outbox(storage, new DeskApi('code'), 'site/anna');
  expect(await reloaded.send(topUp, false)).toEqual({
    kind: 'done',
    completed: { key: topUp.key, atMillis: 7n, repeat: true },
  });
  await reloaded.setAside(topUp);
  await reloaded.repeatSetAside();
  expect(fetch).toHaveBeenCalledTimes(1);
});

test('a success is shown although it cannot be stored', async () => {
  const storage = emptyStorage();
  const outbox = await outboxAnswered(200, `{"key":"${topUp.key}"}`, storage);
  storage.update = () => Promise.reject(new Error('The disk is full.'));
  expect(await outbox.send(topUp, true)).toMatchObject({ kind: 'done' });
  expect(await outbox.send(topUp, false)).toMatchObject({ kind: 'done' });
});

test('another tab repeats nothing that it cannot mark as repeated', async () => {
  const storage = emptyStorage();
  await outboxAnswered(200, `{"key":"${topUp.key}"}`, storage);
  const otherTab = new Outbox(storage, new DeskApi('code'), 'site/anna');
  vi.spyOn(storage, 'update').mockRejectedValueOnce(new Error('The disk is full.'));
  await expect(otherTab.send(topUp, false)).rejects.toThrow('The disk is full.');
  expect(fetch).not.toHaveBeenCalled();
  expect(await otherTab.send(topUp, false)).toMatchObject({ kind: 'done' });
});

test('adding an operation again keeps its outcome', async () => {
  const outbox = await outboxAnswered(200, `{"key":"${topUp.key}"}`);
  await outbox.send(topUp, false);
  await outbox.add(topUp);
  expect(await outbox.send(topUp, true)).toMatchObject({ kind: 'done' });
  expect(fetch).toHaveBeenCalledTimes(1);
});

test('a refusal is shown again after a reload, but never sent again', async () => {
  const outbox = await outboxAnswered(409, '{"code":"LIMIT_EXCEEDED"}');
  expect(await outbox.send(topUp, true)).toEqual({ kind: 'refused', code: 'LIMIT_EXCEEDED' });
  expect(await outbox.send(topUp, false)).toEqual({ kind: 'refused', code: 'LIMIT_EXCEEDED' });
  await outbox.remove(topUp);
  expect(await outbox.send(topUp, false)).toEqual({ kind: 'gone' });
  expect(fetch).toHaveBeenCalledTimes(1);
});

test('a revoked login settles only the first attempt', async () => {
  const outbox = await outboxAnswered(401, '{"code":"UNAUTHORIZED"}');
  expect(await outbox.send(topUp, false)).toEqual({ kind: 'unknown', isRevoked: true });
  const unsent = await outboxAnswered(401, '{"code":"UNAUTHORIZED"}');
  expect(await unsent.send(topUp, true)).toEqual({ kind: 'refused', code: 'UNAUTHORIZED' });
});

test('a set-aside operation holds up only its own account and the end of the shift', async () => {
  const outbox = await outboxAnswered(503, '');
  await outbox.setAside(topUp);
  expect(await outbox.unfinished()).toBeUndefined();

  const key = newKey();
  expect(await outbox.add({ ...topUp, key })).toEqual([topUp]);
  expect(await outbox.add({ kind: 'CARD_MOVE', key, serial: '1', address: 'mp1' })).toEqual([
    topUp,
  ]);
  expect(await outbox.add({ kind: 'CLOSE_SHIFT', key })).toEqual([topUp]);
  expect(await outbox.unfinished()).toBeUndefined();

  const other = { ...topUp, key, address: 'mp2' };
  expect(await outbox.add(other)).toEqual([]);
  expect(await outbox.unfinished()).toEqual(other);
  await outbox.remove(other);
  await outbox.resume(topUp);
  expect([await outbox.unfinished(), await outbox.setAsideOperations()]).toEqual([topUp, []]);
});

test('a set-aside replacement holds up both cards, but not their blocking', async () => {
  const outbox = await outboxAnswered(503, '');
  const [serial, successor] = ['000000000001', '000000000002'];
  const change = {
    kind: 'CARD_REPLACE',
    key: newKey(),
    serial,
    newCard: `${successor}99`,
  } as const;
  await outbox.add(change);
  await outbox.setAside(change);
  for (const each of [serial, successor])
    expect(await outbox.add({ ...topUp, key: newKey(), serial: each })).toEqual([change]);
  expect(await outbox.add({ kind: 'CARD_BLOCK', key: newKey(), serial })).toEqual([]);
});

test('a set-aside top-up is sent until it is in the wallet, but a cash-out is not', async () => {
  const outbox = await outboxAnswered(503, '');
  const cashOut = { ...topUp, kind: 'CASH_OUT', key: newKey(), address: 'mp2' } as const;
  await outbox.setAside(topUp);
  await outbox.add(cashOut);
  await outbox.setAside(cashOut);
  await outbox.repeatSetAside();
  for (const arrived of [false, true]) {
    vi.mocked(fetch).mockResolvedValueOnce(Response.json({ key: topUp.key, arrived }));
    await outbox.repeatSetAside();
  }
  await outbox.repeatSetAside();

  const paths = vi.mocked(fetch).mock.calls.map(([path]) => path);
  expect(paths).toEqual(['/api/desk/top-up', '/api/desk/top-up', '/api/desk/top-up']);
  expect(new Set(await outbox.setAsideOperations())).toEqual(new Set([topUp, cashOut]));
});

test('a revoked login ends the retries of set-aside operations', async () => {
  const outbox = await outboxAnswered(401, '{"code":"UNAUTHORIZED"}');
  await outbox.setAside(topUp);
  await outbox.repeatSetAside();
  await outbox.repeatSetAside();
  expect(fetch).toHaveBeenCalledTimes(1);
  expect(await outbox.setAsideOperations()).toEqual([topUp]);
});

test('only a block changes a card whose holder may have left', async () => {
  const outbox = await outboxAnswered(503, '');
  const kinds = [
    'CARD_PIN',
    'CARD_UNBLOCK',
    'CARD_REPLACE',
    'CARD_MOVE',
    'CORRECTION',
    'CARD_BLOCK',
  ] as const;
  for (const [index, kind] of kinds.entries()) {
    const operation = {
      ...topUp,
      kind,
      key: newKey(),
      serial: `00000000000${index}`,
      address: `mp1${index}`,
    };
    expect(await outbox.add(operation)).toEqual([]);
    await outbox.setAside(operation);
  }
  await outbox.repeatSetAside();
  const bodies = vi.mocked(fetch).mock.calls.map(([, init]) => init?.body);
  expect(bodies).toEqual([expect.stringContaining('"CARD_BLOCK"')]);
});

test('a tab stops sending a cash-out that another tab has set aside', async () => {
  const storage = emptyStorage();
  const outbox = await outboxAnswered(503, '', storage);
  const cashOut = { ...topUp, kind: 'CASH_OUT', key: newKey(), address: 'mp2' } as const;
  await outbox.add(cashOut);
  await new Outbox(storage, new DeskApi('code'), 'site/anna').setAside(cashOut);
  expect(await outbox.send(cashOut, false)).toEqual({ kind: 'gone' });
  expect(fetch).not.toHaveBeenCalled();
  expect(await outbox.setAsideOperations()).toEqual([cashOut]);
});

test.each([
  ['CARD_PIN', true],
  ['CARD_UNBLOCK', true],
  ['CARD_REPLACE', true],
  ['CARD_MOVE', true],
  ['CARD_BLOCK', false],
  ['CASH_OUT', false],
  ['CORRECTION', false],
] as const)('a set-aside %s lets the shift close: %s', async (kind, mayClose) => {
  const outbox = await outboxAnswered(503, '');
  const operation = { ...topUp, kind, key: newKey(), serial: '000000000001', address: 'mp2' };
  await outbox.add(operation);
  await outbox.setAside(operation);
  expect(await outbox.add({ kind: 'CLOSE_SHIFT', key: newKey() })).toEqual(
    mayClose ? [] : [operation],
  );
  expect(await outbox.setAsideOperations()).toEqual([operation]);
});

test('a late refusal does not bring back an operation that the cashier has closed', async () => {
  const outbox = await outboxAnswered(503, '');
  vi.mocked(fetch).mockImplementationOnce(async () => {
    await outbox.remove(topUp);
    return new Response('{"code":"LIMIT_EXCEEDED"}', { status: 409 });
  });
  expect(await outbox.send(topUp, false)).toEqual({ kind: 'gone' });
  expect(await outbox.unfinished()).toBeUndefined();
});

test('a late rejection of the login does not replace the success of another tab', async () => {
  const outbox = await outboxAnswered(200, `{"key":"${topUp.key}"}`);
  vi.mocked(fetch).mockImplementationOnce(async () => {
    await outbox.send(topUp, false);
    return new Response('{"code":"UNAUTHORIZED"}', { status: 401 });
  });
  expect(await outbox.send(topUp, true)).toMatchObject({ kind: 'done' });
  expect(await outbox.send(topUp, false)).toMatchObject({ kind: 'done' });
});

test.each([
  ['is not in the wallet yet', 200, `{"key":"${topUp.key}","arrived":false}`],
  ['has an unknown outcome', 503, ''],
])(
  "a late rejection of the login is no refusal if another tab's top-up %s",
  async (_, status, body) => {
    const storage = emptyStorage();
    const outbox = await outboxAnswered(status, body, storage);
    const otherTab = new Outbox(storage, new DeskApi('code'), 'site/anna');
    vi.mocked(fetch).mockImplementationOnce(async () => {
      await otherTab.send(topUp, false);
      return new Response('{"code":"UNAUTHORIZED"}', { status: 401 });
    });
    expect(await outbox.send(topUp, true)).toEqual({ kind: 'unknown', isRevoked: true });
    expect((await otherTab.send(topUp, false)).kind).not.toBe('refused');

    await outbox.remove(topUp);
    expect(await storage.entries('')).toEqual([]);
  },
);

test.each([0, 1, 2, 3, 4])(
  'a first attempt with a revoked login is refused only if no repeat is sent, %i reads later',
  async (reads) => {
    const storage = emptyStorage();
    const outbox = await outboxAnswered(503, '', storage);
    let repeat: Promise<Result> | undefined;
    const perform = async () => {
      repeat = outbox.send(topUp, false);
      for (let i = 0; i < reads; i++) await outbox.has(topUp);
      return { kind: 'unauthorized' } as const;
    };

    const first = await new Outbox(storage, { perform }, 'site/anna').send(topUp, true);
    const kinds = [first.kind, (await repeat)?.kind];

    const expected = vi.mocked(fetch).mock.calls.length > 0 ? 'unknown' : 'refused';
    expect(kinds).toEqual([expected, expected]);
  },
);

test('a late success does not bring back an operation that the cashier has closed', async () => {
  const outbox = await outboxAnswered(503, '');
  vi.mocked(fetch).mockImplementationOnce(async () => {
    await outbox.remove(topUp);
    return Response.json({ key: topUp.key });
  });
  await outbox.send(topUp, false);
  expect(await outbox.unfinished()).toBeUndefined();
});

test('a set-aside block holds up a top-up, but not the reversal of a declined refund', async () => {
  const outbox = await outboxAnswered(503, '');
  const block = { kind: 'CARD_BLOCK', key: newKey(), serial: '000000000001' } as const;
  await outbox.add(block);
  await outbox.setAside(block);
  const onCard = { ...topUp, key: newKey(), serial: block.serial };
  expect(await outbox.add(onCard)).toEqual([block]);
  expect(await outbox.add(reversalOf({ ...onCard, kind: 'CASH_OUT', onTerminal: true }))).toEqual(
    [],
  );
});

test('another cashier on the same phone does not inherit an operation', async () => {
  const storage = emptyStorage();
  await outboxAnswered(503, '', storage);
  expect(await new Outbox(storage, new DeskApi('code'), 'site/ann').unfinished()).toBeUndefined();
});
