// The pages in a hurried hand: second taps, the back gesture, new tabs, small and rotated screens.
import { randomUUID } from 'node:crypto';
import type { Locator, Page } from '@playwright/test';
import {
  type SigningKey,
  formatLink,
  randomOrderId,
  signTransfer,
} from '../../browser/client/src/index.js';
import { seedToWords } from '../../browser/client/src/protocol/recovery.js';
import { expectFits } from './layout.js';
import { enterAskedWords } from './onboarding.js';
import { expect, expectAccessible, meshpay } from './site.js';
import {
  type Customers,
  charge,
  expectCents,
  logIn,
  openTill,
  product,
  row,
  sell,
  test,
} from './till-page.js';
import {
  button,
  expectBalance,
  expectScreen,
  goHome,
  newAccount,
  openFundedWallet,
  openLink,
  withdrawCash,
} from './wallet-page.js';

test.use({ hasTouch: true, viewport: { width: 390, height: 664 }, reducedMotion: 'no-preference' });

/** Taps a button, and taps the same spot again as soon as the next screen has appeared. */
async function tapTwice(page: Page, target: Locator, nextTitle: string): Promise<void> {
  await target.tap({ trial: true });
  const box = await target.boundingBox();
  if (!box) throw new Error('the button is not on the screen');
  // The page's timers stand still, so that a slow machine cannot outlast the guard.
  await page.clock.pauseAt((await page.evaluate(() => Date.now())) + 2000);
  await page.touchscreen.tap(box.x + 0.75 * box.width, box.y + box.height / 2);
  await expect
    .poll(
      async () => {
        const title = await page.getByRole('heading', { level: 1 }).innerText();
        if (title !== nextTitle) await page.clock.runFor(100);
        return title;
      },
      { intervals: [50] },
    )
    .toBe(nextTitle);
  await page.clock.runFor(700);
  await page.touchscreen.tap(box.x + 0.75 * box.width, box.y + box.height / 2);
  await page.clock.resume();
  await expect(page.locator('.tap-shield')).toHaveCount(0);
  await expectScreen(page, nextTitle);
}

/** Taps one spot twice, whatever is there by then. Playwright's own `tap` would follow the button. */
async function doubleTap(target: Locator, between?: () => Promise<void>): Promise<void> {
  const page = target.page();
  await target.scrollIntoViewIfNeeded();
  await expect(page.locator('.tap-shield')).toHaveCount(0);
  const box = await target.boundingBox();
  if (!box) throw new Error('the button is not on the screen');
  const tap = (): Promise<void> =>
    page.touchscreen.tap(box.x + box.width / 2, box.y + box.height / 2);
  await tap();
  await between?.();
  await tap();
  expect(await target.boundingBox()).toEqual(box);
}

const MENU = Object.entries({
  Beer: 'Pils,Wheat beer,Pale ale,Shandy,Cider,Alcohol-free wheat beer',
  Wine: 'White wine,Red wine,Spritz',
  Spirits: 'Gin and tonic,Rum and cola,Whisky sour,Mojito,Moscow mule,Shot',
  Soft: 'Mate,Lemonade,Apfelschorle,Orange juice,Ginger ale,Coffee,Tea,Cola,Water',
}).flatMap(([category, names]) =>
  names.split(',').map((name) => ({ name, category, priceUnits: '300', depositUnits: '200' })),
);

/** Signs a payment of the key's first sequence number, and asks these authorities to vote for it. */
async function requestVotes(
  { committee, relay }: Customers,
  key: SigningKey,
  amount: bigint,
  nodes: number[],
): Promise<void> {
  const order = signTransfer(committee, key, {
    id: randomOrderId(),
    recipient: newAccount().key.publicKey,
    token: 1,
    amount,
    sequenceNumber: 0n,
    timestampMicros: 1n,
  });
  const request = { type: 'transferRequest', epoch: committee.epoch, order } as const;
  for (const node of nodes) {
    // An authority refuses until it has executed the top-up.
    await expect
      .poll(() => relay.request(node, request, relay.deadline()))
      .toMatchObject({ type: 'transferResponse' });
  }
}

