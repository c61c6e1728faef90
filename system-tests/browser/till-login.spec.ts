import type { Page } from '@playwright/test';
import { SigningKey, formatAddress } from '../../browser/client/src/index.js';
import { expect, expectAccessible, meshpay } from './site.js';
import { charge, expectCents, heading, logIn, openTill, row, test } from './till-page.js';
import { button, expectScreen, openFundedWallet, openLink, payLink } from './wallet-page.js';

// Logins work alike on an insecure origin, so one mode is enough.
const ONCE = { tag: '@https' };

async function finishSale(page: Page): Promise<void> {
  await expect(heading(page, 'Paid')).toBeVisible();
  await button(page, 'Next sale').click();
}

async function openRefund(page: Page, payment: string): Promise<void> {
  await button(page, 'Takings').click();
  await row(page, payment).first().click();
  await button(page, 'Refund').click();
}

async function refund(page: Page, pin: string): Promise<void> {
  await page.getByLabel('PIN').fill(pin);
  await button(page, /^(Refund \S.*|Try again)$/).click();
}

test(
  'a till logs in, sells, refunds behind its PIN and limit, and is revoked',
  ONCE,
  async ({ page, site, customers }) => {
    const [terminal, customer] = await Promise.all([
      site.addStall('Tea <b>House</b>', { refundLimitUnits: '300' }),
      customers.funded('20'),
    ]);
    await page.goto(`/till#login=${'0'.repeat(32)}`);
    await expectScreen(page, 'Login not valid');
    await logIn(page, terminal, 'Tea <b>House</b>');
    await customers.pay(customer, await charge(page, '5', 'Pot'));
    await finishSale(page);

    await openRefund(page, 'Pot');
    await expect(page.getByText('can refund only another 3.00 USD today')).toBeVisible();
    await page.getByLabel('Amount to refund').fill('2');
    await refund(page, `${terminal.pin}0`);
    await expect(page.getByRole('alert')).toHaveText('The PIN is wrong. Nothing was sent.');
    await expectAccessible(page);
    await expectCents(customer, 1500n);
    await refund(page, terminal.pin);
    await expect(page.getByText('returned to the wallet or card that paid')).toBeVisible();
    await expectCents(customer, 1700n);
    await button(page, 'Done').click();
    await expect(page.getByText(/^Refund 1 /)).toBeVisible();

    // The gateway pays the second refund, but the till hears nothing of it.
    await page.routeWebSocket('**/relay', (socket) => void socket.close());
    await page.reload();
    await openRefund(page, 'Pot');
    await page.getByLabel('Amount to refund').fill('1');
    await page.route('**/api/till/refund', (route) => route.abort(), { times: 1 });
    const lost = page.waitForRequest('**/api/till/refund');
    await refund(page, terminal.pin);
    const request = await lost;
    await expectScreen(page, 'Refund not confirmed');
    await page.evaluate(
      async ([body, login]) => {
        const headers = { Authorization: `Bearer ${login}` };
        await fetch('/api/till/refund', { method: 'POST', headers, body });
      },
      [request.postData(), terminal.login],
    );
    await expectCents(customer, 1800n);
    await page.reload();
    await button(page, 'Check').click();
    await expectAccessible(page);
    await refund(page, terminal.pin);
    await expect(page.getByText('returned to the wallet or card that paid')).toBeVisible();
    await expectCents(customer, 1800n);
    await button(page, 'Done').click();
    await button(page, 'Refund').click();
    await expect(page.getByText('has reached its refund limit')).toBeVisible();

    await site.gatewayApi('/console/revoke-terminal', { terminalId: terminal.terminalId });
    await page.reload();
    await expectScreen(page, 'This till is switched off');
    await button(page, 'Deutsch').click();
    await expectAccessible(page);
  },
);

test(
  'without the gateway, a reloaded till still sells under its verified name',
  ONCE,
  async ({ page, site, newPhone }) => {
    await site.runAsProcesses(site.gateway);
    const phone = await newPhone();
    const [terminal] = await Promise.all([
      site.addStall('Crêpes'),
      openFundedWallet(phone, site, '9.00'),
    ]);
    await logIn(page, terminal, 'Crêpes');
    await site.gateway.kill();
    await page.reload();
    await expect(page.getByText('cards and refunds are paused.')).toBeVisible();
    await expectAccessible(page);
    await payLink(phone, await charge(page, '4', 'Sugar'));
    await expect(phone.getByRole('main')).toContainText('Crêpes');
    await finishSale(page);
    await openRefund(page, 'Sugar');
    await refund(page, terminal.pin);
    await expect(page.getByRole('alert')).toContainText('Nothing was sent, because the organiser');
    await expectScreen(page, 'Refund');
  },
);

test(
  'after the end of sales, the till starts none and the wallet offers to withdraw',
  ONCE,
  async ({ page, site, newPhone }) => {
    const phone = await newPhone();
    const [terminal] = await Promise.all([
      site.addStall('Juice'),
      openFundedWallet(phone, site, '9.00'),
    ]);
    await logIn(page, terminal, 'Juice');
    const code = await charge(page, '3');
    await button(page, 'Keep open').click();
    try {
      await site.gatewayApi('/console/end-sales', {});
      await site.untilStallListHas('"salesEnded":true');
      await openLink(phone, code);
      await expectScreen(phone, 'Sales have ended');
      await expectAccessible(phone);
      await button(phone, 'Withdraw').click();
      await expect(button(phone, /^Cash at the desk/)).toBeVisible();
      await button(phone, 'Back').click();
      await expect(phone.getByText('Sales have ended.')).toBeVisible();
      await expectAccessible(phone);
      await expect(page.getByText('Sales have ended.')).toBeVisible();
      await expect(button(page, 'Enter an amount')).toBeHidden();
      await expectAccessible(page);
    } finally {
      await site.gatewayApi('/console/end-sales', { ended: false });
      await site.untilStallListHas('"salesEnded":false');
    }
  },
);

test(
  'a login asks before it hides a stall’s own key, and loses nothing',
  ONCE,
  async ({ page, site }) => {
    const key = SigningKey.generate();
    const [terminal] = await Promise.all([site.addStall('Soup'), openTill(page, key)]);
    await charge(page, '7', 'Own sale');
    await page.goto(`/till#login=${terminal.login}`);
    await expectScreen(page, 'Switch to this stall?');
    await expectAccessible(page);
    await button(page, 'Switch to this stall').click();
    await expectScreen(page, 'Soup');
    await button(page, 'Stall').click();
    await expectAccessible(page);
    await row(page, 'Log out').click();
    await button(page, 'Log out').click();
    await expect(row(page, 'Own sale')).toBeVisible();
    await button(page, 'New sale').click();
    await button(page, 'Stall').click();
    await expect(page.getByText(formatAddress(key.publicKey))).toBeVisible();
    await expect(row(page, 'Back up the key')).toBeVisible();
  },
);

test('web check reaches the gateway over TLS', ONCE, async ({ site }) => {
  const options = [
    '--config',
    site.web.config,
    '--roots',
    site.browserFiles.certificate,
    '--timeout',
    '60',
  ];
  const { checks } = await meshpay<{ checks: object[] }>('web', 'check', ...options);
  expect(checks).toContainEqual(expect.objectContaining({ check: 'tills', result: 'ok' }));
});
