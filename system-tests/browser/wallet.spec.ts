import type { Page } from '@playwright/test';
import { formatLink } from '../../browser/client/src/index.js';
import { writeCameraFile } from './fake-camera.js';
import { type Site, expect, expectAccessible, meshpay, test } from './site.js';
import {
  type TestWallet,
  button,
  expectBalance,
  expectScreen,
  goHome,
  newAccount,
  openFundedWallet,
  openLink,
  openWallet,
  payButton,
  payLink,
  prepareCashWithdrawal,
  preparePayment,
  showOrderCode,
  shownCode,
  walletCode,
  withdrawCash,
} from './wallet-page.js';
import { FrameLog, expectAccount, requestFor } from './wallet-probes.js';

const IBAN = 'DE02 1203 0000 0000 2020 51';

test.use({ viewport: { width: 320, height: 640 } });

/** Asserts that a screen is showing, that it is accessible, and that it fits the narrowest phone. */
async function expectUsableScreen(page: Page, title: string): Promise<void> {
  await expectScreen(page, title);
  await expectAccessible(page);
  expect(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth)).toBe(0);
}

/** Collects every balance that the home screen shows from the next load on, however briefly. */
async function recordBalances(page: Page): Promise<Set<string>> {
  const balances = new Set<string>();
  await page.exposeFunction('sawBalance', (text: string) => void balances.add(text));
  await page.addInitScript(`new MutationObserver(() => {
    const amount = document.querySelector('.balance p + p');
    if (amount) sawBalance(amount.textContent);
  }).observe(document, { subtree: true, childList: true, characterData: true })`);
  return balances;
}

async function withdrawalsOf(site: Site, { address }: TestWallet): Promise<object[]> {
  const list = await site.gatewayApi<{ withdrawals: { address: string }[] }>('/withdrawals');
  return list.withdrawals.filter((each) => each.address === address);
}

test('a visitor scans a verified stall with the camera and pays @https', async ({ page, site }) => {
  const stall = newAccount();
  const options = ['--config', site.web.config, '--wallet', site.gatewayWallet];
  await meshpay(
    'web',
    'stall',
    ...options,
    '--address',
    stall.address,
    '--name',
    'Café <b>Nord</b>',
  );
  const payer = await openFundedWallet(page, site, '20.00');
  const reference = '<img src=x> 2 × espresso';
  writeCameraFile(
    site.browserFiles.camera,
    `${site.url}/#${requestFor(site, stall, '4.50', reference)}`,
  );

  await button(page, 'Scan to pay').click();

  await expectUsableScreen(page, 'Confirm payment');
  const screen = page.getByRole('main');
  await expect(screen).toContainText(/4\.50 USD.*Café <b>Nord<\/b>\s*Verified stall/);
  await expect(screen).toContainText(reference);
  await expect(screen).not.toContainText(/not verified|is final/);
  await expectAccount(site, payer, { balance: '20.00', orders: 0 });
  await payButton(page).click();
  await expectUsableScreen(page, 'Paid');
  await expectAccount(site, stall, { balance: '4.50', orders: 0 });
  await goHome(page);
  await expectBalance(page, '15.50');
  await expectUsableScreen(page, 'Wallet');

  await page.reload();
  await button(page, 'History').click();
  await expectUsableScreen(page, 'History');
  await expect(page.getByRole('listitem')).toHaveText([
    /To Café <b>Nord<\/b>.*<img src=x> 2 × espresso.*4\.50 USD/,
    /Top-up.*\+20\.00 USD/,
  ]);
  await button(page, /^To Café/).click();
  await expectUsableScreen(page, 'Earlier payment');
});

