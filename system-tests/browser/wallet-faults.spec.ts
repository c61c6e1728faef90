import type { Page } from '@playwright/test';
import { type Site, expect, expectAccessible, test } from './site.js';
import {
  button,
  expectBalance,
  expectScreen,
  goHome,
  newAccount,
  openFundedWallet,
  openLink,
  payButton,
  payLink,
  preparePayment,
} from './wallet-page.js';
import { type Frame, FrameLog, equivocations, expectAccount, requestFor } from './wallet-probes.js';

interface Step {
  /** The frames whose loss stops the payment at this step, and at how many authorities. */
  readonly loses: (frame: Frame) => boolean;
  readonly lost: number;
}

const ofType =
  (type: Frame['message']['type'], firstNode = 0) =>
  ({ message, node }: Frame): boolean =>
    message.type === type && node >= firstNode;

const STEPS_AFTER_SIGNING: (Step & { name: string })[] = [
  { name: 'the order is stored', loses: ofType('transferRequest'), lost: 4 },
  { name: 'one authority has voted', loses: ofType('transferRequest', 1), lost: 3 },
  { name: 'all authorities have voted', loses: ofType('transferResponse'), lost: 4 },
  { name: 'two votes have arrived', loses: ofType('transferResponse', 2), lost: 2 },
  { name: 'the certificate is stored', loses: ofType('confirmationRequest'), lost: 4 },
  { name: 'one authority has executed it', loses: ofType('confirmationRequest', 1), lost: 3 },
  { name: 'all authorities have executed it', loses: ofType('confirmationResponse'), lost: 4 },
];

/** Taps "Pay", and returns when the payment is stuck at the step. */
async function payUntil(page: Page, frames: FrameLog, { loses, lost }: Step): Promise<void> {
  frames.lost.length = 0;
  frames.loses = loses;
  await payButton(page).click();
  await expect
    .poll(() => new Set(frames.lost.map(({ node }) => node)).size)
    .toBeGreaterThanOrEqual(lost);
}

async function killAndReopen(page: Page, frames: FrameLog): Promise<Page> {
  await page.close({ runBeforeUnload: false });
  frames.loses = () => false;
  const next = await page.context().newPage();
  await next.goto('/');
  return next;
}

test('a tab that is killed at any step of a payment pays exactly once', async ({
  page: firstTab,
  site,
}) => {
  const frames = new FrameLog();
  await frames.intercept(firstTab.context());
  const conflictsBefore = await equivocations(site);
  const payer = await openFundedWallet(firstTab, site, '20.00');
  const stall = newAccount();
  let page = firstTab;
  let orders = 0;

  await test.step('before the order is signed', async () => {
    await preparePayment(page, requestFor(site, stall, '1.00'));
    // Without new timers, a slow machine cannot wait long enough for the wallet to sign offline.
    await page.evaluate(() => void Object.assign(window, { setTimeout: () => 0 }));
    await payUntil(page, frames, { loses: ofType('accountInfoResponse'), lost: 4 });
    page = await killAndReopen(page, frames);
    await expectBalance(page, '20.00');
    frames.expectOrders(0);
  });

  for (const step of STEPS_AFTER_SIGNING) {
    await test.step(`when ${step.name}`, async () => {
      const request = requestFor(site, stall, '1.00');
      await preparePayment(page, request);
      await payUntil(page, frames, step);
      page = await killAndReopen(page, frames);
      orders++;
      // The page finishes the payment without a tap, and scanning the code again pays nothing.
      await expectAccount(site, payer, { balance: `${20 - orders}.00`, orders });
      await expectBalance(page, `${20 - orders}.00`);
      // The balance can change first. A payment that the page still lists as pending would say "Paid".
      await expect(page.getByRole('region', { name: 'Pending' })).toBeHidden();
      await openLink(page, request);
      await expectScreen(page, 'Already paid');
    });
  }

  frames.expectOrders(orders);
  await expectAccount(site, stall, { balance: `${orders}.00`, orders: 0 });
  expect(await equivocations(site)).toEqual(conflictsBefore);
});

