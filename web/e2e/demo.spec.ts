import { expect } from '@playwright/test';
import { salesTile, test } from './demo-site.js';
import { charge, heading } from './till-page.js';
import {
  button,
  expectBalance,
  expectScreen,
  openWallet,
  payButton,
  goHome,
} from './wallet-page.js';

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
  const bar = await (await browser.newContext()).newPage();
  await bar.goto(demo.heldTill);
  await wallet.goto(await charge(bar, '4.50'));
  await payButton(wallet).click();
  await expect(heading(bar, 'Paid')).toBeVisible();
  await expect(salesTile(organiser)).toHaveText('101');
  await bar.context().close();
});
