import { randomBytes, randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { Page } from '@playwright/test';
import {
  formatAddress,
  parseLink,
  SigningKey,
  type Wallet,
} from '../../browser/client/src/index.js';
import { line } from './console-page.js';
import { type Site, expect, expectAccessible } from './site.js';
import { type Customers, test } from './till-page.js';
import { button, expectScreen } from './wallet-page.js';

const LAPTOP = { width: 1280, height: 800 };
const PHONE = { width: 360, height: 740 };
const STALL = 'Tea <b>House</b>';

// The test reads the site's totals, for which one authority is enough.
test.use({ ownSite: { kind: 'build', authorities: 1 }, viewport: LAPTOP });

/** Checks a screen in German on a phone and in English on a laptop. */
async function inspect(page: Page, name: string): Promise<void> {
  for (const [language, size] of [
    ['de', PHONE],
    ['en', LAPTOP],
  ] as const) {
    await page.locator(`header button[lang=${language}]`).dispatchEvent('click');
    await page.setViewportSize(size);
    await expectAccessible(page);
    expect
      .soft(await page.evaluate(() => document.documentElement.scrollWidth), name)
      .toBe(size.width);
  }
}

async function inspectPrintout(page: Page): Promise<void> {
  await page.emulateMedia({ media: 'print' });
  await expect(page.getByRole('button')).toHaveCount(0);
  await page.emulateMedia({ media: 'screen' });
}

async function press(page: Page, ...labels: string[]): Promise<void> {
  for (const label of labels)
    await page.getByRole('main').getByRole('button', { name: label, exact: true }).click();
}

async function openTab(page: Page, name: string): Promise<void> {
  await page.getByRole('navigation').getByText(name, { exact: true }).click();
  await expectScreen(page, name);
}

async function shownCode(page: Page, name = 'Login code'): Promise<string> {
  return (await page.getByRole('img', { name }).getAttribute('data-text')) ?? '';
}

async function saved(page: Page, label: string): Promise<string> {
  const [download] = await Promise.all([page.waitForEvent('download'), press(page, label)]);
  return readFileSync(await download.path(), 'utf8');
}

/** Calls the API of a till or of the desk with the code of a login link, and returns the status. */
function callAs(page: Page, link: string, path: string, body: object = {}): Promise<number> {
  const headers = { Authorization: `Bearer ${link.split('=')[1]}` };
  const request = { method: 'POST', headers, body: JSON.stringify(body) };
  return page.evaluate(async ([path, request]) => (await fetch(path, request)).status, [
    path,
    request,
  ] as const);
}

/** Lets commands take effect, but loses their responses until the page is reloaded. */
async function loseResponse(page: Page): Promise<void> {
  await page.evaluate(() => {
    const send = window.fetch.bind(window);
    window.fetch = async (url, request) => {
      const response = await send(url, request);
      if (typeof request?.body === 'string' && request.body.includes('"key"'))
        throw new Error('lost');
      return response;
    };
  });
}

async function pay(
  customers: Customers,
  visitor: Wallet,
  sticker: string,
  amount: bigint,
  id?: string,
): Promise<void> {
  const link = parseLink(sticker, customers.committee);
  const [token] = customers.committee.tokens;
  if (link.kind !== 'address' || !token) throw new Error(`not a sticker: ${sticker}`);
  expect(await visitor.pay({ to: link.address, token, amount, id })).toMatchObject({
    status: 'paid',
  });
}

async function logIn(page: Page, site: Site): Promise<void> {
  await page.goto(`/console#login=${'0'.repeat(32)}`);
  await expect(page.getByRole('alert')).toContainText('revoked');
  await inspect(page, 'login');
  await page.goto(`/console#login=${site.login()}`);
  await expectScreen(page, 'Overview');
  expect(page.url()).toBe(`${site.url}/console`);
}

/** Adds a stall, and returns the links of its till and its sticker. */
async function addStall(page: Page, name: string, iban = ''): Promise<[string, string]> {
  await openTab(page, 'Stalls');
  await press(page, 'Add a stall');
  await page.getByLabel('Name').fill(name);
  await page.getByLabel('Fee').fill('10');
  await page.getByLabel('IBAN').fill(iban);
  if (iban) await page.getByLabel('Account holder', { exact: true }).fill(name);
  if (iban) await inspect(page, 'add-stall');
  await press(page, 'Continue', 'Confirm');
  const till = await shownCode(page);
  await (iban ? inspect(page, 'till-login') : inspectPrintout(page));
  await press(page, 'Done', 'Sticker');
  const sticker = await shownCode(page, 'Sticker');
  await (iban ? inspect(page, 'sticker') : inspectPrintout(page));
  await press(page, 'Back');
  return [till, sticker];
}

test(
  'an organiser runs an event from the console',
  { tag: '@https' },
  async ({ page, site, customers }) => {
    test.setTimeout(400_000);
    await site.runAsProcesses(site.gateway);
    const violations: string[] = [];
    page.on(
      'console',
      (message) =>
        void (/Content.Security/.test(message.text()) && violations.push(message.text())),
    );
    await logIn(page, site);

    const [, bakerySticker] = await addStall(page, 'Bakery', 'DE02 1203 0000 0000 2020 51');
    const [till, teaSticker] = await addStall(page, STALL);
    const second = await test.step('tills and limits', async () => {
      await press(page, 'Edit');
      await page.getByLabel('Refund limit').fill('15');
      await press(page, 'Continue', 'Confirm', 'Done');
      await expect(line(page, 'Refund limit per day')).toContainText('15.00');
      await press(page, 'Add a till', 'Add a till');
      const second = await shownCode(page);
      await press(page, 'Done', 'Revoke: Till 1', 'Revoke', 'Done');
      await expect(line(page, 'Till 1')).toContainText('Revoked');
      expect(await callAs(page, till, '/api/till/login')).toBe(401);
      expect(await callAs(page, second, '/api/till/login')).toBe(200);
      await inspect(page, 'stall');

      await press(page, 'Back', 'Add a stall');
      await page.getByLabel('Name').fill('Bakery');
      await press(page, 'Continue', 'Confirm');
      await expect(page.getByRole('alert')).toContainText('Another stall has this name.');
      await inspect(page, 'refused');
      await openTab(page, 'Stalls');
      await expect(page.getByRole('row')).toHaveCount(3);
      await inspect(page, 'stalls');
      return second;
    });

    const saleId = randomUUID();
    await test.step('a price list and a basket', async () => {
      await press(page, STALL, 'Add a product');
      await page.getByLabel('Name').fill('=Chai');
      await page.getByLabel('Price').fill('4');
      await page.getByLabel('Deposit').fill('2');
      await page.getByLabel('Category').fill('Hot');
      await page.getByLabel('Teal').check();
      await inspect(page, 'product');
      await press(page, 'Save', 'Done', 'Edit: =Chai');
      await page.getByLabel('Price').fill('5');
      await press(page, 'Save', 'Done');
      await expect(line(page, '=Chai · Hot')).toContainText('5.00');
      await expect(page.locator('.swatch')).toHaveAttribute('data-colour', 'teal');
      await inspect(page, 'price-list');
      const basket = {
        orderId: saleId,
        lines: [{ name: '=Chai', priceUnits: '500', depositUnits: '200', quantity: 2 }],
        returns: [{ depositUnits: '200', quantity: 1 }],
        keypadUnits: '0',
        tipUnits: '50',
      };
      expect(await callAs(page, second, '/api/till/basket', basket)).toBe(200);
    });

    const key = SigningKey.generate();
    const visitor = customers.wallet(key);
    const desk = await test.step('a cashier with a float', async () => {
      await openTab(page, 'Cash desk');
      await press(page, 'Add a cashier');
      await page.getByLabel('Name').fill('cashier-1');
      await page.getByLabel('Limit').fill('500');
      await press(page, 'Add a cashier');
      const link = await shownCode(page);
      const topUp = {
        key: randomBytes(16).toString('hex'),
        address: formatAddress(key.publicKey),
        units: '10000',
      };
      expect(await callAs(page, link, '/api/desk/top-up', topUp)).toBe(200);

      await press(page, 'Done', 'Move cash: cashier-1');
      await page.getByLabel('Float').check();
      await page.getByLabel('Amount').fill('50');
      await inspect(page, 'move-cash');
      await loseResponse(page);
      await press(page, 'Continue', 'Confirm');
      await expectScreen(page, 'Outcome unknown');
      await inspect(page, 'unknown');
      await page.reload();
      await button(page, 'Repeat now').click();
      await press(page, 'Done');
      await expect(line(page, 'Expected')).toContainText('150.00');
      await press(page, 'Move cash: cashier-1');
      await page.getByLabel('Float').check();
      await page.getByLabel('Amount').fill('50');
      await press(page, 'Continue');
      await expect(page.getByText('organiser recorded the same movement')).toBeVisible();
      await expect(button(page, 'Record it again')).toBeVisible();
      await inspect(page, 'same-movement');
      return link;
    });

    await test.step('sales and money', async () => {
      await openTab(page, 'Overview');
      await expect.poll(() => visitor.state()).toMatchObject({ balances: [{ balance: 10_000n }] });
      await pay(customers, visitor, teaSticker, 1250n, saleId);
      await pay(customers, visitor, teaSticker, 750n);
      await pay(customers, visitor, bakerySticker, 3000n);
      await page.getByLabel('Business day').selectOption('Whole event');
      await expect(line(page, STALL).getByRole('cell')).toHaveText(['2', '20.00']);
      await expect(line(page, 'Visitors’ wallets and cards')).toContainText('50.00');
      await press(page, 'By product');
      await expect(line(page, 'Unitemised')).toContainText('37.50');
      await expect(page.getByRole('row', { name: '=Chai' }).getByRole('cell')).toHaveText([
        '2',
        '10.00',
      ]);
      await page.getByLabel('Stall').selectOption(STALL);
      await expect(line(page, 'Takings')).toContainText('20.00');
      await expect(line(page, STALL).getByRole('cell')).toHaveText([
        '0.50',
        '4.00',
        '−2.00',
        '2.00',
      ]);
      await inspect(page, 'products');
      await press(page, 'Back', 'Export');
      expect(await saved(page, 'Every sale')).toContain('xl/worksheets/sheet1.xml');
      await page.getByRole('radio', { name: 'CSV' }).check();
      expect(await saved(page, 'Sales by product')).toContain(`"product","'=Chai",5.00,2,10.00`);
      expect((await saved(page, 'Every sale')).trim().split('\n')).toHaveLength(4);
      expect(await saved(page, 'Journal for hledger')).toContain('100.00');
      await inspect(page, 'export');
      await press(page, 'Back');
      await page.getByLabel('Business day').selectOption({ index: 0 });
      await expect(page.getByRole('img', { name: 'Takings by hour' })).toBeVisible();
      await expect(page.getByText('It adds up')).toBeVisible();
      await inspect(page, 'overview');
      await openTab(page, 'Money');
      await expect(line(page, 'Cash').getByRole('cell')).toHaveText(['100.00', '0.00', '100.00']);
      await inspect(page, 'money');
    });

    await test.step('payouts', async () => {
      await openTab(page, 'Payouts');
      await press(page, 'End sales', 'End sales', 'Done');
      await expect(page.getByText(/These tills have not reported.*Till 2/)).toBeVisible();
      await press(page, 'Settle all stalls');
      await expect(line(page, 'Payout')).toContainText('43.20');
      await page.getByLabel('Settle them anyway').check();
      await inspect(page, 'settle');
      await press(page, 'Settle now', 'Done');
      await expect(page.getByText('Due in cash')).toBeVisible();
      await press(page, 'Create the bank file', 'Create the bank file');
      const file = await saved(page, 'Save the file');
      expect(file).toMatch(/>27\.00<[^]*DE02120300000000202051/);
      await press(page, 'Done');
      await expect(page.getByText('In a bank file')).toBeVisible();
      await inspect(page, 'payouts');
      await page.getByRole('button', { name: 'Save again' }).click();
      await press(page, 'Confirm');
      expect(await saved(page, 'Save the file')).toBe(file);
      await press(page, 'Done');
      await page.getByRole('button', { name: 'Replace' }).click();
      await expect(button(page, 'Confirm')).toBeDisabled();
      await page.getByLabel('Bakery').check();
      await inspect(page, 'replace');
      await press(page, 'Confirm');
      const replacement = await saved(page, 'Save the file');
      expect(replacement).toContain('>27.00<');
      expect(replacement).not.toBe(file);
      await press(page, 'Done');
      await expect(page.getByText('Closed', { exact: true })).toBeVisible();
      await page.getByRole('button', { name: 'Mark as executed' }).click();
      await press(page, 'Confirm', 'Done', `Pay in cash: ${STALL}`);

      await loseResponse(page);
      await press(page, 'Confirm');
      await expect(page.getByText('Do not hand out the cash yet.')).toBeVisible();
      await page.reload();
      await button(page, 'Repeat now').click();
      await expect(page.getByText('do not do it again')).toBeVisible();
      await inspect(page, 'pay-cash');
      await press(page, 'Done', `Statement: ${STALL}`);
      await expect(line(page, 'Paid in cash').getByRole('cell')).toHaveText([
        '20.00',
        '0.00',
        '2.00',
        '1.80',
        '16.20',
        'Paid in cash',
      ]);
      await expect(line(page, 'Tips')).toContainText('0.50');
      await inspect(page, 'statement');
      await inspectPrintout(page);
      await press(page, 'Back', 'Final report');
      await expect(line(page, 'To stalls by bank transfer')).toContainText('27.00');
      await expect(line(page, 'Fees')).toContainText('4.80');
      await expect(line(page, 'Cup deposits kept')).toContainText('2.00');
      expect(await saved(page, 'Save as spreadsheet')).toContain('xl/worksheets/sheet1.xml');
      await inspect(page, 'final-report');
      await inspectPrintout(page);

      await openTab(page, 'Stalls');
      await press(page, 'Bakery', 'Close the stall', 'Close the stall', 'Done');
      await expect(page.getByText('Closed', { exact: true })).toBeVisible();
      await openTab(page, 'Log');
      await expect(line(page, 'Close a stall')).toContainText('organiser');
      await expect(line(page, 'Move cash')).toHaveText([/cashier-1 · Float · 50.00/]);
      await expect(line(page, 'Edit a stall')).toContainText(/50\.00.USD → 15\.00.USD/);
      await expect(line(page, 'Change the price list').first()).toContainText(
        'Before: =Chai 4.00 + 2.00 deposit, Hot, Teal · New: =Chai 5.00 + 2.00 deposit, Hot, Teal',
      );
      await inspect(page, 'log');
      await openTab(page, 'Payouts');
      await press(page, 'Resume sales', 'Resume sales', 'Done');
      await expect(button(page, 'End sales')).toBeVisible();
    });

    await test.step('counting a drawer', async () => {
      await openTab(page, 'Cash desk');
      await press(page, 'Change the limit: cashier-1');
      await page.getByLabel('Limit').fill('300');
      await press(page, 'Confirm', 'Done', 'Count: cashier-1');
      await page.getByLabel('Counted').fill('149');
      await press(page, 'Continue', 'Confirm');
      await expect(line(page, 'Difference')).toContainText('−1.00');
      await press(page, 'Done');
      await expect(page.getByText('left of 300.00')).toBeVisible();
      await inspect(page, 'cashiers');
      await press(page, 'Add a movement: cashier-1');
      await page.getByLabel('To the safe').check();
      await page.getByLabel('Amount').fill('1');
      await press(page, 'Continue', 'Confirm', 'Done');
      await expect(page.getByRole('row', { name: 'cashier-1' })).toContainText(
        /149\.00.*149\.00.*0\.00/,
      );
      await press(page, 'Revoke: cashier-1', 'Revoke', 'Done');
      expect(await callAs(page, desk, '/api/desk/login')).toBe(401);
      await press(page, 'New login: cashier-1', 'New login');
      expect(await callAs(page, await shownCode(page), '/api/desk/login')).toBe(200);
    });

    await test.step('without the gateway', async () => {
      await openTab(page, 'Money');
      await expect(line(page, 'You owe')).toContainText('56.80');
      await site.gateway.kill();
      await expect(page.getByText('Not up to date')).toBeVisible();
      await openTab(page, 'Health');
      await expect(page.getByRole('alert').first()).toContainText(/gateway/i);
      await inspect(page, 'health');
    });

    await button(page, 'Log out').click();
    await expectScreen(page, 'Console');
    await page.reload();
    await expectScreen(page, 'Console');
    expect(violations).toEqual([]);
    const cached = await page.evaluate(async () => {
      await navigator.serviceWorker.ready;
      const cache = await caches.open((await caches.keys())[0] ?? '');
      return (await cache.keys()).map(({ url }) => url).join();
    });
    expect(cached).toContain('/till');
    expect(cached).not.toContain('console');

    await site.restartWeb({ refundsOnly: true }, '/health');
    await page.reload();
    await page.goto(`/console#login=${site.login()}`);
    await expect(button(page, 'Log out')).toBeVisible();

    const ofDesk = ['desk.gateway', 'desk.tokenFile', 'desk.balanceCap'];
    const names = ['refundsOnly', ...ofDesk, 'console.services', 'console.backupStatus'];
    await site.restartWeb(Object.fromEntries(names.map((name) => [name, undefined])), '/health');
    await page.reload();
    await expect(page.getByText('The console is on the machine at the cash desk.')).toBeVisible();
  },
);

test('a new payee needs a second person, and a login can be read-only or revoked', async ({
  page,
  site,
}) => {
  test.setTimeout(200_000);
  const link = (name: string): string => `/console#login=${site.login(`organiser/${name}`)}`;
  async function switchTo(name: string): Promise<void> {
    await page.goto(link(name));
    await expect(page.getByRole('navigation')).toContainText(name);
    await openTab(page, 'Stalls');
  }
  async function enterPayee(holder: string): Promise<void> {
    await switchTo('treasurer');
    await press(page, 'Bakery', 'Edit');
    await page.getByLabel('IBAN').fill('DE02 1203 0000 0000 2020 51');
    await page.getByLabel('Account holder', { exact: true }).fill(holder);
    await press(page, 'Continue', 'Confirm');
    await expect(page.getByText('waits for a second person')).toBeVisible();
    await press(page, 'Done');
    await expect(button(page, 'Cancel the change')).toBeVisible();
    await expect(button(page, 'Confirm the payee')).toHaveCount(0);
  }

  await switchTo('organiser');
  await press(page, 'Add a stall');
  await page.getByLabel('Name').fill('Bakery');
  await press(page, 'Continue', 'Confirm');
  const till = await shownCode(page);
  const pin = await page.locator('.cut-out .mono').innerText();
  await press(page, 'Done');

  await enterPayee('Anna');
  await page.goto(till);
  await button(page, 'Stall').click();
  await button(page, 'Payout account').click();
  await page.getByLabel('PIN').fill(pin);
  await inspect(page, 'till-payee');
  await press(page, 'Confirm the new payee');
  await expect(line(page, 'Your takings go to')).toContainText('Anna, DE02');

  await enterPayee('Ben');
  await switchTo('auditor');
  await expect(button(page, 'Add a stall')).toHaveCount(0);
  await button(page, 'Check').click();
  await expect(
    page.getByRole('main').getByRole('button', { name: /Edit|Confirm|Cancel|Revoke|Add/ }),
  ).toHaveCount(0);
  await inspect(page, 'read-only');
  expect(await callAs(page, link('auditor'), '/api/console/end-sales')).toBe(409);

  await switchTo('organiser');
  await button(page, 'Check').click();
  await inspect(page, 'pending-payee');
  await press(page, 'Confirm the payee', 'Confirm', 'Done');
  await expect(line(page, 'Payout')).toContainText('Ben, DE02');
  await openTab(page, 'Log');
  await expect(line(page, 'Confirm a payee').first()).toContainText(/Anna, .* → Ben, /);
  await inspect(page, 'payee-log');
  await press(page, 'Logins', 'Revoke: treasurer', 'Revoke', 'Done');
  await expect(line(page, 'treasurer')).toContainText('Revoked');
  await inspect(page, 'logins');
  expect(await callAs(page, link('treasurer'), '/api/console/stalls')).toBe(401);
  await press(page, 'Revoke: organiser', 'Revoke');
  await expect(page.getByRole('alert')).toContainText('last login');
  await site.restartWeb({}, '/health');
  expect(await callAs(page, link('treasurer'), '/api/console/login')).toBe(401);
  expect(await callAs(page, link('organiser'), '/api/console/stalls')).toBe(200);
});
