import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, type Page } from '@playwright/test';
import { figure, salesTile } from './console-page.js';
import { DemoPage } from './demo-page.js';
import { demoTest as test } from './site.js';
import { charge, heading } from './till-page.js';
import {
  button,
  expectBalance,
  expectScreen,
  openWallet,
  payButton,
  goHome,
} from './wallet-page.js';

const EXAMPLES_WITHOUT_BASKET = 5;

test('the page and the links of "demo --web" lead to paid tills and the console @demo', async ({
  browser,
  context,
  demo,
}) => {
  test.slow();
  await expectProtections(demo.page, demo.directory);
  const site = await fetch(new URL('/site.json', demo.till));
  expect(await site.json()).toMatchObject({ reads: 'owner' });

  // One browser with three tabs, as on a reader's computer.
  const till = await context.newPage();
  await till.goto(demo.till);
  await button(till, 'Restore wallet').click();
  const code = await charge(till, '3.50');

  const wallet = await context.newPage();
  await openWallet(wallet, demo.wallet);
  await expectBalance(wallet, '100.00');
  await wallet.goto(code);
  await expectScreen(wallet, 'Confirm payment');
  await expect(wallet.getByText('Coffee Stall')).toBeVisible();
  await payButton(wallet).click();
  await expect(heading(till, 'Paid')).toBeVisible();
  await expectScreen(wallet, 'Paid');
  await goHome(wallet);
  await expectBalance(wallet, '96.50');

  const desk = await context.newPage();
  await desk.goto(demo.desk);
  await expect(button(desk, /^Scan/)).toBeVisible();

  const organiser = await context.newPage();
  await organiser.goto(demo.console);
  await expect(salesTile(organiser)).toHaveText('100');
  await expect(organiser.getByText('All is well')).toBeVisible();
  const bar = await (await browser.newContext()).newPage();
  await bar.goto(demo.custodialTill);
  await button(bar, /^Beer/).click();
  await wallet.goto(await charge(bar, ''));
  await payButton(wallet).click();
  await expect(heading(bar, 'Paid')).toBeVisible();
  await expect(salesTile(organiser)).toHaveText('101');

  // The same computer shows the card to the till by pasting its link.
  const pasteCard = (): Promise<boolean> =>
    bar.evaluate((link) => {
      const clipboardData = new DataTransfer();
      clipboardData.setData('text/plain', link);
      return document.body.dispatchEvent(
        new ClipboardEvent('paste', { clipboardData, bubbles: true }),
      );
    }, demo.card);
  await button(bar, 'Next sale').click();
  await button(bar, /^Deposit back/).click();
  await button(bar, /^Pay out /).click();
  await expect(heading(bar, 'Deposit back')).toBeVisible();
  await pasteCard();
  await button(bar, 'Pay out').click();
  await expect(heading(bar, 'Deposit paid out')).toBeVisible();
  await expect(figure(organiser, 'Refunds')).toHaveText(/^2\.00/);

  await button(bar, 'Done').click();
  await button(bar, /^Pretzel/).click();
  await charge(bar, '');
  await pasteCard();
  // The till has just read this card, so it asks whether the card was only left lying there.
  await button(bar, 'Charge this card').click();
  await expect(bar.getByText(/^Left on the card: 99\.50/)).toBeVisible();
  await expect(salesTile(organiser)).toHaveText('102');

  // The till's baskets and the payout are itemised, and the items add up to the takings.
  const takings = (await figure(organiser, 'Takings').textContent()) ?? '';
  await button(organiser, 'By product').click();
  await expect(figure(organiser, 'Other refunds')).toHaveText(/^0\.00/);
  await expect(figure(organiser, 'Takings')).toHaveText(takings);
  await button(organiser, 'Back').click();
  await button(organiser, 'Export').click();
  await organiser.getByRole('radio', { name: 'CSV' }).check();
  const download = organiser.waitForEvent('download');
  await button(organiser, 'Sales by product').click();
  const csv = readFileSync(await (await download).path(), 'utf8');
  const unitemised = [...csv.matchAll(/"unitemised","","",(\d+)/g)].map(([, count]) =>
    Number(count),
  );
  expect(unitemised.reduce((a, b) => a + b)).toBe(EXAMPLES_WITHOUT_BASKET);
  expect(csv).not.toContain('"returned deposit","","",');
  await bar.context().close();
  for (const tab of context.pages()) await tab.close();

  const newcomer = await browser.newContext({ viewport: { width: 1366, height: 700 } });
  await tourOfThePage(await newcomer.newPage(), demo.page);
  await newcomer.close();
});

