// The key's life in a browser: backup, loss, restore, failing storage, several tabs, no connection.
import { formatAddress, formatLink, SigningKey } from '@meshpay/client';
import type { Page } from '@playwright/test';
import { wordsToSeed } from '../../browser/client/src/protocol/recovery.js';
import { confirmBackup, createWallet, recoveryWords, restoreFromWords } from './onboarding.js';
import { expect, expectAccessible, test } from './site.js';

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const heading = (page: Page, name: string) => page.getByRole('heading', { name, level: 1 });
const seedOf = (words: string[]): Uint8Array => wordsToSeed(words.join(' '));
const addressOf = (words: string[]): string =>
  formatAddress(SigningKey.fromSeed(seedOf(words)).publicKey);
const restoreLink = (seed: Uint8Array): string => formatLink('', { kind: 'restore', seed });

/** Reads the wallet's seed from IndexedDB, bypassing the page. */
function storedSeed(page: Page): Promise<number[]> {
  return page.evaluate(
    () =>
      new Promise<number[]>((resolve) => {
        const open = indexedDB.open('meshpay');
        open.onsuccess = () => {
          const read = open.result.transaction('keys').objectStore('keys').getAll('wallet');
          read.onsuccess = () => resolve([...((read.result as Uint8Array[])[0] ?? [])]);
          open.result.close();
        };
      }),
  );
}

async function clearStorageAndReload(page: Page): Promise<void> {
  const { origin } = new URL(page.url());
  const session = await page.context().newCDPSession(page);
  await session.send('Storage.clearDataForOrigin', { origin, storageTypes: 'all' });
  await page.reload();
  await expect(button(page, 'Create wallet')).toBeVisible();
}

test('the words and the saved card each restore the money after storage is cleared', async ({
  page,
  site,
}) => {
  await page.goto('/');
  await button(page, 'Create wallet').click();
  await button(page, 'Backup').click();
  const words = await recoveryWords(page);
  const [card] = await Promise.all([page.waitForEvent('download'), button(page, 'Save').click()]);
  await confirmBackup(page, words);
  await site.fund(addressOf(words), '12.34');

  await clearStorageAndReload(page);
  await restoreFromWords(page, words);
  await expect(page.getByText('12.34 USD').first()).toBeVisible();
  await expect(button(page, 'Save recovery card')).toBeHidden();

  await clearStorageAndReload(page);
  await button(page, 'Restore from backup').click();
  await button(page, 'Scan recovery card').click();
  await page.getByLabel('Take or choose a photo').setInputFiles(await card.path());
  await expect(page.getByText(addressOf(words))).toBeVisible();
  await button(page, 'Restore wallet').click();
  await expect(page.getByText('12.34 USD').first()).toBeVisible();

  // A visitor who has tapped the wrong button still gets the money.
  await clearStorageAndReload(page);
  await button(page, 'Create wallet').click();
  await expect(heading(page, 'Wallet')).toBeVisible();
  await button(page, 'Restore from backup').click();
  await page.getByLabel('Recovery words').fill(words.join(' '));
  await button(page, 'Continue').click();
  await button(page, 'Move its money to my wallet').click();
  await expect(page.getByText('12.34 USD').first()).toBeVisible();
  await button(page, 'Add to my wallet').click();
  await expect(page.getByText('Your old recovery card no longer')).toBeVisible();

  // Removal asks for words that this visitor has never seen.
  await page.reload();
  await button(page, 'Remove from this device').click();
  await expect(heading(page, 'Remove from this device?')).toBeVisible();
  await button(page, 'Save recovery card').click();
  expect(await recoveryWords(page)).not.toEqual(words);
});

test('in a web view, no wallet exists until the backup is confirmed, and wrong words restore nothing @https', async ({
  page,
}) => {
  await page.addInitScript(() =>
    Object.defineProperty(navigator, 'userAgent', { value: 'Android; wv)' }),
  );
  await page.goto('/');
  await expect(heading(page, 'Pay with your phone')).toBeFocused();
  await expectAccessible(page);
  await button(page, 'Create wallet').click();
  const words = await recoveryWords(page);
  await expectAccessible(page);
  await button(page, 'I have saved it').click();
  await button(page, 'Finish').click();
  await expect(page.getByText('This is not the right word')).toHaveCount(2);
  await expectAccessible(page);

  await page.reload();
  expect(await recoveryWords(page)).toEqual(words);
  await button(page, 'Back').click();
  await button(page, 'Restore from backup').click();
  for (const [typed, error] of [
    [words.slice(1).join(' '), 'you entered 23'],
    ['abandon zzz', 'Word 2 is not a recovery word'],
    ['abandon '.repeat(24), 'wrong or out of order'],
  ] as const) {
    await page.getByLabel('Recovery words').fill(typed);
    await button(page, 'Continue').click();
    await expect(page.getByText(error)).toBeVisible();
  }
  await expectAccessible(page);

  // The second half of a double tap lands on the next screen's button, which must ignore it.
  await page.getByLabel('Recovery words').fill(words.join(' '));
  await button(page, 'Continue').dblclick({ delay: 50 });
  await expect(heading(page, 'Restore this wallet?')).toBeVisible();
  expect(await storedSeed(page)).toEqual([]);
});