test('an order that could not be stored is never sent', async ({ page, site }) => {
  const frames = new FrameLog();
  frames.observe(page);
  const payer = await openFundedWallet(page, site, '5.00');
  const request = requestFor(site, newAccount(), '1.00');
  await preparePayment(page, request);
  await page.evaluate(() => {
    IDBObjectStore.prototype.add = () => {
      throw new DOMException('The disk is full.', 'QuotaExceededError');
    };
  });

  await payButton(page).click();

  await expect(page.getByRole('alert')).toContainText('storage failed');
  frames.expectOrders(0);
  await expectAccount(site, payer, { balance: '5.00', orders: 0 });
  await page.reload();
  await payLink(page, request);
  frames.expectOrders(1);
});

/** Pays each request through the screens. It runs in the page, because 200 round trips are slow. */
function payAll(page: Page, requests: string[]): Promise<void> {
  return page.evaluate(async (uris) => {
    const find = <T>(what: string, look: () => T | undefined | false): Promise<T> =>
      new Promise((resolve, reject) => {
        const observer = new MutationObserver(() => {
          const alert = document.querySelector('[role=alert]');
          const found = look();
          if (found || alert) observer.disconnect();
          if (found) resolve(found);
          else if (alert) reject(new Error(`expected ${what}, but saw: ${alert.textContent}`));
        });
        observer.observe(document.body, { subtree: true, childList: true, characterData: true });
      });
    for (const uri of uris) {
      location.hash = uri;
      const buttons = (): HTMLButtonElement[] => [...document.querySelectorAll('button')];
      (await find('Pay', () => buttons().find((each) => /^Pay /.test(each.innerText)))).click();
      await find('Paid', () => document.querySelector('h1')?.textContent === 'Paid');
    }
  }, requests);
}

async function openTab(page: Page, frames: FrameLog, balance: string): Promise<Page> {
  const tab = await page.context().newPage();
  frames.observe(tab);
  await tab.goto('/');
  await expectBalance(tab, balance);
  return tab;
}

for (const [orders, tags] of [
  [20, ''],
  [200, ' @long @https'],
  [200, ' @long @demo'],
] as const) {
  test(`two tabs that pay at once ${orders} times never equivocate${tags}`, async ({
    page,
    site,
  }) => {
    test.slow(orders > 100);
    const frames = new FrameLog();
    const conflictsBefore = await equivocations(site);
    const payer = await openFundedWallet(page, site, '5.00');
    const stall = newAccount();
    const tabs = [await openTab(page, frames, '5.00'), await openTab(page, frames, '5.00')];
    await page.close();

    const requests = (): string[] =>
      Array.from({ length: orders / 2 }, () => requestFor(site, stall, '0.01'));
    await Promise.all(tabs.map((tab) => payAll(tab, requests())));

    frames.expectOrders(orders);
    await expectAccount(site, payer, { balance: (5 - orders / 100).toFixed(2), orders });
    await expectAccount(site, stall, { balance: (orders / 100).toFixed(2), orders: 0 });
    expect(await equivocations(site)).toEqual(conflictsBefore);
  });
}

test('two tabs that confirm the same request at once pay it once', async ({ page, site }) => {
  const frames = new FrameLog();
  frames.observe(page);
  const payer = await openFundedWallet(page, site, '5.00');
  const tabs = [page, await openTab(page, frames, '5.00')];
  const request = requestFor(site, newAccount(), '1.00');
  for (const tab of tabs) await preparePayment(tab, request);
  const buttons = await Promise.all(tabs.map((tab) => payButton(tab).elementHandle()));

  await Promise.all(buttons.map(async (each) => each?.evaluate((e: HTMLElement) => e.click())));

  for (const tab of tabs) {
    await expect(tab.getByRole('heading', { level: 1 })).toHaveText(/^(Paid|Already paid)$/);
  }
  frames.expectOrders(1);
  await expectAccount(site, payer, { balance: '4.00', orders: 1 });
});

