// The behaviour that the simulated committee and real authorities must both show.
import assert from 'node:assert/strict';
import {
  type AccountEvent,
  type HistoryEntry,
  MemoryStore,
  PaymentRequest,
  randomOrderId,
  SigningKey,
  type Token,
  type Wallet,
  type WalletStore,
} from '../../src/index.js';

export interface Environment {
  readonly token: Token;
  /** Opens a wallet with a connection of its own. The default is a new key in an empty store. */
  open(key?: SigningKey, store?: WalletStore): Wallet;
  /** Returns a new key whose account has been credited this amount. */
  fundedKey(amount: bigint): Promise<SigningKey>;
}

/** Asserts a result's status, and narrows its type. */
export function having<Result extends { status: string }, Status extends Result['status']>(
  status: Status,
  result: Result | undefined,
): Result & { status: Status } {
  const detail = result && ('code' in result ? result.code : 'reason' in result && result.reason);
  assert.equal(result?.status, status, `expected ${status}: ${result?.status} ${String(detail)}`);
  return result as Result & { status: Status };
}

export async function balanceOf(wallet: Wallet): Promise<bigint | undefined> {
  return having('known', await wallet.state()).balances[0]?.balance;
}

function requestFor(till: Wallet, token: Token, amount: bigint): PaymentRequest {
  return new PaymentRequest({ payee: till.publicKey, token, amount, reference: 'table 7' });
}

export const SCENARIOS: Record<string, (environment: Environment) => Promise<void>> = {
  async 'a watching till sees a request paid'(site) {
    const [payer, till] = [site.open(await site.fundedKey(100n)), site.open()];
    const request = requestFor(till, site.token, 30n);
    having('notPaid', await till.check(request));
    const arrival = new Promise<HistoryEntry>((resolve) => {
      const stop = till.watch((event: AccountEvent) => {
        if (event.type !== 'entry') return;
        stop();
        resolve(event.entry);
      });
    });
    const { payment, confirmed, repeated } = having('paid', await payer.payRequest(request));
    assert.deepEqual([confirmed, repeated, payment.reference], [true, false, 'table 7']);
    const { key, kind, counterparty } = await arrival;
    assert.deepEqual([key, kind, counterparty], [payment.key, 'received', payer.address]);
    assert.equal(having('paid', await till.check(request)).payment.key, payment.key);
    assert.deepEqual([await balanceOf(payer), await balanceOf(till)], [70n, 30n]);
  },

  async 'a request is paid once, also after a restore'(site) {
    const key = await site.fundedKey(100n);
    const [payer, till] = [site.open(key), site.open()];
    const request = requestFor(till, site.token, 30n);
    const first = having('paid', await payer.payRequest(request));
    having('paid', await payer.pay({ to: till.address, token: site.token, amount: 1n }));
    for (const wallet of [payer, site.open(key)]) {
      const again = having('paid', await wallet.payRequest(request));
      assert.deepEqual([again.repeated, again.payment.key], [true, first.payment.key]);
    }
    const altered = new PaymentRequest({ ...request, amount: 31n });
    assert.equal(having('refused', await site.open(key).payRequest(altered)).code, 'alreadyPaid');
    having('wrongAmount', await till.check(altered));
    assert.equal(await balanceOf(payer), 69n);
  },

  async 'two tabs pay at once without equivocation'(site) {
    const [key, store, till] = [await site.fundedKey(100n), new MemoryStore(), site.open()];
    const tabs = [site.open(key, store), site.open(key, store)];
    const transfer = { to: till.address, token: site.token, amount: 1n };
    const shared = { ...transfer, id: randomOrderId() };
    const results = await Promise.all(
      tabs.flatMap((tab) => [shared, transfer, transfer, transfer].map((each) => tab.pay(each))),
    );
    const keys = results.map((result) => having('paid', result).payment.key);
    assert.equal(new Set(keys).size, 7);
    assert.equal(await balanceOf(till), 7n);
  },

  async 'refunds are paid once and never exceed the payment'(site) {
    const [payer, tillKey] = [site.open(await site.fundedKey(100n)), await site.fundedKey(500n)];
    const till = site.open(tillKey);
    const request = requestFor(till, site.token, 30n);
    const sent = having('paid', await payer.payRequest(request)).payment;
    const { payment } = having('paid', await till.check(request));
    const refund = having('paid', await till.refund(payment, 20n)).payment;
    assert.deepEqual(refund.refundOf, { key: payment.key, number: 1 });
    assert.equal(having('paid', await site.open(tillKey).refund(payment, 20n)).repeated, true);
    const excess = having('refused', await site.open(tillKey).refund(payment, 11n, 2));
    assert.deepEqual([excess.code, excess.available], ['refundTooLarge', 10n]);
    having('paid', await till.refund(payment, 10n, 2));
    assert.equal(having('refused', await payer.refund(sent)).code, 'notRefundable');
    assert.equal(await balanceOf(payer), 100n);
  },

  async 'an uncovered payment is refused before it is signed'(site) {
    const payer = site.open(await site.fundedKey(100n));
    const transfer = { to: site.open().address, token: site.token };
    const { code, available } = having('refused', await payer.pay({ ...transfer, amount: 101n }));
    assert.deepEqual([code, available], ['insufficientFunds', 100n]);
    assert.equal((await payer.pending()).order, undefined);
    const { payment } = having('paid', await payer.pay({ ...transfer, amount: 100n }));
    assert.equal(payment.order.sequenceNumber, 0n);
  },

  async 'a withdrawal settles once, and a restored wallet proves its whole history'(site) {
    const key = await site.fundedKey(100n);
    const wallet = site.open(key);
    const withdrawal = { to: 'cash', token: site.token, amount: 40n, id: randomOrderId() };
    having('settled', await wallet.withdraw(withdrawal));
    having('settled', await site.open(key).withdraw(withdrawal));
    assert.equal(having('refused', await wallet.cancelWithdrawal()).code, 'noWithdrawal');
    having('paid', await wallet.pay({ to: wallet.address, token: site.token, amount: 5n }));
    const restored = site.open(key);
    assert.equal((await restored.syncHistory()).proven, true);
    const history = (await restored.history()).map((e) => [e.kind, e.amount, e.withdrawal]);
    assert.deepEqual(history.sort(), [
      ['received', 100n, undefined],
      ['sent', 5n, undefined],
      ['withdrawal', 40n, 'settled'],
    ]);
    assert.equal(await balanceOf(restored), 60n);
  },

  async 'an expired withdrawal is voided and returns its amount'(site) {
    const wallet = site.open(await site.fundedKey(100n));
    const withdrawal = { to: 'cash', token: site.token, amount: 40n, expiresInMillis: 0 };
    having('voided', await wallet.withdraw(withdrawal));
    assert.equal(await balanceOf(wallet), 100n);
    assert.equal((await wallet.syncHistory()).proven, true);
  },

  async 'a voucher is swept once'(site) {
    const [voucher, key] = [await site.fundedKey(25n), SigningKey.generate()];
    const first = having('swept', await site.open(key).sweep(voucher));
    assert.deepEqual([first.repeated, first.payments.map((e) => e.amount)], [false, [25n]]);
    assert.equal(having('swept', await site.open(key).sweep(voucher)).repeated, true);
    assert.equal(having('refused', await site.open().sweep(voucher)).code, 'voucherEmpty');
    assert.equal(await balanceOf(site.open(key)), 25n);
  },
};