test('no tap, gesture or new tab hides or repeats a cash-out @https', async ({
  page,
  context,
  site,
  newPhone,
}) => {
  const phone = await newPhone({ hasTouch: false });
  const [{ name: cashier, link }] = await Promise.all([
    site.addCashier(9),
    openFundedWallet(phone, site, '85.00'),
  ]);
  const large = await withdrawCash(phone, '80.00');
  await expectFits(phone);
  await goHome(phone);
  const small = await withdrawCash(phone, '5.00');
  await goHome(phone);
  const uncollected = phone.getByRole('region', { name: 'Cash to collect' }).getByRole('button');
  await expect(uncollected).toHaveCount(2);
  await expectFits(phone);
  await uncollected.filter({ hasText: '80.00' }).click();

  await page.clock.install();
  await page.goto(link);
  await button(page, 'Your shift').click();
  await page.goBack();
  await expectScreen(page, 'Cash desk');
  await page.goto(large);
  await button(page, /80\.00 USD\s*Ready/).click();
  await tapTwice(page, button(page, 'Confirm cash-out'), 'Hand out the cash');
  await page.goBack();
  await expectFits(page);
  await expectScreen(page, 'Hand out the cash');

  await test.step('the wallet sees the payout, and asks its user only while it cannot', async () => {
    await expectScreen(phone, 'Paid out');
    await goHome(phone);
    await expect(uncollected).toHaveText([/To collect.*5\.00 USD/]);
    await phone.context().setOffline(true);
    await uncollected.click();
    await button(phone, 'I have received the cash').click();
    await expectScreen(phone, 'Wallet');
    await expect(uncollected).toHaveCount(0);
    await phone.context().setOffline(false);
  });

  const tab = await context.newPage();
  await tab.goto(small);
  await expectScreen(tab, 'Earlier cash-out not closed');
  await expect(tab.getByText('not the code that you have just scanned')).toBeVisible();
  await expectAccessible(tab);
  await expectFits(tab);
  await button(tab, 'Close it and continue').click();
  await expect(button(tab, /5\.00 USD\s*Ready/)).toBeVisible();
  await page.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));
  await expectScreen(page, 'Cash desk');
  await expect(page.getByRole('region', { name: 'Your last entry' })).toContainText('80.00');
  await tab.goto(large);
  await expect(tab.getByRole('listitem')).toContainText(
    new RegExp(`Already paid out · .*\\d:\\d\\d.* · by ${cashier}`),
  );
  await tab.close();

  await test.step('a top-up is not reported until it is in the wallet', async () => {
    await page.evaluate(() => {
      const send = fetch;
      window.fetch = async (...request) => {
        const json = (await (await send(...request)).json()) as object;
        return Response.json({ ...json, arrived: false });
      };
      addEventListener('repair', () => (window.fetch = send));
    });
    await button(page, 'Scan a visitor’s code').click();
    await page.getByLabel('Paste a code or link').fill(newAccount().address);
    await page.keyboard.press('Enter');
    await button(page, '3').click();
    await expectFits(page);
    await page.keyboard.press('Enter');
    await button(page, 'Confirm top-up').click();
    await expectScreen(page, 'Not in the wallet yet');
    await page.evaluate(() => dispatchEvent(new Event('repair')));
    await expectScreen(page, 'Topped up');
  });
});