test('a pasted address gets a warning, and double taps pay once', async ({ page, site }) => {
  const frames = new FrameLog();
  frames.observe(page);
  const payer = await openFundedWallet(page, site, '20.00');
  const friend = newAccount();
  writeCameraFile(site.browserFiles.camera, undefined);
  await button(page, 'Scan to pay').click();
  await expectUsableScreen(page, 'Scan a code');
  await page.getByLabel('Paste a code or link').fill(` ${friend.address} `);
  await button(page, 'Continue').click();
  await page.getByLabel('Amount').fill('3');
  await page.getByLabel('Note').fill('Ticket');
  await expectUsableScreen(page, 'Enter the amount');

  // The second tap lands where the next screen has its "Pay" button.
  await button(page, 'Continue').dblclick();
  await expectUsableScreen(page, 'Confirm payment');
  await expect(page.getByRole('main')).toContainText(friend.address);
  await expect(page.getByText('has not verified this payee')).toBeVisible();
  frames.expectOrders(0);
  await payButton(page).evaluate((pay: HTMLElement) => [pay.click(), pay.click()]);

  await expectScreen(page, 'Paid');
  await expect(page.getByRole('main')).toContainText('Ticket');
  frames.expectOrders(1);
  await expectAccount(site, payer, { balance: '17.00', orders: 1 });
  await preparePayment(page, `meshpay:${friend.address}`, { amount: '3' });
  await expect(page.getByText('You paid this payee the same amount')).toBeVisible();
  await page.goBack();
  await expectScreen(page, 'Wallet');
});

test('a link survives onboarding, and the wallet asks for a backup once it has money', async ({
  page,
  site,
}) => {
  const stall = newAccount();
  const request = requestFor(site, stall, '2.00');
  await openLink(page, request);
  await expect(page.getByText('The code you scanned opens afterwards')).toBeVisible();
  expect(page.url()).toBe(`${site.url}/`);
  await page.reload();
  await button(page, 'Create wallet').click();

  await expect(page.getByText('Your balance is only 0.00')).toBeVisible();
  await expectUsableScreen(page, 'Confirm payment');
  await expect(page.getByRole('main')).toContainText(stall.address);
  await expect(payButton(page)).toHaveCount(0);
  await goHome(page);
  await expectUsableScreen(page, 'Wallet');
  const reminder = button(page, 'Save recovery card');
  await expect(reminder).toBeHidden();
  const [, address = ''] = (await walletCode(page)).split(`${site.url}/#meshpay:`);
  await button(page, 'Top up or receive').click();
  await expectUsableScreen(page, 'Top up or receive');
  await site.fund(address, '5.00');
  await expect(page.getByText('Received 5.00')).toBeVisible();
  await expect(reminder).toBeVisible();
  await payLink(page, request);
  await expectAccount(site, stall, { balance: '2.00', orders: 0 });

  await openLink(page, request);
  await expectUsableScreen(page, 'Already paid');
  await page.reload();
  await expect(reminder).toBeVisible();
  await expectUsableScreen(page, 'Wallet');
  await Promise.all([page.waitForEvent('download'), reminder.click()]);
  await button(page, 'I have saved it').click();
  await expectScreen(page, 'Wallet');
  await page.reload();
  await expectBalance(page, '3.00');
  await expect(reminder).toBeHidden();
});

test('a new visitor pays after three taps, or four with a voucher @https', async ({
  newPhone,
  site,
}) => {
  const voucher = newAccount();
  await site.fund(voucher.address, '5.00');
  for (const hasVoucher of [false, true]) {
    const page = await newPhone();
    await page.goto('/');
    await button(page, 'Create wallet').click();
    const [, address = ''] = (await shownCode(page, 'Your wallet’s code')).split('#meshpay:');
    if (hasVoucher) {
      await button(page, 'Redeem a voucher').click();
      await openLink(page, formatLink(site.url, { kind: 'voucher', seed: voucher.key.seed }));
      await expectScreen(page, 'Voucher redeemed');
    } else {
      await site.fund(address, '5.00');
    }
    await expect(button(page, 'Save recovery card')).toBeVisible();
    await button(page, 'Scan to pay').click();
    await preparePayment(page, requestFor(site, newAccount(), '2.00'));
    await payButton(page).click();
    await expectScreen(page, 'Paid');
  }
});

