import type { Page } from '@playwright/test';
import { pressKeys, typeCode } from './fake-camera.js';
import { test } from './sales.js';
import { expect } from './site.js';
import { button, expectScreen } from './wallet-page.js';
import { expectAccount } from './wallet-probes.js';

/** What a French system makes of the digit keys of a US scanner. */
const french = (digits: string): { key: string; code: string }[] =>
  [...digits].map((digit) => ({ key: 'à&é"\'(-è_ç'.charAt(Number(digit)), code: `Digit${digit}` }));

/** Runs in the page. Desktop Chromium has no Web NFC, so this stands in for the reader. */
function installNfc(): void {
  class NDEFReader {
    onreading?: (event: object) => void;
    scan(): Promise<void> {
      const tapTag = (link: string): void => {
        const data = new DataView(new TextEncoder().encode(link).buffer);
        this.onreading?.({
          message: { records: [{ recordType: 'empty' }, { recordType: 'url', data }] },
        });
      };
      Object.assign(globalThis, { tapTag });
      return Promise.resolve();
    }
  }
  Object.assign(globalThis, { NDEFReader });
}

const amount = (page: Page): ReturnType<Page['getByLabel']> =>
  page.getByLabel('Amount', { exact: true });

test('a typing scanner and NFC present cards, and disturb neither keypad nor PIN @https', async ({
  site,
  openCustodialTill,
}) => {
  const [card, other, till] = await Promise.all([
    site.fundedCard('9.00'),
    site.fundedCard('9.00'),
    openCustodialTill(),
  ]);
  await site.gatewayApi('/desk/card-pin', {
    key: card.digits.slice(0, 32),
    serial: card.serial,
    pin: '4711',
  });
  const { page } = till;
  await page.addInitScript(installNfc);
  await page.reload();

  // The keypad takes a person's keys, however fast, and none of a scanner's.
  await amount(page).waitFor();
  await page.keyboard.type('1.2');
  await expect(amount(page)).toHaveText('1.2 USD');
  await button(page, '7').focus();
  await typeCode(page, card.link);
  await page.getByLabel('Description').fill('Tea');
  await pressKeys(page, [...french(card.digits), { key: 'Tab' }]);
  await expect(page.getByLabel('Description')).toBeFocused();
  await expect(page.getByLabel('Description')).toHaveValue('Tea');
  await expect(amount(page)).toHaveText('1.2 USD');
  await button(page, /^Charge /).click();

  // A scanner without a suffix, and a second scan in the middle of the PIN.
  await expectScreen(page, 'Scan to pay');
  await pressKeys(page, french(card.digits));
  const pin = page.getByLabel('Card PIN');
  await pin.pressSequentially('47');
  await expect(pin).toHaveValue('47');
  // A person cannot press a key and the scanner's trigger within 60 ms.
  await page.waitForFunction((since) => Date.now() > since + 100, Date.now());
  await typeCode(page, card.link);
  await pin.pressSequentially('11');
  await expect(pin).toHaveValue('4711');
  await button(page, 'Pay').click();
  await till.finish();

  await till.charge('2');
  await button(page, 'Use NFC').click();
  await page.evaluate(`tapTag(${JSON.stringify(other.link)})`);
  await till.expectPaid();
  await expectAccount(site, card, { balance: '7.80', orders: 1 });
  await till.expectTakings('3.20');
});

/** Runs in the page: replaces its texts as Chrome's page translation does. */
function translatePage(): void {
  for (const element of document.querySelectorAll<HTMLElement>('#app *')) {
    for (const node of element.translate ? [...element.childNodes] : []) {
      if (!(node instanceof Text)) continue;
      node.replaceWith(Object.assign(document.createElement('font'), { textContent: node.data }));
    }
  }
}

test('neither a translation nor a paused camera keeps an old picture on the till @https', async ({
  site,
  openCustodialTill,
}) => {
  const [card, till] = await Promise.all([site.fundedCard('20.00'), openCustodialTill()]);
  const { page, camera } = till;

  await amount(page).waitFor();
  await page.evaluate(translatePage);
  await button(page, '1').click();
  await button(page, '2').click();
  await expect(amount(page)).toHaveText('12 USD');
  await button(page, 'Charge 12.00 USD').click();

  const isPaused = (): Promise<boolean> =>
    page.locator('video').evaluate((video: HTMLVideoElement) => video.paused);
  await expect.poll(isPaused).toBe(false);
  await page.locator('video').evaluate((video: HTMLVideoElement) => video.pause());
  await expect.poll(isPaused).toBe(false);
  await camera.show(card.link);
  await till.expectPaid();
});