test('the till fits, keeps a sale through a second tap, and follows Back and Enter @https', async ({
  page,
  customers,
}) => {
  // WebKit's rule: the first wake lock needs a user gesture.
  await page.addInitScript(`
    window.locks = 0;
    navigator.wakeLock.request = async () => {
      if (!window.event?.isTrusted || window.event.type === 'visibilitychange') throw new Error('denied');
      window.locks++;
      return { released: false, release: async () => undefined };
    };`);
  await page.clock.install();
  const stall = newAccount();
  const [customer] = await Promise.all([customers.funded('50'), openTill(page, stall.key)]);
  await expectFits(page);
  await button(page, 'Deutsch').click();
  await expectFits(page);
  await button(page, 'English').click();
  expect(await page.evaluate('window.locks')).toBe(1);

  for (const key of ['4', 'Decimal separator', '5']) await button(page, key).click();
  await page.getByLabel('Description').fill('Tea');
  await tapTwice(page, button(page, /^Charge /), 'Scan to pay');
  await expect(page.getByText('Waiting for payment')).toBeVisible();
  await expect(page.getByText(/Open link|Copy link/)).toHaveCount(0);
  await expectFits(page);
  await page.goBack();
  await expect(button(page, /^Charge 4\.50/)).toBeVisible();
  await expect(button(page, 'Open (0)')).toBeVisible();
  await page.getByLabel('Description').press('Enter');
  await expectScreen(page, 'Scan to pay');
  await expect(page.getByRole('main')).toContainText(/4\.50 USD\s*Tea/);
  await customers.pay(customer, (await page.locator('.qr').getAttribute('data-text')) ?? '');
  await expectScreen(page, 'Paid');
  await expectFits(page);
  await button(page, 'Next sale').click();

  await test.step('a sticker payment is announced and counted', async () => {
    await customer.pay({ to: stall.address, token: 'USD', amount: 1200n });
    await expect(page.getByText(/^Received 12\.00/)).toBeVisible();
    await button(page, 'Takings').click();
    await expect(page.getByRole('main')).toContainText(/2 payments\s*16\.50 USD/);
    await expectFits(page);
    await row(page, 'Tea').click();
    await page.goBack();
    await expectScreen(page, 'Today’s takings');
  });
});

