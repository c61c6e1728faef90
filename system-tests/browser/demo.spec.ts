import { readFileSync } from 'node:fs';
import { expect } from '@playwright/test';
import { figure, salesTile } from './console-page.js';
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

test('the links of "demo --web" lead to paid tills and the console @demo', async ({
  browser,
  context,
  demo,
}) => {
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
});
