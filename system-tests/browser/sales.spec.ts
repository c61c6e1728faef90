import { cpSync, rmSync, watch } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Route } from '@playwright/test';
import { CODE_SCREEN, type Till, test } from './sales.js';
import { type Site, type TestCard, expect, meshpay } from './site.js';
import {
  button,
  expectBalance,
  expectScreen,
  goHome,
  openLink,
  payButton,
  preparePayment,
} from './wallet-page.js';
import { FrameLog, expectAccount, readAccount } from './wallet-probes.js';

/** Runs in the page. Playwright's routes would let an intercepted request go when the tab closes. */
function loseCardPayments(part: 'request' | 'response'): void {
  const send = fetch;
  globalThis.fetch = async (url, options) => {
    if (url !== '/api/till/card-pay') return send(url, options);
    if (part === 'response') await send(url, options);
    Object.assign(globalThis, { hasLostCardPayment: true });
    return new Promise(() => {});
  };
}

async function desk(site: Site, operation: string, card: TestCard, fields = {}): Promise<void> {
  const key = crypto.randomUUID().replaceAll('-', '');
  await site.gatewayApi(`/desk/${operation}`, { key, serial: card.serial, ...fields });
}

// An insecure origin has neither a live camera nor a service worker.
test.describe('a phone without a connection', { tag: '@https' }, () => {
  for (const { sales, tag, takings, rest } of [
    { sales: 4, tag: [], takings: ['3.00', '5.00', '2.00'], rest: '50.00' },
    { sales: 10, tag: ['@long'], takings: ['18.00', '22.00', '15.00'], rest: '5.00' },
  ]) {
    test(
      `pays ${sales} times in a row at three tills`,
      { tag },
      async ({ site, openCustodialTill, openPhone }) => {
        const [phone, ...tills] = await Promise.all([
          openPhone('60.00'),
          openCustodialTill(),
          openCustodialTill(),
          openCustodialTill(),
        ]);
        // The page and its decoder must now come from the phone's cache.
        await phone.killTab();
        for (let sale = 1; sale <= sales; sale++) {
          const till = tills[sale % 3] as Till;
          const [request] = await Promise.all([
            till.charge(String(sale)),
            button(phone.page, 'Scan to pay').click(),
          ]);
          await phone.camera.show(request);
          await payButton(phone.page).click();
          await till.camera.show(await phone.code());
          await Promise.all([till.finish(), phone.camera.clear(), goHome(phone.page)]);
        }
        await expectAccount(site, phone.wallet, { balance: rest, orders: sales });
        for (const [i, each] of takings.entries()) {
          await tills[i]?.expectTakings(each);
        }
        await phone.setOnline(true);
        await expect(phone.page.getByRole('region', { name: 'Shown at a till' })).toBeHidden();
        await expectBalance(phone.page, rest);
      },
    );
  }

  test('shows codes that are never scanned, scanned twice, or meant for another sale', async ({
    site,
    openCustodialTill,
    openPhone,
  }) => {
    const [phone, bar, grill] = await Promise.all([
      openPhone('20.00'),
      openCustodialTill(),
      openCustodialTill(),
    ]);

    // The bar never scans its code, so the grill has to deliver it first.
    const unscanned = await phone.pay(await bar.charge('1'));
    const second = await phone.pay(await grill.charge('2'));
    await grill.camera.show(second);
    await grill.expectUnpaid('An earlier payment is missing');
    await expectAccount(site, phone.wallet, { balance: '20.00', orders: 0 });
    await button(grill.page, 'Cancel sale').click();
    await grill.expectUnpaid('The payment may still arrive');
    await button(phone.page, 'Show earlier codes').click();
    expect(await phone.code('Earlier code 1 of 1')).toBe(unscanned);
    await grill.camera.show(unscanned);
    await Promise.all([grill.finish(), bar.finish()]);

    // A photograph of a used code pays neither till's next sale of the same amount.
    const [atBar, atGrill] = await Promise.all([bar.charge('2'), grill.charge('2')]);
    await Promise.all([bar, grill].map((till) => till.camera.show(second)));
    await grill.expectUnpaid('This code was already used');
    await bar.expectUnpaid('This code is for another sale');
    await expectAccount(site, phone.wallet, { balance: '17.00', orders: 2 });

    // The code of a cancelled sale does not pay its replacement, and is refunded.
    const cancelled = await phone.pay(atGrill);
    await button(grill.page, 'Cancel sale').click();
    await grill.camera.clear();
    const replacement = await grill.charge('2');
    await grill.camera.show(cancelled);
    await grill.expectUnpaid('This code is for a cancelled sale');
    await grill.expectUnpaid('also paid 2.00 USD for an earlier sale. It has been refunded');
    await grill.camera.show(await phone.pay(replacement));
    await grill.expectPaid();

    // A code that no till ever sees is paid when the phone is back.
    await phone.pay(atBar);
    await bar.expectUnpaid('This code is for another sale');
    await phone.setOnline(true);
    await bar.expectPaid();
    await expectAccount(site, phone.wallet, { balance: '13.00', orders: 5 });
    await bar.expectTakings('3.00');
    await grill.expectTakings('4.00', 1);
  });

  test('gets a mistyped, cancelled sale back, beyond the refund limit', async ({
    site,
    openCustodialTill,
    openPhone,
  }) => {
    const till = await openCustodialTill();
    const mistyped = await till.charge('75');
    // The phone promises a refund only for a stall whose name it has verified.
    await expect
      .poll(() => till.page.evaluate(async () => (await fetch('/stalls.json')).text()))
      .toContain(/mp1\w+/.exec(mistyped)?.[0]);
    const phone = await openPhone('100.00');
    await preparePayment(phone.page, mistyped);
    await expect(phone.page.getByRole('main')).toContainText('you get your money back');
    await expect(phone.page.getByRole('main')).not.toContainText('Confirming is final');
    await payButton(phone.page).click();
    await phone.code();
    await button(till.page, 'Cancel sale').click();

    await till.camera.show(await phone.pay(await till.charge('7.50')));
    await till.expectUnpaid('An earlier payment is missing');
    await button(phone.page, 'Show earlier codes').click();
    const earlier = await phone.code('Earlier code 1 of 1');
    await expect(phone.page.getByRole('main')).toContainText('75.00');
    await till.camera.show(earlier);
    await till.expectPaid();
    await expect(till.page.getByRole('main')).toContainText(
      'also paid 75.00 USD for an earlier sale. It has been refunded',
    );
    await expect(button(till.page, 'View or refund')).toBeHidden();
    await till.expectTakings('7.50', 1);
    await expectAccount(site, phone.wallet, { balance: '92.50', orders: 2 });
    await phone.killTab();
    await phone.setOnline(true);
    await expectBalance(phone.page, '92.50');
  });

  test('pays once although its tab is killed at each step', async ({
    site,
    openCustodialTill,
    openPhone,
  }) => {
    const [phone, till] = await Promise.all([openPhone('20.00'), openCustodialTill()]);
    const reopen = async (request: string): Promise<void> => {
      await phone.killTab();
      await expectScreen(phone.page, 'Wallet');
      await openLink(phone.page, request);
    };

    const request = await till.charge('3');
    await preparePayment(phone.page, request);
    await reopen(request);
    // Whether the order is stored, and marked as shown, before the tab dies is left to chance.
    await payButton(phone.page).click();
    await reopen(request);
    await expect(async () => {
      const next = payButton(phone.page).or(button(phone.page, 'Show the code at the till'));
      if (await next.isVisible()) await next.click({ timeout: 2_000 });
      await expect(phone.page.locator('h1')).toHaveText(CODE_SCREEN, { timeout: 2_000 });
    }).toPass({ timeout: 30_000 });
    const code = await phone.code();
    await reopen(request);
    expect(await phone.code()).toBe(code);
    await till.camera.show(code);
    await till.finish();
    await reopen(request);
    expect(await phone.code()).toBe(code);

    // The tab dies as it starts to deliver a code that no till has scanned.
    await phone.pay(await till.charge('4'));
    await phone.setOnline(true);
    await phone.killTab();
    await till.expectPaid();
    await expectBalance(phone.page, '13.00');
    await expectAccount(site, phone.wallet, { balance: '13.00', orders: 2 });
    await till.expectTakings('7.00');
  });

  test('pays once although the till’s tab is killed at each step', async ({
    site,
    openCustodialTill,
    openPhone,
  }) => {
    const [phone, till] = await Promise.all([openPhone('20.00'), openCustodialTill()]);
    const frames = new FrameLog();
    await frames.intercept(till.page.context());
    const code = await phone.pay(await till.charge('5'));
    await till.killTabInSale();

    for (const step of ['transferRequest', 'transferResponse', 'confirmationRequest'] as const) {
      frames.loses = ({ message }) => message.type === step;
      if (step === 'transferRequest') await till.camera.show(code);
      else await till.killTabInSale();
      await expect.poll(() => frames.lost.some(frames.loses)).toBe(true);
      // With a quorum of votes, the payment is final, and "Paid" would be true.
      if (step !== 'confirmationRequest') await till.expectUnpaid('5.00');
    }
    frames.loses = () => false;
    await till.killTabInSale();
    await till.expectPaid();
    await till.killTabInSale();
    await till.finish();

    // The authorities have the certificate, or they would refuse the next order.
    await till.camera.show(await phone.pay(await till.charge('6')));
    await till.expectPaid();
    await expectAccount(site, phone.wallet, { balance: '9.00', orders: 2 });
    await till.expectTakings('11.00');
  });
});

