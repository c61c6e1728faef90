import { describe, expect, it } from 'vitest';
import * as p from '../../src/index.js';
import { having } from './scenarios.js';
import { error } from './simulated-authority.js';
import { type Exchange, USD, World } from './world.js';

interface Till {
  world: World;
  till: p.Wallet;
  relay: p.Relay;
  request: p.PaymentRequest;
  /** Pays the request without the till's knowledge. */
  pay: () => void;
}

function setUp(): Till {
  const world = new World();
  const { wallet: till, relay } = world.device(p.SigningKey.generate());
  const request = new p.PaymentRequest({ payee: till.publicKey, token: USD, amount: 30n });
  const order = world.order(world.fundedKey(), till.publicKey, 30n, 0n, { id: request.orderId });
  const pay = (): void => world.authorities.forEach((each) => each.execute(world.certify(order)));
  return { world, till, relay, request, pay };
}

function hideHistory({ request, forward, reply }: Exchange): void {
  if (request.type !== 'historyRequest') return forward();
  reply({ type: 'historyResponse', account: request.account, nextBeforePosition: 0n, entries: [] });
}

describe('check', () => {
  it('says unknown without a quorum, and paid from a single authority', async () => {
    const { world, till, request, pay } = setUp();
    world.down.add(0).add(1).add(2);
    having('unknown', await world.run(till.check(request)));
    pay();
    having('paid', await world.run(till.check(request)));
  });

  it('says unknown if the relay empties the history of every authority', async () => {
    const { world, till, request, pay } = setUp();
    pay();
    world.intercept = hideHistory;
    having('unknown', await world.run(till.check(request)));
  });

  it('says unknown if the relay replays the balances from before the payment', async () => {
    const { world, till, request, pay } = setUp();
    const old = world.authorities.map((each) => each.seal(each.info(1n, till.publicKey)));
    pay();
    world.intercept = (exchange) =>
      exchange.request.type === 'accountInfoRequest'
        ? exchange.reply(old[exchange.node]!)
        : hideHistory(exchange);
    having('unknown', await world.run(till.check(request)));
  });

  it('finds a payment that was omitted below many later ones', async () => {
    const { world, till, request, pay } = setUp();
    pay();
    for (let i = 0; i < 7; i++) world.fund(till.publicKey, 1n);
    world.intercept = (exchange) =>
      exchange.request.type === 'historyRequest' && exchange.request.beforePosition > 0n
        ? hideHistory(exchange)
        : exchange.forward();
    having('unknown', await world.run(till.check(request)));
    world.intercept = ({ forward }) => forward();
    await world.elapse(60_000);
    having('paid', await world.run(till.check(request)));
    expect(await till.history()).toHaveLength(8);
  });

  it('needs the opening balance to say notPaid for an account of the genesis', async () => {
    const { world, till, relay, request } = setUp();
    for (const authority of world.authorities) authority.credit(till.publicKey, 1, 500n);
    having('unknown', await world.run(till.check(request)));
    expect(await world.run(till.syncHistory())).toMatchObject({ complete: true, proven: false });
    const options = { openingBalances: new Map([[1, 500n]]) };
    const store = new p.MemoryStore();
    const account = new p.Account(world.committee, relay, store, till.publicKey, options);
    having('notPaid', await world.run(account.check(request)));
  });
});

describe('watch', () => {
  function watch(till: p.Wallet, mode: 'active' | 'idle'): { keys: string[]; stop: () => void } {
    const keys: string[] = [];
    const stop = till.watch((e) => e.type === 'entry' && keys.push(e.entry.key), { mode });
    return { keys, stop };
  }

  it.each(['active', 'idle'] as const)('reports a payment once when %s', async (mode) => {
    const { world, till, pay } = setUp();
    const { keys } = watch(till, mode);
    await world.elapse(45_000);
    pay();
    await world.elapse(20);
    expect(keys).toHaveLength(1);
    await world.elapse(200_000);
    expect(keys).toHaveLength(1);
    expect((await till.lastState())?.balances[0]?.balance).toBe(30n);
  });

  it('sends fewer than five requests a minute when idle, and none when stopped', async () => {
    const { world, till } = setUp();
    const { stop } = watch(till, 'idle');
    await world.elapse(600_000);
    expect(world.requests.length).toBeLessThan(50);
    stop();
    world.requests.length = 0;
    await world.elapse(600_000);
    expect(world.requests).toEqual([]);
  });

  it('polls if the authorities do not support long polls', async () => {
    const { world, till, pay } = setUp();
    world.intercept = ({ request, forward, reply }) =>
      request.type === 'arrivalRequest' ? reply(error('UNSUPPORTED')) : forward();
    const { keys } = watch(till, 'active');
    await world.elapse(1_000);
    pay();
    await world.elapse(700);
    expect(keys).toHaveLength(1);
  });

  it('finds a payment that arrived while the web node restarted', async () => {
    const { world, till, pay } = setUp();
    const { keys } = watch(till, 'idle');
    await world.elapse(1_000);
    world.restartRelay();
    pay();
    await world.elapse(1_000);
    expect(keys).toHaveLength(1);
  });
});

describe('the relay', () => {
  it('replaces a socket that has gone silent, and resends the open requests', async () => {
    const { world, till, relay } = setUp();
    await world.elapse(10);
    const statuses: p.RelayStatus[] = [];
    world.intercept = ({ forward }) => statuses.length > 0 && forward();
    relay.onStatus((status) => statuses.push(status));
    having('known', await world.run(till.state()));
    expect(statuses).toEqual(['connecting', 'connected']);
  });

  it('ignores malformed frames', async () => {
    const { world, till } = setUp();
    world.intercept = ({ forward, reply }) => {
      for (let length = 0; length < 40; length++) reply(p.randomBytes(length));
      forward();
    };
    having('known', await world.run(till.state()));
  });

  it('ends open operations when it is closed', async () => {
    const { world, till, relay } = setUp();
    world.intercept = () => relay.close();
    having('unknown', await world.run(till.state()));
    expect(relay.status).toBe('closed');
  });
});
