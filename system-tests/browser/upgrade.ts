// Upgrades, rolls back and finalizes as docs/operate/upgrade.md describes, while phones keep paying.
// cli/packages/test-upgrade.sh builds the previous release and runs this script.
import { dirname, join } from 'node:path';
import type { Page } from '@playwright/test';
import client from '../../browser/client/package.json' with { type: 'json' };
import { LAUNCHER } from './server-host.js';
import { type Server, until } from './server.js';
import { type Site, expect, meshpay, test } from './site.js';
import { charge, heading, openTill } from './till-page.js';
import {
  button,
  expectBalance,
  expectScreen,
  goHome,
  newAccount,
  openFundedWallet,
  payButton,
  preparePayment,
  withdrawCash,
} from './wallet-page.js';
import { FrameLog, equivocations, expectAccount } from './wallet-probes.js';

/** A payment waits for a web node that is restarting, and then for the page to reconnect. */
const PAYMENT_MILLIS = 120_000;

/** The level of the previous release, which both releases write until the upgrade is finalized. */
const RELEASED_FORMAT_LEVEL = 3;

/** The services of each machine, in the order of the upgrade. A package restarts them together. */
const LAYOUTS: Record<string, (site: Site) => Server[][]> = {
  'one service on each machine': (site) =>
    [site.gateway, ...site.authorities, site.web].map((server) => [server]),
  'the gateway, the web node and an authority on one machine': (site) =>
    site.authorities.map((server, i) => (i === 0 ? [site.gateway, site.web, server] : [server])),
};

async function status(server: Server): Promise<Record<string, unknown>> {
  return (await (await fetch(`${server.statusUrl}/status`)).json()) as Record<string, unknown>;
}

/** Restarts services with a release, and waits until their authority has caught up. */
async function restart(site: Site, servers: Server[], release = LAUNCHER): Promise<void> {
  await Promise.all(servers.map((server) => server.kill('SIGTERM')));
  for (const server of servers) server.launcher = release;
  await site.runAsProcesses(...servers);
  for (const server of servers) {
    expect(server.startedWith).toBe(release);
    if (release === LAUNCHER)
      expect(await status(server)).toHaveProperty('version', client.version);
    if (server !== site.web)
      expect(await status(server)).toHaveProperty('formatLevel', RELEASED_FORMAT_LEVEL);
    if (!site.authorities.includes(server)) continue;
    await until('the catch-up', async () => (await status(server)).contact === 'CONNECTED');
  }
}

async function finalize(site: Site): Promise<void> {
  for (const server of [...site.authorities, site.gateway]) {
    expect(await status(server)).toHaveProperty('finalized', false);
  }
  for (const server of site.authorities) {
    await meshpay('authority', 'finalize', '--config', server.config);
    await until('the new format level', async () => (await status(server)).finalized === true);
  }
  await site.gateway.kill('SIGTERM');
  await meshpay('gateway', 'finalize', '--config', site.gateway.config);
  await site.runAsProcesses(site.gateway);
  expect(await status(site.gateway)).toHaveProperty('finalized', true);
}

/** Taps Pay, and again whenever the page says so, which it does if the web node is down for long. */
async function confirm(phone: Page): Promise<void> {
  const paid = heading(phone, 'Paid');
  const tryAgain = phone.getByRole('alert').filter({ hasText: /does not answer.*try again/ });
  do {
    await payButton(phone).click();
    await expect(paid.or(tryAgain)).toBeVisible({ timeout: PAYMENT_MILLIS });
  } while (!(await paid.isVisible()));
}

/** A phone that buys from a till of its own for 1 USD, again and again. */
class Shopper {
  readonly frames = new FrameLog();
  readonly stall = newAccount();
  purchases = 0;
  shouldReload = false;

  constructor(
    readonly phone: Page,
    readonly till: Page,
  ) {
    this.frames.observe(phone);
  }