test('the wallet shows codes while the node is silent or away, and catches up @https', async ({
  page,
  site,
}) => {
  const frames = new FrameLog();
  await frames.intercept(page.context());
  const payer = await openFundedWallet(page, site, '20.00');
  const stall = newAccount();
  await page.waitForFunction(() => navigator.serviceWorker.controller);
  frames.loses = () => true;
  const request = requestFor(site, stall, '4.50', '2× Beer · Cola');
  const first = await showOrderCode(page, request);
  await expect(page.getByText('You pay even if no till scans')).toBeVisible();

  let isAway = true;
  await page.context().setOffline(true);
  await page.context().routeWebSocket(/\/relay$/, (socket) => {
    if (isAway) void socket.close();
    else socket.connectToServer();
  });
  const balances = await recordBalances(page);
  await page.reload();
  await expect(page.getByText('Offline', { exact: true })).toBeVisible();
  await expect.poll(() => [...balances]).toEqual(['15.50 USD']);
  await preparePayment(page, requestFor(site, stall, '3.00', '1× Tea · 1× Cake'));
  await expect(page.getByRole('list', { name: 'Items' }).getByRole('listitem')).toHaveCount(2);
  await expect(page.getByText('Confirming is final')).toBeVisible();
  await payButton(page).click();
  await expectUsableScreen(page, 'Show this code at the till');
  await button(page, 'Show earlier codes').click();
  await expectScreen(page, 'Earlier code 1 of 1');
  expect(await shownCode(page, 'Payment code')).toBe(first);
  await openLink(page, request);
  await expectScreen(page, 'Show this code at the till');
  expect(await shownCode(page, 'Payment code')).toBe(first);
  await openLink(page, `meshpay:${stall.address}`);
  await expect(page.getByText('you cannot pay this code')).toBeVisible();
  await goHome(page);
  const shown = page.getByRole('region', { name: 'Shown at a till' });
  await expect(shown.getByRole('listitem')).toHaveCount(2);
  await expect(page.getByRole('region', { name: /^Last known balance/ })).toContainText('12.50');
  await expectAccount(site, payer, { balance: '20.00', orders: 0 });

  isAway = false;
  await page.context().setOffline(false);
  await expectAccount(site, payer, { balance: '12.50', orders: 2 });
  await expect(shown).toBeHidden();
  await expectBalance(page, '12.50');
});

test('codes that cannot be paid are explained and move no money', async ({ page, site }) => {
  const payer = await openFundedWallet(page, site, '1.00');
  const request = requestFor(site, newAccount(), '1.00');
  const explanations: [link: string, text: string][] = [
    ['menu', 'not a MeshPay code'],
    [request.replace('USD', 'XYZ'), 'currency that is not used here'],
    [request.replace('amount=', 'amount=-'), 'not a MeshPay code'],
    [`meshpay:${payer.address}`, 'your own code'],
    ['login=abc', 'sets up a till or a desk'],
  ];
  for (const [link, text] of explanations) {
    await openLink(page, link);
    await expect(page.getByRole('alert')).toContainText(text);
  }
  await expectUsableScreen(page, 'Cannot use this code');
  await expectAccount(site, payer, { balance: '1.00', orders: 0 });
});

test('a visitor withdraws cash, and the rest to an IBAN', async ({ page, newPhone, site }) => {
  const payer = await openFundedWallet(page, site, '20.00');
  const pickupCode = await withdrawCash(page, '5.00');
  await expectUsableScreen(page, 'Collect your cash');
  await goHome(page);
  await expectBalance(page, '15.00');

  await button(page, 'Withdraw').click();
  await expectUsableScreen(page, 'Withdraw');
  await button(page, /^Bank transfer/).click();
  await page.getByLabel('Amount').fill('15.01');
  await expect(button(page, 'Continue')).toBeDisabled();
  await page.getByLabel('Everything').check();
  await page.getByLabel('IBAN').fill(IBAN.replace('51', '52'));
  await page.getByLabel('Account holder').fill('Café Nord');
  await page.getByLabel('Town where you live').fill('Kiel');
  await button(page, 'Continue').click();
  await expect(page.getByText('This IBAN has a wrong')).toBeVisible();
  await expectUsableScreen(page, 'Bank transfer');
  await page.getByLabel('IBAN').fill(IBAN.toLowerCase());
  await button(page, 'Continue').click();
  await expectUsableScreen(page, 'Confirm withdrawal');
  await button(page, /^Withdraw \S/).dblclick();

  await expectUsableScreen(page, 'Withdrawal accepted');
  await expectAccount(site, payer, { balance: '0.00', orders: 2 });
  await expect
    .poll(() => withdrawalsOf(site, payer))
    .toMatchObject([
      { to: expect.stringMatching(/^cash:[0-9a-f]{32}$/), amount: '5.00', status: 'payable' },
      { to: `${IBAN}, Café Nord @ Kiel, DE`, amount: '15.00', status: 'payable' },
    ]);

  await test.step('a restored wallet can still collect the cash', async () => {
    const restored = await newPhone();
    await openWallet(restored, formatLink(site.url, { kind: 'restore', seed: payer.key.seed }));
    await button(restored, /^Cash withdrawal/).click();
    const code = restored.getByRole('img', { name: 'Pickup code' });
    await expect(code).toHaveAttribute('data-text', pickupCode);
  });
});

