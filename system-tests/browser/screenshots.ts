// Writes docs/images/phones.png for the README. See scripts.config.ts for the command.
import { fileURLToPath } from 'node:url';
import type { Page } from '@playwright/test';
import { expect, meshpay } from './site.js';
import { charge, heading, openTill, test } from './till-page.js';
import { button, newAccount, openFundedWallet, payButton, preparePayment } from './wallet-page.js';

const PICTURE = fileURLToPath(new URL('../../docs/images/phones.png', import.meta.url));
const PHONE = { viewport: { width: 340, height: 700 }, reducedMotion: 'reduce' } as const;

const STYLE = `
  body { display: flex; gap: 20px; width: max-content; margin: 0; padding: 12px; }
  figure { margin: 0; color: #6f768c; font: 600 20px system-ui, sans-serif; text-align: center; }
  img { display: block; margin-bottom: 10px; border: 6px solid #30374b; border-radius: 28px; }`;

async function figure(page: Page, caption: string): Promise<string> {
  const png = (await page.screenshot()).toString('base64');
  return `<figure><img src="data:image/png;base64,${png}"><figcaption>${caption}</figcaption></figure>`;
}

test('picture for the README', async ({ newPhone, site }) => {
  const [desk, till, wallet] = await Promise.all([
    newPhone(PHONE),
    newPhone(PHONE),
    newPhone(PHONE),
  ]);
  const stall = newAccount();
  const config = ['--config', site.web.config];
  const naming = ['--address', stall.address, '--name', 'Coffee Corner'];
  await meshpay('web', 'stall', ...config, ...naming, '--wallet', site.gatewayWallet);
  const cashier = ['cashier', 'add', 'desk-1', '--limit', '1000'];
  const login = await meshpay<{ link: string }>('web', ...cashier, ...config);
  const [visitor] = await Promise.all([
    openFundedWallet(wallet, site, '20.00'),
    openTill(till, stall.key),
  ]);

  await desk.goto(login.link);
  await button(desk, 'Scan a visitor’s code').click();
  await desk.getByLabel('Paste a code or link').fill(visitor.address);
  await button(desk, 'Continue').click();
  for (const digit of '20') await button(desk, digit).click();
  const topUp = await figure(desk, 'Cash desk: top up');

  const link = await charge(till, '4.5', 'Cappuccino');
  await expect(till.getByText('Waiting for payment')).toBeVisible();
  const code = await figure(till, 'Till: show the code');
  await preparePayment(wallet, link);
  await expect(wallet.getByText('Coffee Corner')).toBeVisible();
  await expect(payButton(wallet)).toBeEnabled();
  const confirmation = await figure(wallet, 'Wallet: confirm');
  await payButton(wallet).click();
  await expect(heading(till, 'Paid')).toBeVisible();
  const paid = await figure(till, 'Till: verified');

  const sheet = await newPhone({ viewport: { width: 1600, height: 800 } });
  await sheet.setContent(`<style>${STYLE}</style>${confirmation}${code}${paid}${topUp}`);
  await sheet.locator('body').screenshot({ path: PICTURE, omitBackground: true });
});
