import type { Page } from '@playwright/test';
import {
  type Certificate,
  type ErrorCode,
  MESSAGE_TEMPLATES,
  type Message,
  PaymentRequest,
  type ResponseBody,
  type SignedLeaf,
  SigningKey,
  type Wallet,
  formatLink,
  randomOrderId,
  signTransfer,
  toHex,
} from '../../browser/client/src/index.js';
import { HONEST, HostileRelay, type Strategy } from './hostile-relay.js';
import { expect } from './site.js';
import { charge, expectCents, heading, openTill, row, test } from './till-page.js';
import {
  button,
  expectScreen,
  openFundedWallet,
  payButton,
  payLink,
  preparePayment,
} from './wallet-page.js';

/** Counts how often the word "Paid" appears anywhere on the page, however briefly. */
async function watchForPaid(page: Page): Promise<{ count: number }> {
  const sightings = { count: 0 };
  await page.exposeFunction('sawPaid', () => sightings.count++);
  await page.addInitScript(`new MutationObserver(() => {
    if (/\\bPaid\\b/.test(document.body?.innerText ?? '')) sawPaid();
  }).observe(document, { subtree: true, childList: true, characterData: true })`);
  return sightings;
}

async function certify(payer: Wallet, request: PaymentRequest): Promise<Certificate> {
  const result = await payer.payRequest(request);
  if (result.status !== 'paid') throw new Error(`the payment is ${result.status}`);
  return { ...result.payment.certificate, order: result.payment.order };
}

/** Announces one arrival at each authority, and lists these certificates as the whole history. */
function presenting(certificates: Certificate[], onServed: () => void): Strategy {
  const announced = new Set<number>();
  const position = BigInt(Date.now());
  return (request, authority) => {
    if (request.type === 'arrivalRequest') {
      if (announced.has(authority)) return 'drop';
      announced.add(authority);
      return { type: 'arrivalResponse', position, nextPosition: position + 1n };
    }
    if (request.type !== 'historyRequest') return 'forward';
    onServed();
    const entries = certificates.map((certificate, i) => ({
      position: position - BigInt(i),
      certificate,
    }));
    return { type: 'historyResponse', account: request.account, nextBeforePosition: 0n, entries };
  };
}

test('forged and replayed certificates never make a till say "Paid"', async ({
  page,
  customers,
}) => {
  const { committee } = customers;
  const relay = await HostileRelay.intercept(page);
  const sightings = await watchForPaid(page);
  const [key] = await Promise.all([customers.fundedKey('50'), openTill(page)]);
  const payer = customers.wallet(key);
  const link = await charge(page, '5');
  const request = customers.request(link);
  const { payee, token, amount, orderId } = request;

  // The relay's material: genuine certificates that resemble the sale, and an uncertified order.
  const otherSale = await certify(payer, new PaymentRequest({ payee, token, amount }));
  const otherPayee = await certify(
    payer,
    new PaymentRequest({ payee: SigningKey.generate().publicKey, token, amount, orderId }),
  );
  const unfunded = signTransfer(committee, SigningKey.generate(), {
    id: orderId,
    recipient: payee,
    token: token.id,
    amount,
    sequenceNumber: 0n,
    timestampMicros: BigInt(Date.now()) * 1000n,
  });

  async function present(what: string, certificates: Certificate[], status: RegExp): Promise<void> {
    await test.step(what, async () => {
      let served = 0;
      // The previous page must not use up the announcements.
      await page.goto('about:blank');
      relay.strategy = presenting(certificates, () => served++);
      await page.goto('/till');
      await expect.poll(() => served).toBeGreaterThan(0);
      await expect(page.getByRole('listitem')).toHaveText([status]);
      expect(sightings.count).toBe(0);
    });
  }

  const unpaid = /^(Waiting for payment|Status unknown)/;
  await present('another sale’s certificate', [otherSale], unpaid);
  await present('this id, paid to another stall', [otherPayee], unpaid);
  await present('votes for another order', [{ ...otherSale, order: unfunded }], unpaid);
  await present('no votes', [{ ...otherSale, order: unfunded, votes: [] }], unpaid);

  // Now the sale is paid, but the till gets no proof. It must claim neither outcome.
  const genuine = await certify(payer, request);
  const [first, second] = genuine.votes as [SignedLeaf, SignedLeaf];
  const unknown = /^Status unknown/;
  await present('too few votes', [{ ...genuine, votes: [first, second] }], unknown);
  const relabelled = [first, second, { ...second, authority: 3 }];
  await present('one vote under two names', [{ ...genuine, votes: relabelled }], unknown);
  await present('a history that hides the payment', [], unknown);

  relay.strategy = HONEST;
  await page.reload();
  await row(page, 'Paid').click();
  await expect(heading(page, 'Paid')).toBeVisible();
  expect(sightings.count).toBeGreaterThan(0);
  await button(page, 'Next sale').click();
  await button(page, 'Takings').click();
  await expect(page.getByRole('main')).toContainText(/2 payments\s*10\.00 USD/);
});

function rejection(request: Message, code: ErrorCode): ResponseBody {
  return { type: 'error', code, requestTemplateId: MESSAGE_TEMPLATES[request.type].id, detail: 2n };
}

