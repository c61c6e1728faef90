import { describe, expect, it } from 'vitest';
import * as p from '../../src/index.js';
import { balanceOf, having, SCENARIOS } from './scenarios.js';
import { error } from './simulated-authority.js';
import { GATEWAY, USD, World } from './world.js';

const payee = p.SigningKey.fromSeed(new Uint8Array(32).fill(9));
const ten = { to: payee.publicKey, token: 'USD', amount: 10n };
const cash = { to: 'cash', token: 'USD', amount: 40n };

function setUp(): { world: World; key: p.SigningKey; store: p.WalletStore; wallet: p.Wallet } {
  const world = new World();
  const [key, store] = [world.fundedKey(), new p.MemoryStore()];
  return { world, key, store, wallet: world.device(key, store).wallet };
}

describe.each([
  ['all authorities', []],
  ['one authority down', [1]],
])('with %s', (_, down: number[]) => {
  it.each(Object.entries(SCENARIOS))('%s', async (_, scenario) => {
    const world = new World();
    down.forEach((node) => world.down.add(node));
    await world.run(
      scenario({
        token: USD,
        open: (key = p.SigningKey.generate(), store) => world.device(key, store).wallet,
        fundedKey: (amount) => Promise.resolve(world.fundedKey(amount)),
      }),
    );
  });
});

describe('signing', () => {
  it.each([
    ['invalidAmount', { amount: 0n }],
    ['invalidAmount', { amount: 2n ** 63n }],
    ['invalidAmount', { amount: 10 as unknown as bigint }],
    ['unknownToken', { token: 'EUR' }],
    ['invalidRecipient', { to: 'mp1' }],
    ['invalidRecipient', { to: new Uint8Array(32) }],
    ['invalidRecipient', { to: new Uint8Array(5) }],
    ['invalidId', { id: 'sale 1' }],
  ])('refuses %s without a request', async (code, change) => {
    const { world, wallet } = setUp();
    expect(await world.run(wallet.pay({ ...ten, ...change }))).toMatchObject({ code });
    expect(world.requests).toEqual([]);
  });

  it('takes three round trips', async () => {
    const { world, wallet } = setUp();
    having('paid', await world.run(wallet.pay({ ...ten, id: p.randomOrderId() })));
    expect(world.requests).toHaveLength(12);
  });

  it('signs nothing without a quorum', async () => {
    const { world, key, wallet } = setUp();
    world.down.add(0).add(1);
    expect(await world.run(wallet.pay(ten))).toMatchObject({ code: 'noQuorum' });
    expect(world.released(key.publicKey)).toEqual([]);
    expect((await wallet.pending()).order).toBeUndefined();
  });

  it.each(['addOrder', 'lastOrder', 'list'] as const)(
    'sends no order if %s fails',
    async (name) => {
      const { world, key, store, wallet } = setUp();
      store[name] = (): Promise<never> => Promise.reject(new Error('disk failed'));
      await expect(world.run(wallet.pay(ten))).rejects.toThrow('disk failed');
      expect(world.released(key.publicKey)).toEqual([]);
    },
  );

  it('keeps the sequence number whatever error the relay forges', async () => {
    const { world, key, wallet } = setUp();
    const transfer = { ...ten, id: p.randomOrderId() };
    for (const code of p.ERROR_CODES) {
      world.intercept = ({ request, forward, reply }) =>
        request.type === 'transferRequest' ? reply(error(code, 1n)) : forward();
      having('pending', await world.run(wallet.pay(transfer)));
    }
    expect(await world.run(wallet.pay(ten))).toMatchObject({ code: 'earlierOrderPending' });
    world.intercept = ({ forward }) => forward();
    expect(await world.run(wallet.resume())).toMatchObject([{ status: 'paid', confirmed: true }]);
    expect(world.released(key.publicKey)).toHaveLength(1);
  });

  it('does not count one authority for another', async () => {
    const { world, wallet } = setUp();
    world.intercept = ({ request, reply }) => world.authorities[0]!.handle(request, reply);
    expect(await world.run(wallet.state())).toEqual({ status: 'unknown' });
    world.intercept = ({ request, reply, forward }) =>
      request.type === 'transferRequest' ? world.authorities[0]!.handle(request, reply) : forward();
    having('pending', await world.run(wallet.pay(ten)));
  });

  it('reports a certificate as paid but unconfirmed, and confirms it on resume', async () => {
    const { world, key, store, wallet } = setUp();
    world.intercept = ({ request, forward, reply }) =>
      request.type === 'confirmationRequest'
        ? reply(world.authorities[0]!.acknowledge(request.certificate.order.digest))
        : forward();
    expect(await world.run(wallet.pay(ten))).toMatchObject({ status: 'paid', confirmed: false });
    world.intercept = ({ forward }) => forward();
    await world.run(world.device(key, store).wallet.resume());
    expect(world.executed(key.publicKey)).toHaveLength(1);
  });

  it('refuses a request after a restore if earlier payments are unavailable', async () => {
    const { world, key, wallet } = setUp();
    const transfer = { ...ten, id: p.randomOrderId() };
    having('paid', await world.run(wallet.pay(transfer)));
    for (const authority of world.authorities) authority.isPruned = true;
    const restored = world.device(key).wallet;
    expect(await world.run(restored.pay(transfer))).toMatchObject({ code: 'historyUnavailable' });
    expect(world.released(key.publicKey)).toHaveLength(1);
    having('paid', await world.run(restored.pay(ten)));
  });

  it('pays and withdraws once under a local id if earlier payments are unavailable', async () => {
    const { world, key, wallet } = setUp();
    having('paid', await world.run(wallet.pay(ten)));
    for (const authority of world.authorities) authority.isPruned = true;
    const restored = world.device(key).wallet;
    const transfer = { ...ten, id: p.randomOrderId(), isLocalId: true };
    const withdrawal = { ...cash, id: p.randomOrderId(), isLocalId: true };
    world.intercept = ({ request, forward }) => request.type === 'transferRequest' || forward();
    having('pending', await world.run(restored.pay(transfer)));
    world.intercept = ({ forward }) => forward();
    for (let tap = 0; tap < 2; tap++) {
      having('paid', await world.run(restored.pay(transfer)));
      having('settled', await world.run(restored.withdraw(withdrawal)));
    }
    expect(world.executed(key.publicKey).map(({ amount }) => amount)).toEqual([10n, 10n, 40n]);
  });
});