test('two quick taps get what was under the finger, in each state of the till @https', async ({
  page,
  context,
  site,
  customers,
}) => {
  const [terminal, customer] = await Promise.all([
    site.addStall('Night bar'),
    customers.funded('99'),
  ]);
  await site.addProducts(terminal.stallId, MENU);
  await page.clock.install();
  await logIn(page, terminal, 'Night bar');
  const [water, cup] = [product(page, 'Water'), product(page, 'Deposit back')];
  const basket = page.locator('.till-summary bdi');
  const checkLogin = (): Promise<unknown> => page.evaluate(`dispatchEvent(new Event('online'))`);
  async function pay(...names: string[]): Promise<void> {
    await customers.pay(customer, await sell(page, ...names));
    await expectScreen(page, 'Paid');
  }

  await test.step('24 products and the cups are in view', async () => {
    for (const each of [product(page, 'Pils'), water, cup])
      await expect(each).toBeInViewport({ ratio: 0.99 });
    await doubleTap(water);
    await doubleTap(cup);
    await expect(basket).toHaveText('2× Water · Deposit 4.00 · Deposit back −4.00');
    await expectAccessible(page);
    await expectFits(page);
  });

  await test.step('on "Paid", also in a list that has scrolled', async () => {
    await pay('Water');
    await expect(water).toHaveAttribute('data-count', '3');
    await expect(cup).toHaveAttribute('data-count', '2');
    await page.setViewportSize({ width: 320, height: 480 });
    await doubleTap(water);
    await expect(basket).toHaveText('2× Water · Deposit 4.00');
    await page.setViewportSize({ width: 390, height: 664 });
    await pay();
    await doubleTap(cup);
    await doubleTap(page.getByRole('tab', { name: 'Wine' }));
    await doubleTap(product(page, 'Spritz'));
    await expect(basket).toHaveText('2× Spritz · Deposit 4.00 · Deposit back −4.00');
  });

  await test.step('in the basket, on a phone and beside the products', async () => {
    await tapTwice(page, button(page, /^Basket/), 'Basket');
    for (let i = 0; i < 2; i++) await doubleTap(button(page, 'One less Spritz'));
    await expect(button(page, /^Pay out 4\.00/)).toBeVisible();
    await button(page, 'Back').click();
    await page.setViewportSize({ width: 1024, height: 768 });
    await page.getByRole('tab', { name: 'All' }).click();
    await doubleTap(water);
    for (let i = 0; i < 2; i++) await doubleTap(button(page, 'One less Deposit back'));
    await expect(basket).toHaveText('2× Water · Deposit 4.00');
    await expectAccessible(page);
    await page.setViewportSize({ width: 390, height: 664 });
  });

  await test.step('while the Wi-Fi is lost, and while marking what is sold out', async () => {
    await doubleTap(water, async () => {
      await context.setOffline(true);
      await expect(page.getByText('Don’t ask again for this network”. If')).toBeVisible();
    });
    await expect(basket).toHaveText('4× Water · Deposit 8.00');
    await doubleTap(button(page, 'Sold out'));
    await doubleTap(product(page, 'Mate'));
    await product(page, 'Cider').tap();
    await expectAccessible(page);
    await button(page, 'Done').click();
    await expect(page.locator('.till-sold-out')).toHaveText(['Cider Sold out']);
    await doubleTap(product(page, 'Cider'));
    await expect(basket).toHaveText('4× Water · Deposit 8.00');
  });

  await test.step('the mark reaches the gateway, where another till can lift it', async () => {
    const sent = page.waitForResponse(
      (each) => each.request().postData() === '{"name":"Cider","soldOut":true}',
    );
    await context.setOffline(false);
    expect((await sent).status()).toBe(200);
    await page.evaluate(async (login) => {
      const body = JSON.stringify({ name: 'Cider', soldOut: false });
      await fetch('/api/till/sold-out', {
        method: 'POST',
        headers: { Authorization: `Bearer ${login}` },
        body,
      });
    }, terminal.login);
    await checkLogin();
    await expect(product(page, 'Cider')).toBeEnabled();
  });

  await test.step('a button that a new price list pushes under the finger ignores the tap', async () => {
    const pils = await product(page, 'Pils').boundingBox();
    await page.clock.pauseAt((await page.evaluate(() => Date.now())) + 2000);
    await site.gatewayApi('/console/edit-product', { stallId: terminal.stallId, before: MENU[0] });
    await checkLogin();
    await expect(product(page, 'Pils')).toHaveCount(0);
    await page.touchscreen.tap((pils?.x ?? NaN) + 20, (pils?.y ?? NaN) + 20);
    await page.clock.resume();
    await doubleTap(water);
    await expect(basket).toHaveText('6× Water · Deposit 12.00');
  });

  await test.step('on the keypad, and in the open sales, the takings and the stall’s menu', async () => {
    await button(page, 'Keypad').click();
    await doubleTap(button(page, '1'));
    await expectFits(page);
    await tapTwice(page, button(page, /^Charge 41\.00/), 'Scan to pay');
    await tapTwice(page, button(page, 'Keep open'), 'Night bar');
    await tapTwice(page, button(page, 'Open (1)'), 'Open sales');
    await tapTwice(page, row(page, 'Water'), 'Scan to pay');
    await button(page, 'Cancel sale').click();
    await button(page, 'Takings').click();
    await tapTwice(page, row(page, 'Water').first(), 'Payment');
    for (let i = 0; i < 2; i++) await button(page, 'Back').click();
    await button(page, 'Stall').click();
    await tapTwice(page, row(page, 'Log out'), 'Log out');
    for (let i = 0; i < 2; i++) await button(page, 'Back').click();
  });

  await test.step('in the sales to refund, and in a refund’s items', async () => {
    await tapTwice(page, button(page, 'Refunds'), 'Find a sale to refund');
    await tapTwice(page, row(page, '2× Water'), 'Payment');
    await button(page, 'Refund').click();
    await doubleTap(button(page, 'One more Water'));
    await expect(button(page, /^Refund 10\.00/)).toBeVisible();
  });
});

