import { expect, test } from 'vitest';
import { Outbox } from './outbox.js';

const FLOAT = { cashier: 'anna', direction: 'float' } as const;

test('an unfinished command keeps its key and holds back only its own operation', async () => {
  const values = new Map<string, unknown>();
  const storage = {
    put: (key: string, value: unknown) => Promise.resolve(void values.set(key, value)),
    delete: (key: string) => Promise.resolve(void values.delete(key)),
    entries: (prefix: string) =>
      Promise.resolve([...values].filter(([key]) => key.startsWith(prefix))),
  };
  const { stored } = await new Outbox(storage, 'a').add({
    operation: 'move-cash',
    body: { ...FLOAT, units: 5n },
  });

  const reloaded = new Outbox(storage, 'a');
  const another = { operation: 'move-cash', body: { ...FLOAT, units: 7n } } as const;
  expect(await reloaded.add(another)).toEqual({ stored, isEarlier: true });
  expect(await new Outbox(storage, 'ab').unfinished()).toEqual([]);
  expect(await reloaded.add({ operation: 'revoke-cashier', body: { name: 'anna' } })).toMatchObject(
    {
      isEarlier: false,
    },
  );

  await reloaded.remove(stored);
  expect((await reloaded.add(another)).stored.key).not.toBe(stored.key);
});