describe('another device', () => {
  it('completes an order that only the slowest authority reports', async () => {
    const { world, key, wallet } = setUp();
    const foreign = world.order(key, payee.publicKey, 7n, 0n);
    world.authorities[3]!.vote(foreign);
    world.intercept = ({ node, forward }) => void setTimeout(forward, node === 3 ? 200 : 0);
    having('paid', await world.run(wallet.pay(ten)));
    expect(world.executed(key.publicKey).map((order) => order.amount)).toEqual([7n, 10n]);
  });

  it('does not reuse a number that one authority has executed and another hides', async () => {
    const { world, key, wallet } = setUp();
    const foreign = world.order(key, payee.publicKey, 7n, 0n);
    world.authorities[0]!.execute(world.certify(foreign));
    world.down.add(1);
    having('paid', await world.run(wallet.pay(ten)));
    expect(world.released(key.publicKey).map((order) => order.sequenceNumber)).toEqual([1n]);
  });

  it('yields to a rival order instead of splitting the votes', async () => {
    const { world, key, wallet } = setUp();
    world.intercept = ({ request, forward }) => request.type === 'transferRequest' || forward();
    having('pending', await world.run(wallet.pay(ten)));
    const rival = world.order(key, payee.publicKey, 7n, 0n);
    for (const node of [0, 1]) world.authorities[node]!.vote(rival);
    world.intercept = ({ forward }) => forward();
    expect(await world.run(wallet.resume())).toMatchObject([{ code: 'superseded' }]);
    expect(world.executed(key.publicKey)).toEqual([rival]);
  });

  it('reports a frozen account and signs nothing', async () => {
    const { world, key, wallet } = setUp();
    const orders = [1n, 2n].map((amount) => world.order(key, payee.publicKey, amount, 0n));
    world.authorities.forEach((authority, node) => authority.vote(orders[node % 2]!));
    expect(await world.run(wallet.pay(ten))).toMatchObject({ code: 'frozen' });
    expect(await world.run(wallet.state())).toMatchObject({ frozen: true });
    expect(world.released(key.publicKey)).toEqual([]);
  });
});

describe('a lagging authority', () => {
  it('gets the credit, payments and receipt that it missed, even from a restored wallet', async () => {
    const world = new World();
    const key = p.SigningKey.generate();
    world.fund(key.publicKey, 100n, { at: [0, 1, 2] });
    world.down.add(3);
    const { wallet, kill } = world.device(key);
    having('paid', await world.run(wallet.pay(ten)));
    having('settled', await world.run(wallet.withdraw(cash)));
    having('paid', await world.run(wallet.pay(ten)));
    kill();
    await world.elapse(10);
    world.down.delete(3);
    world.down.add(0);
    having('settled', await world.run(world.device(key).wallet.withdraw(cash)));
    expect(world.authorities[3]!.account(key.publicKey).balances.get(1)).toBe(0n);
  });

  it('gets a received payment that the payer confirmed at only one authority', async () => {
    const world = new World();
    const key = p.SigningKey.generate();
    const { wallet } = world.device(key);
    wallet.watch(() => undefined, { mode: 'active' });
    world.fund(key.publicKey, 10n, { at: [2] });
    await world.elapse(50);
    having('paid', await world.run(wallet.pay(ten)));
  });
});

