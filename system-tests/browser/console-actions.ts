// Prints how long each action of the console takes at ten times a large event, and how long a till
// waits for the ledger meanwhile. See scripts.config.ts for the command.
import { execFileSync } from 'node:child_process';
import { randomBytes, randomUUID } from 'node:crypto';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from '@playwright/test';
import { post, seedLedger } from './large-ledger.js';
import { demoTest as test, type Demo } from './site.js';

const IBAN = 'DE89370400440532013000';
const TICKETS = 100_000;
const REVERSALS = 1_000;
const PROBE_MILLIS = 10;

// The demo's servers otherwise have a small heap, and no optimising compiler. A gateway on a machine
// with 4 GB has this heap.
process.env['_JAVA_OPTIONS'] = '-Xmx1g -XX:TieredStopAtLevel=4';

const key = (): string => randomBytes(16).toString('hex');

async function sendBasket(demo: Demo): Promise<number> {
  const body = { orderId: randomUUID(), lines: [], returns: [], keypadUnits: '1', tipUnits: '0' };
  const response = await post(demo.custodialTill, '/api/till/basket', body);
  await response.text();
  return response.status;
}

/** Returns the longest time that a till's basket has taken, which needs one transaction. */
async function probe(demo: Demo, isDone: () => boolean): Promise<number> {
  let longestMillis = 0;
  do {
    const start = performance.now();
    await expect.poll(() => sendBasket(demo), { intervals: [100], timeout: 60_000 }).toBe(200);
    longestMillis = Math.max(longestMillis, performance.now() - start);
    await sleep(PROBE_MILLIS);
  } while (!isDone());
  return longestMillis;
}

/** Repeats a request until it has an outcome, as the console does. */
async function measure<Reply>(demo: Demo, name: string, body: object): Promise<Reply> {
  let isDone = false;
  const waited = probe(demo, () => isDone);
  const start = performance.now();
  let response: Response;
  do response = await post(demo.console, `/api/console/${name}`, body);
  while (response.status >= 500 && (await sleep(1_000, true)));
  const text = await response.text();
  const millis = performance.now() - start;
  isDone = true;
  const figures = [millis, await waited].map((each) => each.toFixed(0).padStart(7));
  console.log(name.padEnd(18), ...figures, response.ok ? '' : text.slice(0, 100));
  return JSON.parse(text) as Reply;
}

function ticketStatement(directory: string): string {
  const entry = (i: number, direction: string): string =>
    `<Ntry><Amt Ccy="USD">30</Amt><CdtDbtInd>${direction}</CdtDbtInd>
    <RvslInd>${direction === 'DBIT'}</RvslInd><Sts>BOOK</Sts><BookgDt><Dt>2026-08-10</Dt></BookgDt>
    <AcctSvcrRef>${direction}${i}</AcctSvcrRef>
    <NtryDtls><TxDtls><Refs><EndToEndId>T${i}</EndToEndId></Refs></TxDtls></NtryDtls></Ntry>`;
  const entries = Array.from({ length: TICKETS }, (_, i) =>
    i < REVERSALS ? entry(i + REVERSALS, 'DBIT') : entry(i, 'CRDT'),
  );
  const [xml, zip] = [join(directory, 'tickets.xml'), join(directory, 'tickets.zip')];
  writeFileSync(
    xml,
    `<Document><BkToCstmrStmt><GrpHdr><MsgId>1</MsgId></GrpHdr><Stmt><Id>1</Id>
    <Acct><Id><IBAN>${IBAN}</IBAN></Id></Acct>${entries.join('')}</Stmt></BkToCstmrStmt></Document>`,
  );
  execFileSync('jar', ['--create', '--no-manifest', '--file', zip, '-C', directory, 'tickets.xml']);
  rmSync(xml);
  return readFileSync(zip).toString('base64');
}

test('every action of the console', async ({ demo }) => {
  const query = <Reply>(name: string, body = {}): Promise<Reply> => measure(demo, name, body);
  const change = <Reply>(name: string, body = {}): Promise<Reply> =>
    measure(demo, name, { key: key(), ...body });

  await seedLedger(demo);
  await probe(demo, () => true);
  console.log('action               ms  a till waits');
  const account = { name: 'Demo', iban: IBAN, bic: '', street: '', postcode: '', town: 'Berlin' };
  await change('set-bank-account', { account });
  for (const name of [
    ...['login', 'logins', 'stalls', 'sales', 'products', 'money', 'actions', 'payouts'],
    ...['cashiers', 'drawers', 'crew', 'unclaimed', 'write-offs', 'final-report', 'replay-desk'],
  ]) {
    await query(name);
  }
  for (const kind of ['sales', 'totals', 'products', 'top-ups', 'withdrawals', 'drawers']) {
    await query('export', { kind });
  }
  await query('export', { kind: 'journal' });
  await query('export', { kind: 'hledger' });

  const { stallId, terminalId } = await change<Record<string, string>>('add-stall', { name: 'A' });
  await change('edit-stall', { stallId, feeBasisPoints: 100 });
  const after = { name: 'Tea', priceUnits: '300', depositUnits: '0' };
  await change('edit-product', { stallId, after });
  await query('price-list', { stallId });
  await change('add-terminal', { stallId });
  await change('revoke-terminal', { terminalId });
  await change('revoke-stall', { stallId });
  await query('statement', { stall: 'records' });
  await change('settle', { stall: 'records' });

  const cashier = { name: 'extra', limitUnits: '10000' };
  await change('add-cashier', cashier);
  await change('limit-cashier', { ...cashier, limitUnits: '20000' });
  await change('move-cash', { cashier: cashier.name, direction: 'float', units: '5000' });
  await change('count-drawer', { cashier: cashier.name, shift: '1', countedUnits: '5000' });
  await change('revoke-cashier', { name: cashier.name });
  await change('move-to-bank', { source: 'safe', units: '100' });
  await change('count-safe', { units: '100', ownUnits: '0' });
  await change('write-off', { holding: 'safe', units: '100', surplus: true, reason: 'Found' });

  const paymentsMax = 1_000; // As the console asks while sales are open.
  type Written = { order: { order: string } };
  const first = (await change<Written>('bank-file', { paymentsMax })).order.order;
  await query('bank-transfers', { order: first });
  const { order } = (await change<Written>('bank-file', { again: first, paymentsMax })).order;
  await query('bank-paid', { order });
  const { transfers } = await query<{ transfers: { transfer: string }[] }>('transfers');
  await change('mark-transfer', { transfer: transfers[0]?.transfer, failed: true });

  await query('import-statement', { file: ticketStatement(demo.directory) });
  await query('import-progress');
  const { waiting } = await query<{ waiting: { entry: string }[] }>('bank-entries');
  await change('book-entries', { entries: waiting.map((each) => each.entry), as: 'not-ours' });
  await change('undo-booking', { entry: waiting[0]?.entry, number: 1 });
  await query('final-report');

  await change('fund-crew', { first: 1, last: 2_000, units: '1000' });
  await change('empty-crew', { first: 1, last: 20 });
  await change('end-sales');
  await change('end-returns');
  await query('unclaimed');
  const last = (await change<Written>('bank-file')).order.order;
  await query('bank-paid', { order: last });
});