test('a frozen till says so, keeps selling, and unfreezes its account @https', async ({
  page,
  customers,
}) => {
  const key = await customers.fundedKey('10');
  await requestVotes(customers, key, 100n, [0, 1]);
  await requestVotes(customers, key, 200n, [2, 3]);
  await openTill(page, key);
  const banner = page.getByText('The stall’s account is frozen.');
  await expect(banner).toBeVisible();
  await charge(page, '1');
  await expect(banner).toBeVisible();
  await button(page, 'What to do').click();
  await expectAccessible(page);
  await expectFits(page);
  await button(page, 'Unfreeze wallet').click();
  await button(page, 'Pay all and unfreeze').click();
  await expectScreen(page, 'Wallet unfrozen');
  await button(page, 'Done').click();
  await expect(button(page, 'Enter an amount')).toBeVisible();
  await expect(banner).toBeHidden();
  await expectCents(customers.wallet(key), 700n);
});

test('a wallet learns a new stall, collects takings, and can be removed @https', async ({
  page,
  context,
  site,
}) => {
  const stall = newAccount();
  const { key } = await openFundedWallet(page, site, '20.00');
  await expect(page.getByText('Withdraw what is left before you leave')).toBeVisible();
  const signing = ['--config', site.web.config, '--wallet', site.gatewayWallet];
  const name = `Bakery ${randomUUID().slice(0, 4)}`;
  await Promise.all([
    meshpay('web', 'stall', ...signing, '--address', stall.address, '--name', name),
    site.fund(stall.address, '7.00'),
  ]);
  await openLink(page, `meshpay:${stall.address}`);
  await expect(page.getByText(name)).toBeVisible();
  await page.getByLabel('Amount').fill('۱۲٫۵');
  await expectFits(page);
  await page.getByLabel('Amount').press('Enter');
  await page.keyboard.press('Enter');
  await expect(button(page, /^Pay 12\.50/)).toBeVisible();
  await expectFits(page);

  await page.goto(formatLink('', { kind: 'restore', seed: stall.key.seed }));
  await button(page, 'Move its money to my wallet').click();
  await expectScreen(page, 'Move money to this wallet');
  await button(page, 'Add to my wallet').click();
  await expectScreen(page, 'Money moved');
  await page.goBack();
  await expectBalance(page, '27.00');
  await button(page, 'Top up or receive').click();
  await expectFits(page);
  await goHome(page);

  const otherTab = await context.newPage();
  await otherTab.goto('/');
  await expectScreen(otherTab, 'Wallet');
  await button(page, 'Remove from this device').click();
  await button(page, 'I have my backup').click();
  await button(page, 'Remove from this device').click();
  await expect(page.getByText('This is not the right word')).toHaveCount(2);
  await enterAskedWords(page, seedToWords(key.seed));
  await button(page, 'Remove from this device').click();
  for (const tab of [page, otherTab]) await expectScreen(tab, 'Pay with your phone');
});

test('a new visitor is warned in a web view, and sees secrets only on request @https', async ({
  newPhone,
}) => {
  const page = await newPhone({ userAgent: 'Mozilla/5.0 (Linux; Android 10; K; wv) Chrome/125.0' });
  await page.goto('/');
  await expect(page.getByText('open inside another app')).toBeVisible();
  await expectFits(page);
  await button(page, 'Create wallet').click();
  await expect(button(page, 'Show recovery card')).toBeVisible();
  await expect(page.locator('.qr, .words')).toHaveCount(0);
  await expectFits(page);
  await button(page, 'Show recovery card').click();
  await expectFits(page);

  const iconType = await page.evaluate(async () => {
    const { href = '' } = document.querySelector<HTMLLinkElement>('link[rel=manifest]') ?? {};
    const { icons } = (await (await fetch(href)).json()) as { icons: [{ src: string }] };
    return (await fetch(icons[0].src)).headers.get('Content-Type');
  });
  expect(iconType).toBe('image/png');
});