describe('withdrawals', () => {
  it('signs nothing during a partition, so payments continue', async () => {
    const { world, key, wallet } = setUp();
    for (const node of [0, 1]) world.authorities[node]!.isPartitioned = true;
    expect(await world.run(wallet.withdraw(cash))).toMatchObject({ code: 'partitioned' });
    expect(world.released(key.publicKey)).toEqual([]);
    having('paid', await world.run(wallet.pay(ten)));
  });

  it('stays open without a gateway, and a restored wallet can cancel it', async () => {
    const { world, key, wallet } = setUp();
    world.down.add(GATEWAY);
    having('open', await world.run(wallet.withdraw(cash)));
    expect(await world.run(wallet.withdraw(cash))).toMatchObject({ code: 'withdrawalOpen' });
    having('paid', await world.run(wallet.pay(ten)));
    const restored = world.device(key).wallet;
    having('open', await world.run(restored.cancelWithdrawal()));
    expect(await restored.pending()).toMatchObject({
      cancelling: true,
      withdrawal: { amount: 40n },
    });
    world.down.clear();
    expect(await world.run(restored.resume())).toMatchObject([{ status: 'voided' }]);
    expect(await world.run(balanceOf(restored))).toBe(90n);
  });

  it('can be cancelled before it has a certificate', async () => {
    const { world, key, wallet } = setUp();
    world.intercept = ({ request, forward }) =>
      ('order' in request && p.equalBytes(request.order.sender, key.publicKey)) || forward();
    having('pending', await world.run(wallet.withdraw(cash)));
    having('pending', await world.run(wallet.cancelWithdrawal()));
    world.intercept = ({ forward }) => forward();
    expect(await world.run(wallet.resume())).toMatchObject([{ status: 'voided' }]);
  });

  it('keeps bank details out of the order, and shows them only on this device', async () => {
    const { world, key, wallet } = setUp();
    const bank = { ...cash, to: 'DE02 1203 0000 0000 2020 51, Erika', id: p.randomOrderId() };
    const sent: string[] = [];
    world.intercept = ({ request, forward }) => {
      sent.push(p.toHex(p.encode(request)));
      forward();
    };
    const { withdrawal } = having('settled', await world.run(wallet.withdraw(bank)));
    expect(withdrawal.counterparty).toBe(bank.to);
    expect(sent.join()).not.toContain(p.toHex(p.utf8ToBytes('Erika')));
    having('settled', await world.run(world.device(key).wallet.withdraw(bank)));
    expect(world.executed(key.publicKey)).toMatchObject([
      {
        externalRecipient: p.payoutCommitment({ code: p.payoutCode(key, bank.id), text: bank.to }),
      },
    ]);
  });

  it('is voided, and never presented bare, by a restored wallet without the details', async () => {
    const { world, key, wallet } = setUp();
    world.down.add(GATEWAY);
    having('open', await world.run(wallet.withdraw({ ...cash, to: 'Erika' })));
    world.down.clear();
    const types = new Set<string>();
    world.intercept = ({ node, request, forward }) => {
      if (node === GATEWAY) types.add(request.type);
      forward();
    };
    const restored = world.device(key).wallet;
    expect(await world.run(restored.resume())).toMatchObject([{ status: 'voided' }]);
    expect([...types]).toEqual(['payoutRequest']);
    expect(await world.run(balanceOf(restored))).toBe(100n);
  });

  it('is not cancelled by a forged expiry', async () => {
    const { world, wallet } = setUp();
    world.intercept = ({ node, request, forward, reply }) =>
      node === GATEWAY && request.type !== 'voidRequest'
        ? reply(error('WITHDRAWAL_EXPIRED'))
        : forward();
    having('open', await world.run(wallet.withdraw(cash)));
    expect(world.gateway.receipts.size).toBe(0);
  });

  it('reports the receipt that takes precedence', async () => {
    const { world, key, wallet } = setUp();
    world.intercept = ({ request, forward }) => {
      if (request.type === 'settlement') {
        const voided = world.gateway.sign(world.executed(key.publicKey)[0]!, 'voided');
        for (const authority of world.authorities) authority.end(voided);
      }
      forward();
    };
    having('voided', await world.run(wallet.withdraw(cash)));
  });
});

it('sweeps every token of a voucher', async () => {
  const { world, wallet } = setUp();
  const voucher = world.fundedKey(25n);
  world.fund(voucher.publicKey, 3n, { token: 2 });
  const { payments } = having('swept', await world.run(wallet.sweep(voucher)));
  expect(payments.map(({ amount, token }) => `${amount} ${token.symbol}`)).toEqual([
    '25 USD',
    '3 PTS',
  ]);
});
