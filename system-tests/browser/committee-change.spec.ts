import { rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Committee, formatLink } from '../../browser/client/src/index.js';
import { test } from './sales.js';
import { Server } from './server.js';
import { type Site, expect, meshpay } from './site.js';
import { charge, heading, openTill } from './till-page.js';
import {
  button,
  expectBalance,
  expectScreen,
  goHome,
  newAccount,
  openFundedWallet,
  openWallet,
  payLink,
} from './wallet-page.js';
import { expectAccount } from './wallet-probes.js';

const LOAD_PAUSE_MILLIS = 500;

test.use({ ownSite: { kind: 'build', authorities: 4 } });

/** Replaces the last authority, as docs/operate/committee-change.md describes for a dead machine. */
async function replaceLastAuthority(site: Site): Promise<void> {
  const change = site.file('change');
  const plan = ['--committee', site.committeeFile, '--dir', change, '--replace', 'authority-4'];
  await meshpay('committee', 'change', 'plan', ...plan);
  const config = join(change, 'authority-4/authority.toml');
  const replacement = new Server('authority', config);
  site.authorities[3] = replacement;
  const approve = ['committee', 'change', 'approve', '--plan', join(change, 'plan.json'), '--yes'];
  await Promise.all([
    replacement.start('/health'),
    ...site.authorities.slice(0, 3).map((each) => meshpay(...approve, '--config', each.config)),
  ]);
  await meshpay('committee', 'change', 'apply', '--dir', change, '--yes');
  await replacement.start();
}

test('open wallets, tills and cards go on paying after an authority is replaced @https', async ({
  page,
  site,
  newPhone,
  customers,
  openCustodialTill,
  openPhone,
}) => {
  test.slow();
  const [first, , , last] = site.authorities as [Server, Server, Server, Server];
  await site.runAsProcesses(first, last);
  const till = await newPhone();
  const [visitor, payerKey] = await Promise.all([
    openFundedWallet(page, site, '50.00'),
    customers.fundedKey('1000'),
    openTill(till),
  ]);
  await payLink(page, await charge(till, '5'));
  await expect(heading(till, 'Paid')).toBeVisible();
  await button(till, 'Next sale').click();
  const openSale = await charge(till, '7');

  // A phone stays offline throughout, and one of its codes is scanned only after the change.
  const [phone, bar, card] = await Promise.all([
    openPhone('20.00'),
    openCustodialTill(),
    site.fundedCard('9.00'),
  ]);
  await bar.sell('1', () => card.link);
  await bar.sell('2', (request) => phone.pay(request));
  const shownBefore = await phone.pay(await bar.charge('3'));

  // A program with the genesis committee file keeps paying, from before the change to its end.
  const [payer, payee] = [customers.wallet(payerKey), newAccount()];
  const load = { isRunning: true, payments: 0, failures: [] as unknown[] };
  const paying = (async () => {
    while (load.isRunning) {
      const result = await payer.pay({ to: payee.address, token: 'USD', amount: 1n });
      if (result.status === 'paid') load.payments++;
      else load.failures.push(result);
      await delay(LOAD_PAUSE_MILLIS);
    }
  })();

  try {
    await last.kill();
    rmSync(dirname(last.config), { recursive: true });
    await replaceLastAuthority(site);
    // Before the second failure: an idle wallet watches one authority, and needs 33 s to give it up.
    await site.fund(visitor.address, '1.00');
    await expectBalance(page, '46.00');
    await first.kill();
    const before = load.payments;
    await expect.poll(() => load.payments).toBeGreaterThan(before + 1);
  } finally {
    load.isRunning = false;
    await paying;
  }
  expect(load.failures).toEqual([]);

  // Neither page has been reloaded, and every quorum now includes the new member.
  await payLink(page, openSale);
  await expect(heading(till, 'Paid')).toBeVisible();
  await expectBalance(page, '39.00');
  await expectAccount(site, visitor, { balance: '39.00', orders: 2 });
  await expectAccount(site, payee, { balance: (load.payments / 100).toFixed(2), orders: 0 });
  const rest = ((100_000 - load.payments) / 100).toFixed(2);
  await expectAccount(
    site,
    { key: payerKey, address: payer.address },
    { balance: rest, orders: load.payments },
  );
  expect(Committee.parse(site.committeeJson).epoch).toBe(2n);
  const pinned = await page.evaluate(() => localStorage.getItem('meshpay.site') ?? '');
  expect(Committee.parse((JSON.parse(pinned) as { committee: unknown }).committee).epoch).toBe(2n);

  await bar.camera.show(shownBefore);
  await bar.finish();
  await bar.sell('4', (request) => phone.pay(request));
  await bar.charge('5');
  await bar.camera.show(card.link);
  await button(bar.page, 'Charge this card').click();
  await bar.expectPaid();
  await expectAccount(site, phone.wallet, { balance: '11.00', orders: 3 });
  await expectAccount(site, card, { balance: '3.00', orders: 2 });
  await bar.expectTakings('15.00');
  await goHome(phone.page);
  await phone.setOnline(true);
  await expectBalance(phone.page, '11.00');

  // A restored wallet finds the payments of both epochs. It dates a sale by when the till began it.
  const restored = await newPhone();
  await openWallet(restored, formatLink(site.url, { kind: 'restore', seed: visitor.key.seed }));
  await button(restored, 'History').click();
  await expectScreen(restored, 'History');
  await expect(restored.getByRole('listitem')).toHaveText([/1\.00/, /7\.00/, /5\.00/, /50\.00/]);
});
