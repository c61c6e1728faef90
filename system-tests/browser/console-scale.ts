// Prints how fast the console's pages are with the ledger of large-ledger.ts. See scripts.config.ts
// for the command. The timed sales are real: a wallet page pays a till page.
import { availableParallelism, cpus, loadavg } from 'node:os';
import { expect, type Page } from '@playwright/test';
import { salesTile } from './console-page.js';
import { EXAMPLE_SALES, PAYMENTS, post, seedLedger } from './large-ledger.js';
import { demoTest as test } from './site.js';
import { charge } from './till-page.js';
import { button, goHome, openWallet, payButton } from './wallet-page.js';

const SAMPLES = 5;

async function timed(what: string, sample: () => Promise<number>): Promise<void> {
  const millis: number[] = [];
  while (millis.length < SAMPLES) millis.push(Math.round(await sample()));
  console.log(`${what}: ${millis.join(', ')} ms`);
}

async function sales(page: Page): Promise<number> {
  return Number((await salesTile(page).textContent())?.replace(/\D/g, ''));
}

test('a large event', async ({ browser, demo }) => {
  const newPage = async (): Promise<Page> => (await browser.newContext()).newPage();
  const [organiser, till, wallet] = await Promise.all([newPage(), newPage(), newPage()]);
  await organiser.goto(demo.console);
  await expect(salesTile(organiser)).toHaveText(`${EXAMPLE_SALES}`);
  await seedLedger(demo);
  await organiser.getByLabel('Business day').selectOption('all');
  await expect.poll(() => sales(organiser)).toBe(PAYMENTS + EXAMPLE_SALES);
  const machine = `${availableParallelism()} cores of ${cpus()[0]?.model}`;
  console.log(`${machine}, load ${loadavg()[0]?.toFixed(1)}`);

  await timed('login link to sales and money, with an empty cache', async () => {
    const page = await newPage();
    const start = performance.now();
    await page.goto(demo.console);
    await page.waitForFunction(
      () => document.querySelector('.tiles') && document.querySelector('.card .notice'),
    );
    const millis = performance.now() - start;
    await page.context().close();
    return millis;
  });

  await timed('sales by product, for the whole event', async () => {
    const start = performance.now();
    await button(organiser, 'By product').click();
    await organiser.waitForFunction(() => document.querySelector('.facts'));
    const millis = performance.now() - start;
    await button(organiser, 'Back').click();
    return millis;
  });

  await Promise.all([till.goto(demo.custodialTill), openWallet(wallet, demo.wallet)]);
  await timed('"Pay" in the wallet to the sale in the console', async () => {
    await button(till, /^Pretzel/).click();
    await wallet.goto(await charge(till, ''));
    await expect(payButton(wallet)).toBeEnabled();
    const before = await sales(organiser);
    const start = performance.now();
    await payButton(wallet).click();
    await expect.poll(() => sales(organiser), { intervals: [50] }).toBe(before + 1);
    const millis = performance.now() - start;
    await Promise.all([button(till, 'Next sale').click(), goHome(wallet)]);
    return millis;
  });

  const start = performance.now();
  let rows = -1;
  for (let after: string | null | undefined; after !== null;) {
    const response = await post(demo.console, '/api/console/export', { kind: 'sales', after });
    expect(response.status).toBe(200);
    const part = (await response.json()) as { text: string; next: string | null };
    rows += part.text.split('\r\n').length - 1;
    after = part.next;
  }
  expect(rows).toBe(PAYMENTS + EXAMPLE_SALES + SAMPLES);
  console.log(`export of ${rows} sales: ${Math.round(performance.now() - start)} ms`);
});
