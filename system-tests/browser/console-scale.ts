// Prints how fast the console is with 50,000 visitors and 1,000,000 payments. See scripts.config.ts
// for the command; it needs the sqlite3 program. Those top-ups and payments are written directly
// into the ledger of "demo --web", so the authorities lack them and the console says that the money
// does not add up. The timed sales are real: a wallet page pays a till page.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { availableParallelism, cpus, loadavg } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, type Page } from '@playwright/test';
import { salesTile } from './console-page.js';
import { demoTest as test } from './site.js';
import { charge } from './till-page.js';
import { button, goHome, openWallet, payButton } from './wallet-page.js';

const VISITORS = 50_000;
const PAYMENTS = 1_000_000;
const EXAMPLE_SALES = 100;
const PRODUCTS = 200;
const BATCH = 50_000;
const SAMPLES = 5;

const numbers = (first: number, last: number): string =>
  `WITH RECURSIVE n(i) AS (SELECT ${first} UNION ALL SELECT i + 1 FROM n WHERE i < ${last})`;

/** Copies the example sales into the three days before them, in short transactions. */
function seed(ledger: string): void {
  const batches = Array.from(
    { length: PAYMENTS / BATCH },
    (_, batch) => `${numbers(batch * BATCH, (batch + 1) * BATCH - 1)}
      INSERT INTO stall_payment (stall, payment_id, kind, units, number, transfer, at_millis, business_day, hour_millis, order_id)
      SELECT stall, lower(hex(randomblob(32))), kind, units, i, transfer, at_millis - 86400000 * (i % 3),
        date(business_day, -(i % 3) || ' days'), hour_millis - 86400000 * (i % 3), lower(hex(randomblob(18)))
      FROM n JOIN stall_payment ON id = 1 + i % ${EXAMPLE_SALES};`,
  );
  const input = `
    PRAGMA busy_timeout = 60000; PRAGMA cache_size = -400000;
    ${batches.join('\n')}
    BEGIN IMMEDIATE;
    ${numbers(1, VISITORS)} INSERT INTO credit (request_id, account, token, amount, name, booked_millis)
      SELECT 'bank: seed ' || i, 'mp1' || lower(hex(randomblob(29))), token, amount, '', booked_millis
      FROM n JOIN credit ON id = 1;
    INSERT INTO deposit SELECT id, 'seed', id, (SELECT receipt FROM deposit LIMIT 1), booked_millis
      FROM credit WHERE request_id LIKE 'bank: seed %';
    ${numbers(0, 3 * PRODUCTS - 1)} INSERT INTO stall_item
      SELECT stall, date(business_day, -(i % 3) || ' days'), 'PRODUCT', 'Product ' || (i / 3), 0, 1, 0
      FROM n JOIN (SELECT DISTINCT stall, business_day FROM stall_hour);
    DELETE FROM stall_hour;
    INSERT INTO stall_hour SELECT stall, business_day, hour_millis, kind, COUNT(*), SUM(units)
      FROM stall_payment GROUP BY 1, 2, 3, 4;
    COMMIT;`;
  execFileSync('sqlite3', ['-bail', ledger], { input });
}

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
  const settings = join(demo.directory, 'gateway-1/gateway.toml');
  const ledger = /^place = "(.+)"/m.exec(readFileSync(settings, 'utf8'))?.[1] ?? '';
  seed(join(dirname(settings), ledger));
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
  const headers = { Authorization: `Bearer ${demo.console.split('=')[1]}` };
  let rows = -1;
  for (let after: string | null | undefined; after !== null;) {
    const body = JSON.stringify({ kind: 'sales', after });
    const url = new URL('/api/console/export', demo.console);
    const response = await fetch(url, { method: 'POST', headers, body });
    expect(response.status).toBe(200);
    const part = (await response.json()) as { text: string; next: string | null };
    rows += part.text.split('\r\n').length - 1;
    after = part.next;
  }
  expect(rows).toBe(PAYMENTS + EXAMPLE_SALES + SAMPLES);
  console.log(`export of ${rows} sales: ${Math.round(performance.now() - start)} ms`);
});