test('a withdrawal that no gateway has accepted can be cancelled', async ({ page, site }) => {
  const frames = new FrameLog();
  await frames.intercept(page.context());
  const payer = await openFundedWallet(page, site, '20.00');
  const gateway = site.authorities.length;
  frames.loses = ({ node, message }) =>
    node === gateway && ['confirmationRequest', 'payoutRequest'].includes(message.type);
  await prepareCashWithdrawal(page, '5.00');
  await button(page, /^Withdraw \S/).click();
  await expect.poll(() => frames.lost.length).toBeGreaterThan(0);

  await page.reload();
  await expectBalance(page, '15.00');
  await page.getByRole('region', { name: 'Pending' }).getByRole('button').click();
  await expectUsableScreen(page, 'Withdrawal pending');
  await button(page, 'Cancel withdrawal').click();

  await expectUsableScreen(page, 'Withdrawal cancelled');
  await goHome(page);
  await expectBalance(page, '20.00');
  await expectAccount(site, payer, { balance: '20.00', orders: 1 });
  expect(await withdrawalsOf(site, payer)).toMatchObject([{ status: 'voided' }]);
});

test('a voucher is redeemed once', async ({ page, newPhone, site }) => {
  const voucher = newAccount();
  await site.fund(voucher.address, '10.00');
  const link = formatLink(site.url, { kind: 'voucher', seed: voucher.key.seed });
  const first = await openFundedWallet(page, site, '1.00');
  const otherPage = await newPhone();
  const second = await openFundedWallet(otherPage, site, '1.00');
  await openLink(otherPage, link);
  await expect(otherPage.getByText('10.00 USD')).toBeVisible();

  await openLink(page, link);
  await expect(page.getByText('10.00 USD')).toBeVisible();
  await expectUsableScreen(page, 'Redeem voucher');
  await button(page, 'Add to my wallet').click();
  await expectUsableScreen(page, 'Voucher redeemed');
  await goHome(page);
  await expectBalance(page, '11.00');
  await expect(page.getByRole('listitem').first()).toContainText(/Voucher.*\+10\.00 USD/);

  await openLink(page, link);
  await expectScreen(page, 'Already redeemed');
  await button(otherPage, 'Add to my wallet').click();
  await expect(otherPage.getByRole('alert')).toContainText('This voucher is empty');
  await expectAccount(site, voucher, { balance: '0.00', orders: 2 });
  await expectAccount(site, first, { balance: '11.00', orders: 0 });
  await expectAccount(site, second, { balance: '1.00', orders: 0 });
});

test('a payment in German uses German amounts', async ({ newPhone, site }) => {
  const page = await newPhone({ locale: 'de-DE', colorScheme: 'dark' });
  const [payer, stall] = [newAccount(), newAccount()];
  await site.fund(payer.address, '2000.00');
  await page.goto(formatLink(site.url, { kind: 'restore', seed: payer.key.seed }));
  await button(page, 'Wallet wiederherstellen').click();
  await expect(page.getByRole('region', { name: 'Guthaben' })).toContainText('2.000,00 USD');
  await expectUsableScreen(page, 'Wallet');

  await openLink(page, `meshpay:${stall.address}`);
  await page.getByLabel('Betrag').fill('1234,5');
  await button(page, 'Weiter').click();
  await expectUsableScreen(page, 'Zahlung bestätigen');
  await button(page, /^1\.234,50\sUSD zahlen$/).click();

  await expectUsableScreen(page, 'Bezahlt');
  await expectAccount(site, stall, { balance: '1234.50', orders: 0 });
});
