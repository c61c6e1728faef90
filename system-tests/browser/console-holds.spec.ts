import { formatAddress, parseAddress, SigningKey } from '../../browser/client/src/index.js';
import { expect, expectAccessible, meshpay } from './site.js';
import { test } from './till-page.js';
import { button } from './wallet-page.js';

const PHONE = { width: 360, height: 740 };
const IBAN = 'DE02120300000000202051';

// The test reads the site's totals, for which one authority is enough.
test.use({ ownSite: { kind: 'build', authorities: 1 }, viewport: PHONE });

test(
  'an organiser resolves the holds of a restore',
  { tag: '@https' },
  async ({ page, site, customers }) => {
    test.setTimeout(200_000);
    const openTab = (name: string): Promise<void> =>
      page.getByRole('navigation').getByText(name, { exact: true }).click();
    const press = async (...labels: (string | RegExp)[]): Promise<void> => {
      for (const name of labels)
        await page.getByRole('main').getByRole('button', { name, exact: true }).click();
    };
    const inspect = async (): Promise<void> => {
      await expectAccessible(page);
      expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(PHONE.width);
    };

    await site.runAsProcesses(site.gateway);
    await site.addStall('Bakery', { payeeName: 'Bakery', iban: IBAN });
    const { stalls } = await site.gatewayApi<{ stalls: { address: string }[] }>(
      '/console/stalls',
      {},
    );
    const key = SigningKey.generate();
    await site.fund(formatAddress(key.publicKey), '20.00');
    const visitor = customers.wallet(key);
    const [token] = customers.committee.tokens;
    if (!token) throw new Error('the committee has no token');
    await visitor.pay({ to: parseAddress(stalls[0]?.address ?? ''), token, amount: 1000n });
    await visitor.withdraw({ to: `Visitor ${IBAN}`, token, amount: 300n });
    await visitor.withdraw({ to: `cash:${'1f'.repeat(16)}`, token, amount: 200n });

    await page.goto(`/console#login=${site.login()}`);
    await openTab('Payouts');
    await press('Settle all stalls', 'Settle now');
    await expect(button(page, 'Done')).toBeVisible();
    await openTab('Money');
    await expect(page.getByText(/You also owe 15\.00/)).toBeVisible();
    await expect(page.getByText('A request is unfinished')).toHaveCount(0);
    await inspect();

    await site.gateway.kill();
    await meshpay('gateway', 'restore', '--config', site.gateway.config);
    await site.startAll();
    await site.gatewayApi('/console/confirm-restore', {});
    await openTab('Payouts');
    await expect(page.getByText('On hold after a restore')).toBeVisible();
    await inspect();
    const cash = page.getByRole('row', { name: /Visitor.*\s2\.00/ });
    await expect(cash).toContainText('At the desk');
    await expect(cash).toContainText(/\d:\d\d/);
    await expect(cash).toContainText(formatAddress(key.publicKey).slice(-6));
    await press(/^Not paid, release it: #\d+ Visitor$/);
    await expect(page.getByText('At the desk', { exact: true })).toBeVisible();
    await press('Not paid, release it', 'Done', /^Not paid, release it: #\d+ Bakery/);
    await expect(page.getByText('it is paid twice')).toBeVisible();
    await inspect();
    await press('Not paid, release it', 'Done', /^Already paid: #\d+ Visitor/);
    await expect(button(page, 'Already paid')).toBeVisible();
    await expect(page.getByLabel('card terminal')).toHaveCount(0);
    await press('Already paid', 'Done');
    await expect(page.getByText(/wait for a file: 1, for 10\.00/)).toBeVisible();
    await expect(page.getByText('On hold after a restore')).toHaveCount(0);
    await openTab('Log');
    await expect(page.getByRole('row', { name: /held withdrawal/ })).toHaveText([
      /organiser/,
      /organiser/,
      /organiser/,
    ]);
  },
);