test('dropped, forged and replayed answers never make a wallet sign twice', async ({
  page,
  site,
  customers,
}) => {
  const relay = await HostileRelay.intercept(page);
  const sightings = await watchForPaid(page);
  const { key } = await openFundedWallet(page, site, '20.00');
  const stall = SigningKey.generate();
  const [token] = customers.committee.tokens;
  if (token === undefined) throw new Error('the committee has no token');
  const code = (amount: bigint): string => {
    const request = new PaymentRequest({
      payee: stall.publicKey,
      token,
      amount,
      orderId: randomOrderId(),
    });
    return formatLink(site.url, { kind: 'request', request });
  };
  const sentOrders = (): string[] =>
    relay.requests.flatMap((each) =>
      each.type === 'transferRequest'
        ? [`${each.order.sequenceNumber} ${toHex(each.order.bytes)}`]
        : [],
    );
  const distinctNumbers = (): string[] =>
    [...new Set(sentOrders())].map((each) => each.split(' ')[0] ?? '');

  // The first payment gives the relay genuine votes to replay.
  await payLink(page, code(100n));
  sightings.count = 0;

  const onOrder =
    (answer: Strategy): Strategy =>
    (request, authority) =>
      request.type === 'transferRequest' ? answer(request, authority) : 'forward';
  const attacks: Record<string, Strategy> = {
    // One authority votes, so that a second signature could really freeze the account.
    'dropped votes': onOrder((_, authority) => (authority === 0 ? 'forward' : 'drop')),
    'a forged lack of funds': onOrder((request) => rejection(request, 'INSUFFICIENT_BALANCE')),
    'a forged used sequence number': onOrder((request) =>
      rejection(request, 'SEQUENCE_ALREADY_USED'),
    ),
    'replayed votes': onOrder((request, authority) => {
      const old = relay.recorded('transferResponse', authority);
      return old && request.type === 'transferRequest'
        ? { ...old, orderDigest: request.order.digest }
        : 'drop';
    }),
    'replayed balances': (request, authority) => {
      const old = relay.recorded('accountInfoResponse', authority);
      if (request.type !== 'accountInfoRequest' || old === undefined) return 'drop';
      return { ...old, info: { ...old.info, requestId: request.requestId } };
    },
  };

  // Each attempt runs into the wallet's timeouts, which the page's clock skips.
  await page.clock.install();
  let cents = 200n;
  for (const [name, strategy] of Object.entries(attacks)) {
    await test.step(name, async () => {
      relay.strategy = strategy;
      await page.reload();
      await expectScreen(page, 'Wallet');
      await preparePayment(page, code(cents++));
      const before = relay.requests.length;
      await payButton(page).click();
      await expect.poll(() => relay.requests.length).toBeGreaterThan(before);
      if (name === 'dropped votes') await expect.poll(distinctNumbers).toHaveLength(2);
      await expect(async () => {
        await page.clock.fastForward(3_000);
        expect(await page.getByText('Paying…').count()).toBe(0);
      }).toPass({ intervals: [100], timeout: 30_000 });
      expect(distinctNumbers()).toEqual(['0', '1']);
      expect(sightings.count).toBe(0);
    });
  }

  relay.strategy = HONEST;
  await page.reload();
  // An attempt that stayed unanswered for long enough was shown as a code, and is now paid too.
  const amounts = (): bigint[] => [
    ...new Map(
      relay.requests.flatMap((each) =>
        each.type === 'transferRequest'
          ? [[toHex(each.order.bytes), each.order.amount] as const]
          : [],
      ),
    ).values(),
  ];
  const paidCents = (): bigint => amounts().reduce((sum, each) => sum + each, 0n);
  await expect(async () => {
    const rest = `${(Number(2000n - paidCents()) / 100).toFixed(2)} USD`;
    const balance = page.getByRole('region', { name: 'Balance', exact: true });
    expect(await balance.getByText(rest, { exact: true }).count()).toBe(1);
    expect(await page.getByText('Shown at a till').count()).toBe(0);
    expect(amounts().slice(0, 2)).toEqual([100n, 200n]);
  }).toPass({ timeout: 30_000 });
  await expectCents(customers.wallet(stall), paidCents());
  await expectCents(customers.wallet(key), 2000n - paidCents());
  expect(new Set(amounts()).size).toBe(amounts().length);
  expect(distinctNumbers()).toEqual(amounts().map((_, number) => String(number)));
});

test('a refund whose votes are dropped stays pending, and is paid once after a reload', async ({
  page,
  customers,
}) => {
  const relay = await HostileRelay.intercept(page);
  const [customer] = await Promise.all([customers.funded('5'), openTill(page)]);
  await customers.pay(customer, await charge(page, '5'));
  await button(page, 'Next sale').click();
  await button(page, 'Takings').click();
  await row(page, 'Payment').click();
  await button(page, 'Refund').click();
  await page.getByLabel('Amount to refund').fill('2');

  relay.strategy = ({ type }, authority) =>
    type === 'transferRequest' && authority > 0 ? 'drop' : 'forward';
  await button(page, /^Refund 2\.00/).click();
  await expect(heading(page, 'Refund pending')).toBeVisible();
  await button(page, 'Done').click();
  await expect(button(page, 'Refund')).toBeDisabled();
  await expectCents(customer, 0n);

  relay.strategy = HONEST;
  await page.reload();
  await button(page, 'Takings').click();
  await expect(row(page, 'Refund')).toHaveText([/2\.00 USD/]);
  await expectCents(customer, 200n);
  const orders = relay.requests.flatMap((each) =>
    each.type === 'transferRequest' ? toHex(each.order.bytes) : [],
  );
  expect(new Set(orders).size).toBe(1);
});