  async buy(): Promise<void> {
    if (this.shouldReload) {
      for (const page of [this.phone, this.till]) {
        await page.reload();
        await expect(page.getByRole('banner')).toContainText(`MeshPay ${client.version}`);
      }
      await expectScreen(this.phone, 'Wallet');
      this.shouldReload = false;
    }
    await preparePayment(this.phone, await charge(this.till, '1'));
    await confirm(this.phone);
    await expect(heading(this.till, 'Paid')).toBeVisible({ timeout: PAYMENT_MILLIS });
    await Promise.all([goHome(this.phone), button(this.till, 'Next sale').click()]);
    this.purchases++;
  }
}

const launcher = `${process.env.MESHPAY_RELEASED_HOME}/meshpay`;
test.use({ ownSite: { kind: 'create', options: ['--token', 'USD:2'], launcher, reads: 'public' } });

for (const [layout, machines] of Object.entries(LAYOUTS)) {
  test(`phones keep paying during an upgrade with ${layout}`, async ({ site, page, newPhone }) => {
    const early = new Shopper(await newPhone(), await newPhone());
    const late = new Shopper(await newPhone(), await newPhone());
    const shoppers = [early, late];
    const wallets = [];
    for (const { phone, till, stall } of shoppers) {
      wallets.push(await openFundedWallet(phone, site, '900.00'));
      await openTill(till, stall.key);
    }
    const visitor = await openFundedWallet(page, site, '50.00');

    let isShopping = true;
    const shopping = Promise.all(
      shoppers.map(async (shopper) => {
        while (isShopping) await shopper.buy();
      }),
    );
    // The second purchase is the first that has certainly begun after the call.
    const untilBothPay = async (): Promise<void> => {
      const before = shoppers.map(({ purchases }) => purchases);
      const havePaid = (): boolean => shoppers.every((each, i) => each.purchases > before[i]! + 1);
      await Promise.race([shopping, until('purchases', () => Promise.resolve(havePaid()))]);
    };
    // Each step also has a top-up and a withdrawal, from a page that is never reloaded.
    let withdrawals = 0;
    const useGateway = async (): Promise<void> => {
      await site.fund(visitor.address, '2.00');
      await withdrawCash(page, '2.00');
      await goHome(page);
      withdrawals++;
    };

    await Promise.all([untilBothPay(), useGateway()]);
    for (const release of [LAUNCHER, launcher, LAUNCHER, launcher]) {
      await Promise.race([shopping, restart(site, [site.gateway, site.authorities[0]!], release)]);
      await Promise.all([untilBothPay(), useGateway()]);
    }
    for (const servers of machines(site)) {
      for (const server of servers) expect(server.startedWith).not.toBe(LAUNCHER);
      await Promise.race([shopping, restart(site, servers)]);
      if (servers.includes(site.web)) early.shouldReload = true;
      await Promise.all([untilBothPay(), useGateway()]);
    }
    await Promise.race([shopping, finalize(site)]);
    await useGateway();
    late.shouldReload = true;
    await untilBothPay();
    site.web.edit({ 'privacy.reads': 'owner' });
    await Promise.race([shopping, restart(site, [site.web])]);
    await untilBothPay();
    isShopping = false;
    await shopping;

    await page.reload();
    await expectBalance(page, '50.00');
    await expectAccount(site, visitor, { balance: '50.00', orders: withdrawals });
    for (const [i, { phone, frames, stall, purchases }] of shoppers.entries()) {
      const balance = (900 - purchases).toFixed(2);
      await expectBalance(phone, balance);
      await expectAccount(site, wallets[i]!, { balance, orders: purchases });
      await expectAccount(site, stall, { balance: purchases.toFixed(2), orders: 0 });
      frames.expectOrders(purchases);
    }
    expect(await equivocations(site)).toEqual([0, 0, 0, 0]);

    // The audit verifies each journal, of which both versions wrote a part, and the conservation of money.
    await Promise.all(site.servers.map((server) => server.kill('SIGTERM')));
    const digests = new Set<string>();
    for (const { config } of site.authorities) {
      const files = ['--data', join(dirname(config), 'data'), '--committee', site.committeeFile];
      const { stateDigest } = await meshpay<{ stateDigest: string }>('audit', 'verify', ...files);
      digests.add(stateDigest);
    }
    expect([...digests]).toEqual([expect.stringMatching(/^[0-9a-f]+$/)]);
    console.log(`${early.purchases + late.purchases} purchases, ${withdrawals} withdrawals`);
  });
}
