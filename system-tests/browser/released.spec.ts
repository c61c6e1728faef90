// The pages open whatever released pages stored. record-storage.ts describes the contents.
import { readFileSync, readdirSync } from 'node:fs';
import type { Page } from '@playwright/test';
import client from '../../browser/client/package.json' with { type: 'json' };
import { loadStorage, recordedKeys } from './browser-storage.js';
import { expect } from './site.js';
import { row, test } from './till-page.js';
import { expectBalance, expectScreen } from './wallet-page.js';

const VERSIONS = new URL('released/', import.meta.url);

test.use({ ownSite: { kind: 'released' } });

for (const version of readdirSync(VERSIONS)) {
  test(`the wallet, till and desk of ${version} finish what was pending @https`, async ({
    site,
    newPhone,
    customers,
  }) => {
    const open = async (name: string, path: string): Promise<Page> => {
      const phone = await newPhone();
      await loadStorage(phone, readFileSync(new URL(`${version}/${name}.json`, VERSIONS), 'utf8'));
      await phone.goto(path);
      await expect(phone.getByRole('banner')).toContainText(`MeshPay ${client.version}`);
      return phone;
    };
    const till = await open('till', '/till');
    await expect(row(till, 'Waiting for payment')).toContainText('Lemonade');

    const wallet = await open('wallet', '/');
    await expectBalance(wallet, '8.50', 'EUR');
    await expect(wallet.getByText('Lemonade').first()).toBeVisible();
    await expect(till.getByText('Waiting for payment')).toBeHidden();
    await expect(till.getByText('Lemonade').first()).toBeVisible();

    await expectScreen(await open('desk', '/desk'), 'Topped up');
    await expectBalance(wallet, '12.50', 'EUR');
    const stall = await customers.wallet(recordedKeys(site).stall).state();
    expect(stall).toHaveProperty('balances.0.balance', 1150n);
  });
}
