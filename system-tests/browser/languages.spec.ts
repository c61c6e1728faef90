import { readFileSync } from 'node:fs';
import type { Locator } from '@playwright/test';
import { formatLink } from '../../browser/client/src/index.js';
import { expectFits } from './layout.js';
import { expect, expectAccessible, test } from './site.js';
import { button, expectScreen, newAccount, openLink } from './wallet-page.js';
import { expectAccount } from './wallet-probes.js';

const LANGUAGES = new URL('../../browser/pages/languages/', import.meta.url);

type Text = (section: string, key: string) => string;

function textsOf(tag: string): Text {
  const file = readFileSync(new URL(`${tag}.json`, LANGUAGES), 'utf8');
  const { texts } = JSON.parse(file) as { texts: Record<string, Record<string, string>> };
  return (section, key) => texts[section]?.[key] ?? `${section}.${key}`;
}

/**
 * The characters of a text, apart from spaces, as they appear from left to right, line by line.
 * Where the text wraps depends on the system's fonts.
 */
function visualOrder(text: Locator): Promise<string> {
  return text.evaluate((element) => {
    const characters: [DOMRect, string][] = [];
    const nodes = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
    while (nodes.nextNode()) {
      const node = nodes.currentNode;
      for (const match of (node.textContent ?? '').matchAll(/[^\s\p{Cf}]/gu)) {
        const range = new Range();
        range.setStart(node, match.index);
        range.setEnd(node, match.index + match[0].length);
        characters.push([range.getBoundingClientRect(), match[0]]);
      }
    }
    const isAbove = (a: DOMRect, b: DOMRect): boolean => a.bottom < b.top + b.height / 2;
    return characters
      .sort(([a], [b]) => Number(isAbove(b, a)) - Number(isAbove(a, b)) || a.left - b.left)
      .map(([, character]) => character)
      .join('');
  });
}

test('an Arabic phone pays right to left, and changes language offline @https', async ({
  newPhone,
  site,
}) => {
  const ar = textsOf('ar');
  const page = await newPhone({ locale: 'ar-EG', viewport: { width: 320, height: 640 } });
  const [payer, stall] = [newAccount(), newAccount()];
  await site.fund(payer.address, '2000.00');
  await page.goto(formatLink(site.url, { kind: 'restore', seed: payer.key.seed }));
  await expect(page.locator('html[lang=ar][dir=rtl]')).toContainText(
    ar('common', 'machineTranslated'),
  );
  await button(page, ar('onboarding', 'restore')).click();
  await expect(
    page.getByRole('region', { name: ar('home', 'balance'), exact: true }),
  ).toContainText('2,000.00 USD');

  await openLink(page, `meshpay:${stall.address}`);
  await page.getByLabel(ar('pay', 'amount')).fill('١٬٢٣٤');
  await expect(button(page, ar('pay', 'next'))).toBeDisabled();
  await page.getByLabel(ar('pay', 'amount')).fill('١٢٣٤٫٥');
  await button(page, ar('pay', 'next')).click();
  await expectScreen(page, ar('pay', 'confirmTitle'));
  await expectFits(page);
  await expectAccessible(page);
  const pay = button(page, /1,234\.50/);
  expect(await visualOrder(pay)).toMatch(/^1,234\.50USD\p{Script=Arabic}+$/u);
  await pay.click();
  await expectScreen(page, ar('order', 'paid'));
  await expectAccount(site, stall, { balance: '1234.50', orders: 0 });
  await button(page, ar('order', 'done')).click();
  expect(await visualOrder(page.locator('.money', { hasText: '1,234.50' }))).toBe('−1,234.50USD');
  await expectFits(page);

  await page.waitForFunction(() => navigator.serviceWorker.controller);
  await page.context().setOffline(true);
  await page.getByLabel(ar('common', 'language')).selectOption({ label: 'Українська' });
  await expectScreen(page, textsOf('uk')('home', 'title'));
  await page.reload();
  await expect(page.locator('html[lang=uk][dir=ltr]')).toContainText('765,50 USD');

  await page.goto('/till');
  await expect(page.locator('html[lang=en][dir=ltr]')).toContainText('Deutsch');
  await expect(page.locator('body')).not.toContainText(/\p{Script=Arabic}|\p{Script=Cyrillic}/u);
});
