import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, meshpay, test } from './site.js';
import { expectBalance, openWallet } from './wallet-page.js';

test('a phone opens the recovery card of a wallet from a list @https', async ({ page, site }) => {
  const list = join(site.directory, 'recipients.csv');
  const wallets = join(site.directory, 'recipients');
  const sheet = join(site.directory, 'recovery-cards.html');
  writeFileSync(list, 'name,amount\nHousehold A,12.50\n');
  const credit = ['--config', site.gatewayConfig, '--file', list, '--new-wallets', wallets];
  await meshpay('gateway', 'credit', ...credit);
  const options = ['--config', site.webConfig, '--out', sheet, wallets];
  const { cards } = await meshpay<{ cards: { link: string }[] }>(
    'web',
    'recovery-cards',
    ...options,
  );

  await page.goto(pathToFileURL(sheet).href);
  await expect(page.getByText('household-a')).toBeVisible();
  await openWallet(page, cards[0]?.link ?? '');
  await expectBalance(page, '12.50');
});
