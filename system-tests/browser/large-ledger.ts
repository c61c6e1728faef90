// Fills the ledger of "demo --web" as for 100,000 visitors, ten times a large event. It needs the
// sqlite3 program. The authorities lack these rows, so the console says that the money does not add
// up.
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { expect } from '@playwright/test';
import type { Demo } from './site.js';

export const PAYMENTS = 1_000_000;
export const EXAMPLE_SALES = 100;
const TOP_UPS = 200_000;
const WITHDRAWALS = 30_000;
const PRODUCTS = 200;
const BATCH = 50_000;

/** Sends a request with the login of a link. */
export function post(link: string, path: string, body: object): Promise<Response> {
  const headers = { Authorization: `Bearer ${link.split('=')[1]}` };
  return fetch(new URL(path, link), { method: 'POST', headers, body: JSON.stringify(body) });
}

const numbers = (first: number, last: number): string =>
  `WITH RECURSIVE n(i) AS (SELECT ${first} UNION ALL SELECT i + 1 FROM n WHERE i < ${last})`;

/** Copies the example sales into the three days before them, and adds top-ups and withdrawals. */
export async function seedLedger(demo: Demo): Promise<void> {
  // The withdrawals are copies of this one.
  const settle = { key: '0'.repeat(32), stall: 'ice-cream' };
  await expect
    .poll(async () => (await post(demo.console, '/api/console/settle', settle)).text())
    .toContain('"complete":true');
  const settings = join(demo.directory, 'gateway-1/gateway.toml');
  const place = /^place = "(.+)"/m.exec(readFileSync(settings, 'utf8'))?.[1] ?? '';
  const batches = Array.from(
    { length: PAYMENTS / BATCH },
    (_, batch) => `${numbers(batch * BATCH, (batch + 1) * BATCH - 1)}
      INSERT INTO stall_payment (stall, payment_id, kind, units, number, transfer, at_millis, business_day, hour_millis, order_id)
      SELECT stall, lower(hex(randomblob(32))), kind, units, i, transfer, at_millis - 86400000 * (i % 3),
        date(business_day, -(i % 3) || ' days'), hour_millis - 86400000 * (i % 3), lower(hex(randomblob(18)))
      FROM n JOIN stall_payment ON id = 1 + i % ${EXAMPLE_SALES};`,
  );
  // Without the triggers, the ledger's log does not have to carry these rows first.
  const input = `.dbconfig enable_trigger off
    PRAGMA busy_timeout = 60000; PRAGMA cache_size = -400000;
    ${batches.join('\n')}
    BEGIN IMMEDIATE;
    ${numbers(1, TOP_UPS)} INSERT INTO credit (request_id, account, token, amount, name, booked_millis)
      SELECT 'bank: seed-' || i, 'mp1' || lower(hex(randomblob(29))), token, amount, '', booked_millis
      FROM n JOIN credit ON id = 1;
    INSERT INTO deposit SELECT id, 'seed', id, (SELECT receipt FROM deposit LIMIT 1), booked_millis
      FROM credit WHERE request_id LIKE 'bank: seed-%';
    INSERT INTO journal (kind, channel, debit, credit, token, amount, posted_millis, credit_id)
      SELECT kind, j.channel, debit, j.credit, j.token, j.amount, posted_millis, credit.id
      FROM credit JOIN journal AS j ON credit_id = 1 WHERE request_id LIKE 'bank: seed-%';
    ${numbers(1, TOP_UPS)} INSERT INTO request SELECT 'seed ' || i, hex(randomblob(32)), '', NULL, '{}' FROM n;
    ${numbers(1, WITHDRAWALS)} INSERT INTO withdrawal (account, number, token, amount, recipient, outcome, gateway, certificate, receipt, ended_millis, told_millis)
      SELECT (SELECT account FROM credit WHERE id = 1), 1000 + i, token, 100, 'Visitor DE02120300000000202051',
        outcome, gateway, certificate, receipt, ended_millis, ended_millis FROM n JOIN withdrawal ON id = 1;
    INSERT INTO journal (kind, channel, debit, credit, token, amount, posted_millis, withdrawal_id)
      SELECT 'WITHDRAWAL', '', 'liabilities:circulation', 'liabilities:payouts-due', token, amount, ended_millis, id FROM withdrawal WHERE id > 1;
    ${numbers(0, 3 * PRODUCTS - 1)} INSERT INTO stall_item
      SELECT stall, date(business_day, -(i % 3) || ' days'), 'PRODUCT', 'Product ' || (i / 3), 0, 1, 0
      FROM n JOIN (SELECT DISTINCT stall, business_day FROM stall_hour);
    DELETE FROM stall_hour;
    INSERT INTO stall_hour SELECT stall, business_day, hour_millis, kind, COUNT(*), SUM(units)
      FROM stall_payment GROUP BY 1, 2, 3, 4;
    COMMIT;`;
  const sqlite = promisify(execFile)('sqlite3', ['-bail', join(dirname(settings), place)]);
  sqlite.child.stdin?.end(input);
  await sqlite;
}