async function tourOfThePage(page: Page, link: string): Promise<void> {
  const demo = new DemoPage(page);
  await page.goto(link);
  await expect(demo.wallet.locator('.money-large')).toHaveText(/^100\.00/);
  await demo.buy('Beer');
  await demo.expectPaid('4 of 4');

  const [desk, organiser] = [await demo.follow('Cash desk'), await demo.follow('Console')];
  await expect(desk.getByText(/100\.00/).first()).toBeVisible();
  await expect(salesTile(organiser)).toHaveText('103');
  await Promise.all([desk.close(), organiser.close()]);

  await demo.press(4, 'Stop');
  await demo.till.getByRole('button', { name: 'Next sale' }).click();
  await demo.buy('Cola');
  await demo.expectPaid('3 of 4');

  await demo.press(3, 'Stop');
  await demo.till.getByRole('button', { name: 'Next sale' }).click();
  await demo.buy('Wine');
  await expect(demo.verdict).toContainText('needs 3 votes, but can get only 2');
  await expect(demo.till.getByText('Status unknown')).toBeVisible();
  await demo.press(3, 'Start');
  await demo.press(4, 'Start');
  await demo.expectPaid('[34] of 4', 120_000);

  // A reload keeps the wallet, and does not top it up again.
  await page.reload();
  await expect(demo.wallet.locator('.money-large')).toHaveText(/^81\.50/);
  await expect(page.getByText('Running')).toHaveCount(4);
}

async function expectProtections(link: string, directory: string): Promise<void> {
  const settings = readFileSync(join(directory, 'web-1/web.toml'), 'utf8');
  const node = `http://127.0.0.1:${/\[http][^]*?^port = (\d+)/m.exec(settings)?.[1]}`;
  const policy = ({ headers }: Response): string =>
    `${headers.get('X-Frame-Options')}; ${headers.get('Content-Security-Policy')}`.replace(
      / ws:\S+/g,
      '',
    );

  // The web node is an ordinary one. The demo only lets its own origin frame two of its pages.
  expect((await fetch(`${node}/demo`)).status).toBe(404);
  for (const path of ['/', '/till', '/desk', '/console']) {
    const [real, shown] = [await fetch(node + path), await fetch(new URL(path, link))];
    expect(policy(real)).toMatch(/^DENY; default-src 'self';.* frame-ancestors 'none'/);
    const framed = policy(real)
      .replace('DENY', 'SAMEORIGIN')
      .replace("ancestors 'none'", "ancestors 'self'");
    expect(policy(shown)).toBe(['/', '/till'].includes(path) ? framed : policy(real));
    expect(await shown.text()).toBe(await real.text());
  }
  expect(policy(await fetch(link))).toContain("frame-ancestors 'none'");

  // Another site lacks the link's secret. The tour later finds that all four authorities vote.
  const foreign = {
    method: 'POST',
    headers: { Origin: 'http://other.test', Authorization: 'Bearer 0' },
  };
  for (const path of ['/demo/api/stop/1', '/demo/api/settings']) {
    expect((await fetch(new URL(path, link), foreign)).status).toBe(401);
  }
  expect((await fetch(new URL('/api/desk/login', link), foreign)).status).toBe(403);
}

test.describe(() => {
  const categories = ['Bier vom Fass', 'Wein', 'Longdrinks', 'Alkoholfrei', 'Heißgetränke'];
  const rows = Array.from(
    { length: 40 },
    (_, i) =>
      `${categories[i % 5]};Naturtrübe Hausspezialität Nr. ${i + 1} (0,5 l);4,50 €;${(i % 6) + 1},00`,
  );
  test.use({ menu: ['Kategorie;Artikel;Preis;Pfand', ...rows].join('\r\n') });

  test('"demo --menu" puts a spreadsheet on the till of a phone @demo', async ({ page, demo }) => {
    expect(readFileSync(join(demo.home, 'site.toml'), 'utf8')).toContain('products = "menu.csv"');

    // The port may have served another site before. Only a demo's data is deleted.
    const stored = readFileSync(new URL('released/1.2.0/wallet.json', import.meta.url), 'utf8');
    const realSite = JSON.parse(/"meshpay\.site": (".*")/.exec(stored)?.[1] ?? '') as string;
    const openAfter = async (site: string): Promise<void> => {
      await page.goto(new URL('/site.json', demo.page).href);
      await page.evaluate((text) => localStorage.setItem('meshpay.site', text), site);
      await page.goto(demo.page);
    };
    await openAfter(realSite);
    await expect(page.getByRole('alert')).toContainText('another port');
    expect(await page.evaluate(() => localStorage.getItem('meshpay.site'))).toBe(realSite);
    await openAfter(realSite.replace('"demo":false', '"demo":true'));

    const trial = new DemoPage(page);
    await expect(trial.till.getByText('Heißgetränke')).toBeAttached();
    await trial.buy('Nr. 36 ');
    await trial.expectPaid('4 of 4');
    await expect(trial.wallet.locator('.money-large')).toHaveText(/^10\.50\sEUR/);
  });
});
