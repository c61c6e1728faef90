// Records what this version's pages store, for released.spec.ts. See docs/internals/releasing.md.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { formatAddress, formatLink } from '../../browser/client/src/index.js';
import { dumpStorage, recordedKeys } from './browser-storage.js';
import { expect, test } from './site.js';
import { charge, openTill } from './till-page.js';
import {
  button,
  expectBalance,
  expectScreen,
  openWallet,
  payButton,
  preparePayment,
} from './wallet-page.js';
import { FrameLog } from './wallet-probes.js';

test.use({ ownSite: { kind: 'released' } });

test('record an open sale, its pending payment and an unfinished top-up', async ({
  page,
  site,
  newPhone,
}) => {
  const version = process.env.MESHPAY_RECORD;
  if (!version) throw new Error('set MESHPAY_RECORD to the name of the version');
  const { visitor, stall } = recordedKeys(site);
  const [till, desk] = [await newPhone(), await newPhone()];
  await openTill(till, stall);
  const sale = await charge(till, '1.5', 'Lemonade');

  // No request that changes state may arrive, because the test starts from the recorded site.
  const frames = new FrameLog();
  frames.loses = ({ message }) => message.type === 'transferRequest';
  await frames.intercept(page.context());
  await openWallet(page, formatLink(site.url, { kind: 'restore', seed: visitor.seed }));
  await expectBalance(page, '10.00', 'EUR');
  await preparePayment(page, sale);
  await payButton(page).click();
  await expect.poll(() => frames.lost.length).toBeGreaterThan(0);

  const { link } = JSON.parse(readFileSync(site.file('cashier-login.json'), 'utf8')) as {
    link: string;
  };
  await desk.route('**/api/desk/top-up', (route) => route.abort());
  await desk.goto(link.slice(link.indexOf('/desk')));
  await button(desk, 'Scan a visitor’s code').click();
  await desk.getByLabel('Paste a code or link').fill(formatAddress(visitor.publicKey));
  await button(desk, 'Continue').click();
  await button(desk, '4').click();
  await button(desk, 'Continue').click();
  await button(desk, 'Confirm top-up').click();
  await expectScreen(desk, 'Outcome unknown');
  // The desk marks an operation before it repeats it.
  await desk.waitForRequest('**/api/desk/top-up');

  const directory = new URL(`released/${version}/`, import.meta.url);
  mkdirSync(directory, { recursive: true });
  for (const [name, phone] of Object.entries({ wallet: page, till, desk })) {
    writeFileSync(new URL(`${name}.json`, directory), await dumpStorage(phone));
  }
});