test('a restore link asks first, leaves the address bar and never replaces a key', async ({
  page,
}) => {
  const { seed } = SigningKey.generate();
  await page.goto(restoreLink(seed));
  await expect(heading(page, 'Restore this wallet?')).toBeVisible();
  expect(page.url()).not.toContain('#');
  expect(await storedSeed(page)).toEqual([]);
  await button(page, 'Restore wallet').click();
  await expect.poll(() => storedSeed(page)).toEqual([...seed]);

  await page.goto(restoreLink(SigningKey.generate().seed));
  await expect(heading(page, 'This browser already has a wallet')).toBeVisible();
  expect(page.url()).not.toContain('#');
  expect(await storedSeed(page)).toEqual([...seed]);
});

test('a failing storage read offers a retry and never a new wallet', async ({ page }) => {
  await page.goto('/');
  const words = await createWallet(page);
  await page.addInitScript(() => {
    const working = Object.getOwnPropertyDescriptors(IDBObjectStore.prototype).get;
    IDBObjectStore.prototype.get = () => {
      throw new DOMException('Connection to Indexed Database server lost', 'UnknownError');
    };
    addEventListener('repair', () =>
      Object.defineProperty(IDBObjectStore.prototype, 'get', working),
    );
  });
  await page.reload();
  await expect(heading(page, 'Storage is not available')).toBeVisible();
  await expect(button(page, 'Create wallet')).toBeHidden();

  await page.evaluate(() => dispatchEvent(new Event('repair')));
  await button(page, 'Try again').click();
  await expect(page.getByText('0.00 USD').first()).toBeVisible();
  expect(await storedSeed(page)).toEqual([...seedOf(words)]);
});

test('two tabs that create a wallet at once get the same key', async ({ page, context }) => {
  const tabs = [page, await context.newPage()];
  for (const tab of tabs) {
    await tab.goto('/');
    await expect(tab.getByText('Online', { exact: true })).toBeVisible();
    await expect(button(tab, 'Create wallet')).toBeVisible();
  }
  await Promise.all(tabs.map((tab) => button(tab, 'Create wallet').dispatchEvent('click')));
  for (const tab of tabs) await button(tab, 'Backup').click();
  const [words = [], otherWords] = await Promise.all(tabs.map(recoveryWords));
  expect(otherWords).toEqual(words);
  await confirmBackup(page, words);
  expect(await storedSeed(page)).toEqual([...seedOf(words)]);
});

test('the pages open while the web node is down, and reconnect later @https', async ({
  page,
  site,
}) => {
  await site.runAsProcesses(site.web);
  await page.goto('/');
  await createWallet(page);
  await page.waitForFunction(() => navigator.serviceWorker.controller);
  await site.web.kill();
  const session = await page.context().newCDPSession(page);
  await session.send('Network.clearBrowserCache');

  await page.goto('/till');
  await button(page, 'Create wallet').click();
  await recoveryWords(page);
  await page.goto('/');
  await expect(page.getByText('Offline', { exact: true })).toBeVisible();
  await expect(page.getByText('Test Festival')).toBeVisible();
  await expect(button(page, 'Create wallet')).toBeHidden();

  await site.web.start();
  await expect(page.getByText('0.00 USD').first()).toBeVisible();
  const cached = await page.evaluate(async () => {
    const [name = ''] = await caches.keys();
    return (await (await caches.open(name)).keys()).map(({ url }) => new URL(url).pathname);
  });
  expect(cached.filter((path) => !path.startsWith('/assets/')).sort()).toEqual([
    '/',
    '/check',
    '/desk',
    '/till',
  ]);
});

test('a different committee is used only after the user accepts it @demo', async ({ page }) => {
  await page.goto('/');
  await expect(page.getByText('Demo mode: not secure')).toBeVisible();
  const words = await createWallet(page);
  const json = await page.evaluate(async () => (await fetch('/site.json')).text());
  const other = JSON.parse(json) as { committee: { genesisDigest: string } };
  other.committee.genesisDigest = 'ab'.repeat(32);
  await page.route('/site.json', (route) => route.fulfill({ json: other }));

  for (let visit = 0; visit < 2; visit++) {
    await page.reload();
    await expect(heading(page, 'Different payment network')).toBeVisible();
  }
  await button(page, 'Use the new network').click();
  await expect(heading(page, 'Different payment network')).toBeHidden();
  expect(await storedSeed(page)).toEqual([...seedOf(words)]);
});
