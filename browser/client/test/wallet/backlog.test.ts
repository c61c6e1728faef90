import { expect, it } from 'vitest';
import * as p from '../../src/index.js';
import { type Exchange, World } from './world.js';

it('reports a new payment while the backlog is still loading', async () => {
  const world = new World();
  const { wallet } = world.device(p.SigningKey.generate());
  const backlog = Array.from({ length: 12 }, () => world.fund(wallet.publicKey, 1n));
  const held: Exchange[] = [];
  world.intercept = (exchange) => {
    const { request } = exchange;
    if (request.type === 'historyRequest' && request.beforePosition !== 0n) held.push(exchange);
    else exchange.forward();
  };
  const keys = new Set<string>();
  const stop = wallet.watch((event) => event.type === 'entry' && keys.add(event.entry.key));
  await world.elapse(500);

  const { order } = world.fund(wallet.publicKey, 5n);
  await world.elapse(200);
  expect(keys).toContain(p.toHex(order.digest));
  expect(keys.size).toBeLessThan(backlog.length);

  world.intercept = ({ forward }) => forward();
  for (const { forward } of held) forward();
  await world.elapse(2_000);
  expect(keys.size).toBe(backlog.length + 1);
  stop();
});
