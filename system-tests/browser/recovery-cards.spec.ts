import { writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { expect, meshpay, test } from './site.js';
import { expectBalance, openWallet } from './wallet-page.js';

test('a phone opens the recovery card of a wallet from a list @https', async ({ page, site }) => {
  const list = site.file('recipients.csv');
  const wallets = site.file('recipients');
  const sheet = site.file('recovery-cards.html');
  writeFileSync(list, 'name,amount\nHousehold A,12.50\n');
  const credit = ['--config', site.gateway.config, '--file', list, '--new-wallets', wallets];
  await meshpay('gateway', 'credit', ...credit);
  const options = ['--config', site.web.config, '--out', sheet, wallets];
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