async function startStuckPayment(page: Page, site: Site, frames: FrameLog) {
  await frames.intercept(page.context());
  const payer = await openFundedWallet(page, site, '5.00');
  const stall = newAccount();
  await preparePayment(page, requestFor(site, stall, '1.50', 'Lemonade'));
  await payUntil(page, frames, { loses: ofType('transferRequest', 2), lost: 2 });
  return { payer, stall };
}

test('a payment without votes can be cancelled @https', async ({ page, site }) => {
  const frames = new FrameLog();
  await frames.intercept(page.context());
  const payer = await openFundedWallet(page, site, '5.00');
  await preparePayment(page, requestFor(site, newAccount(), '1.50'));
  const loses = ({ message }: Frame): boolean =>
    message.type === 'transferRequest' && message.order.amount === 150n;
  await payUntil(page, frames, { loses, lost: 4 });
  await expectScreen(page, 'Payment pending');
  await button(page, 'Cancel payment').click();
  await expectScreen(page, 'Cancelled');
  await expectAccount(site, payer, { balance: '5.00', orders: 1 });
});

test('a payment survives the death of an authority and a restart of the web node', async ({
  page,
  site,
}) => {
  const killed = [site.authorities[0]!, site.web];
  await site.runAsProcesses(...killed);
  const frames = new FrameLog();
  const { payer, stall } = await startStuckPayment(page, site, frames);

  await Promise.all(killed.map((server) => server.kill()));
  frames.loses = () => false;
  await expectScreen(page, 'Payment pending');
  await expectAccessible(page);
  await site.web.start();

  await expectScreen(page, 'Paid');
  await goHome(page);
  await expectBalance(page, '3.50');
  frames.expectOrders(1);
  await expectAccount(site, payer, { balance: '3.50', orders: 1 });
  await expectAccount(site, stall, { balance: '1.50', orders: 0 });
});

test('the page opens offline and shows the pending payment @https', async ({ page, site }) => {
  await site.runAsProcesses(site.web);
  const frames = new FrameLog();
  const { payer } = await startStuckPayment(page, site, frames);
  await page.evaluate(async () => void (await navigator.serviceWorker.ready));
  await site.web.kill();

  const tab = await killAndReopen(page, frames);

  const pending = tab.getByRole('region', { name: 'Pending' });
  await expect(pending).toContainText('Lemonade');
  await expect(pending).toContainText('1.50 USD');
  await expect(tab.getByRole('region', { name: /^Last known balance/ })).toBeVisible();
  await expectAccessible(tab);
  await site.web.start();
  await expect(pending).toBeHidden();
  await expectBalance(tab, '3.50');
  frames.expectOrders(1);
  await expectAccount(site, payer, { balance: '3.50', orders: 1 });
});

test('a tab that becomes visible finishes the payment of a killed tab', async ({ page, site }) => {
  const frames = new FrameLog();
  await frames.intercept(page.context());
  const payer = await openFundedWallet(page, site, '5.00');
  const background = await openTab(page, frames, '5.00');
  // Headless Chromium shows every tab, so the test has to hide one.
  const setHidden = (hidden: boolean): Promise<void> =>
    background.evaluate((value) => {
      Object.defineProperty(document, 'hidden', { value, configurable: true });
      document.dispatchEvent(new Event('visibilitychange'));
    }, hidden);
  await setHidden(true);
  await preparePayment(page, requestFor(site, newAccount(), '1.50'));
  await payUntil(page, frames, { loses: ofType('transferRequest'), lost: 4 });
  await page.close();
  frames.loses = () => false;
  await expectAccount(site, payer, { balance: '5.00', orders: 0 });

  await setHidden(false);

  await expectAccount(site, payer, { balance: '3.50', orders: 1 });
  await expectBalance(background, '3.50');
  await button(background, 'History').click();
  await expect(background.getByRole('listitem')).toHaveCount(2);
  frames.expectOrders(1);
});