test.describe('a card', { tag: '@https' }, () => {
  test('pays at two tills at once, as far as its money goes', async ({
    site,
    openCustodialTill,
  }) => {
    const [card, ...tills] = await Promise.all([
      site.fundedCard('10.00'),
      openCustodialTill(),
      openCustodialTill(),
    ]);
    await Promise.all(tills.map((till) => till.charge('2')));
    // Neither request leaves its till before the other is ready.
    const waiting: Route[] = [];
    for (const { page } of tills) {
      await page.route('**/api/till/card-pay', async (route) => {
        if (waiting.push(route) === 2)
          await Promise.all(waiting.splice(0).map((each) => each.continue()));
      });
    }
    await Promise.all(tills.map((till) => till.camera.show(card.link)));
    for (const till of tills) {
      await till.expectPaid();
      await button(till.page, 'Next sale').click();
      // The card still lies in front of the camera.
      await till.charge('4');
      await till.expectUnpaid('Same card as before');
    }
    await expectAccount(site, card, { balance: '6.00', orders: 2 });

    await Promise.all(tills.map(({ page }) => button(page, 'Charge this card').click()));
    for (const { page } of tills) {
      await expect(page.getByRole('main')).toContainText(/Left on the card: 2.00|Not enough money/);
    }
    const isFirstPaid = (await tills[0].page.locator('h1').textContent()) === 'Paid';
    const [winner, loser] = isFirstPaid ? tills : [tills[1], tills[0]];
    await winner.expectPaid();
    await loser.expectUnpaid('Not enough money on the card');
    await expectAccount(site, card, { balance: '2.00', orders: 3 });
    await winner.expectTakings('6.00');
    await loser.expectTakings('2.00');
  });

  test('that is blocked in mid-sale pays only what was signed before, also if the tab is killed', async ({
    site,
    openCustodialTill,
  }) => {
    const [card, till] = await Promise.all([site.fundedCard('10.00'), openCustodialTill()]);
    await desk(site, 'card-pin', card, { pin: '4711' });
    const enterPin = async (): Promise<void> => {
      await till.camera.show(card.link);
      await till.page.getByLabel('Card PIN').fill('4711');
    };

    // Blocked between the scan and the PIN.
    await till.charge('3');
    await enterPin();
    await desk(site, 'card-block', card);
    await button(till.page, 'Pay').click();
    await till.expectUnpaid('This card is blocked');
    await desk(site, 'card-unblock', card);

    // The tab dies before its request has left.
    await till.camera.clear();
    await enterPin();
    await till.page.evaluate(loseCardPayments, 'request' as const);
    await button(till.page, 'Pay').click();
    await till.page.waitForFunction('window.hasLostCardPayment');
    await till.killTabInSale();
    await till.expectUnpaid('The card was not charged');
    await expectAccount(site, card, { balance: '10.00', orders: 0 });

    // The gateway pays, the card is blocked, and the tab dies without having heard of either.
    const frames = new FrameLog();
    await frames.intercept(till.page.context());
    frames.loses = () => true;
    await till.killTabInSale();
    await enterPin();
    await till.page.evaluate(loseCardPayments, 'response' as const);
    await button(till.page, 'Pay').click();
    await expectAccount(site, card, { balance: '7.00', orders: 1 });
    await desk(site, 'card-block', card);
    await till.expectUnpaid('3.00');
    frames.loses = () => false;
    await till.killTabInSale();
    await till.finish();
    await expectAccount(site, card, { balance: '7.00', orders: 1 });
    await till.expectTakings('3.00');
  });

  test('pays once although the gateway is killed in mid-sale and restored from a backup', async ({
    site,
    openCustodialTill,
  }) => {
    const paused = site.authorities.slice(2);
    await site.runAsProcesses(site.gateway, ...paused);
    const [card, bar, grill] = await Promise.all([
      site.fundedCard('20.00'),
      openCustodialTill(),
      openCustodialTill(),
    ]);
    const [directory, copy] = [dirname(site.gateway.config), site.file('gateway-copy')];
    const [config, ledger] = [['--config', site.gateway.config], site.file('ledger-copy')];
    await meshpay('gateway', 'backup', ...config, '--to', ledger);
    cpSync(directory, copy, {
      recursive: true,
      filter: (path) => !/\.books|\.ledger-marker/.test(path),
    });
    await bar.sell('1', () => card.link);

    // Two authorities stop as the gateway stores the order, so it usually gets two of the three votes
    // that it needs. The test must also hold if they stop a little earlier or later.
    await bar.charge('2');
    await bar.camera.show(card.link);
    await bar.expectUnpaid('Same card as before');
    const ledgerWrites = watch(join(directory, 'gateway.books-wal'));
    ledgerWrites.once('change', () => paused.forEach((authority) => authority.signal('SIGSTOP')));
    try {
      await button(bar.page, 'Charge this card').click();
      await expect(async () => {
        const account = (await readAccount(site, 0, card.key)) as {
          isPending: boolean;
          orders: number;
        };
        const hasGivenUp = await bar.page.getByText('not confirmed yet').isVisible();
        test.info().annotations[0] = { type: 'at the kill', description: JSON.stringify(account) };
        expect(account.isPending || account.orders === 2 || hasGivenUp).toBe(true);
      }).toPass();
      await site.gateway.kill();
    } finally {
      ledgerWrites.close();
      for (const authority of paused) authority.signal('SIGCONT');
    }

    // The disk is lost, and with it every record of both payments.
    rmSync(directory, { recursive: true });
    cpSync(copy, directory, { recursive: true });
    await meshpay('gateway', 'restore', ...config, '--from', ledger);
    await site.gateway.start();
    await site.gatewayApi('/console/confirm-restore', {});
    await grill.sell('4', () => card.link);
    await expect(bar.page.getByRole('main')).toContainText(/Paid|The card was not charged/);
    if (await bar.page.getByText('The card was not charged').isVisible()) {
      await bar.camera.clear();
      await bar.camera.show(card.link);
      await button(bar.page, 'Charge this card').click();
    }
    await bar.expectPaid();
    await expectAccount(site, card, { balance: '13.00', orders: 3 });
    await bar.expectTakings('3.00');
    await grill.expectTakings('4.00');
  });
});
