// Prints the pages' load and payment times with a throttled CPU. See scripts.config.ts for the
// command. The authorities, the web node and both pages share this machine, so keep it otherwise idle.
import { availableParallelism, cpus, loadavg } from 'node:os';
import type { CDPSession, Page } from '@playwright/test';
import { formatOrderCode, signTransfer } from '../../browser/client/src/index.js';
import { CAMERA_SIZE, installCamera } from './fake-camera.js';
import { test } from './sales.js';
import { charge, heading, openTill } from './till-page.js';
import { button, goHome, openFundedWallet, payButton, preparePayment } from './wallet-page.js';

const CPU_SLOWDOWN = 4;
const LOADS = 5;
const PAYMENTS = Number(process.env.MESHPAY_PAYMENTS ?? 100);

/** The first payments run in the interpreters of freshly started JVMs, and are reported apart. */
const WARM_UP_PAYMENTS = 5;

async function throttle(page: Page): Promise<CDPSession> {
  const session = await page.context().newCDPSession(page);
  await session.send('Emulation.setCPUThrottlingRate', { rate: CPU_SLOWDOWN });
  return session;
}

/** Nearest-rank percentiles. */
function summarize(millis: readonly number[]): string {
  const sorted = [...millis].sort((a, b) => a - b);
  const at = (share: number): string =>
    `${sorted[Math.ceil(share * sorted.length) - 1]?.toFixed(0)} ms`;
  return `p50 ${at(0.5)}, p95 ${at(0.95)}, max ${at(1)} (n = ${sorted.length})`;
}

/**
 * Runs in the page. Sets `shownAt` to the time since navigation, and `shownAtEpoch` to the wall
 * clock, at the first frame with the element. Polling from Playwright would add its own delay.
 */
function stampWhenShown([selector, text]: readonly [string, string]): void {
  Object.assign(window, { shownAt: undefined });
  const observer = new MutationObserver(() => {
    const found = [...document.querySelectorAll(selector)].some((each) =>
      each.textContent?.startsWith(text),
    );
    if (!found) return;
    observer.disconnect();
    requestAnimationFrame(() =>
      Object.assign(window, { shownAt: performance.now(), shownAtEpoch: Date.now() }),
    );
  });
  observer.observe(document, { subtree: true, childList: true, characterData: true });
}

async function readStamp(page: Page, name: 'shownAt' | 'shownAtEpoch'): Promise<number> {
  await page.waitForFunction(() => Reflect.get(window, 'shownAt') !== undefined, undefined, {
    polling: 250,
  });
  return page.evaluate<number>(`window.${name}`);
}

test.beforeAll(() => {
  const machine = `${availableParallelism()} cores of ${cpus()[0]?.model}`;
  console.log(`${machine}, load ${loadavg()[0]?.toFixed(1)}, CPU throttled ${CPU_SLOWDOWN}x`);
});

// As at a site, no server shares a JVM with another.
test.beforeEach(({ site }) => site.runAsProcesses(...site.servers));

test('first load', async ({ newPhone }) => {
  for (const path of ['/', '/till', '/desk']) {
    const millis: number[] = [];
    let bytes = 0;
    for (let load = 0; load < LOADS; load++) {
      // The service worker fills its cache in the background, after the page is usable.
      const page = await newPhone({ serviceWorkers: 'block' });
      const session = await throttle(page);
      await session.send('Network.enable');
      bytes = 0;
      session.on('Network.loadingFinished', (event) => (bytes += event.encodedDataLength));
      await page.addInitScript(stampWhenShown, ['main :is(button, input)', ''] as const);
      await page.goto(path, { waitUntil: 'networkidle' });
      millis.push(await readStamp(page, 'shownAt'));
      await page.context().close();
    }
    const size = `${(bytes / 1000).toFixed(1)} kB gzipped, with headers`;
    console.log(`first load of ${path}: ${size}; usable after ${summarize(millis)}`);
  }
});

test('from the tap to "Paid"', async ({ page: till, newPhone, site }) => {
  const payer = await newPhone();
  await Promise.all([
    openTill(till),
    openFundedWallet(payer, site, `${PAYMENTS + WARM_UP_PAYMENTS}.00`),
  ]);
  const sessions = await Promise.all([till, payer].map(throttle));
  const setRate = (rate: number): Promise<unknown> =>
    Promise.all(sessions.map((each) => each.send('Emulation.setCPUThrottlingRate', { rate })));
  const millis: number[] = [];
  for (let payment = 0; payment < WARM_UP_PAYMENTS + PAYMENTS; payment++) {
    // Only the measured part is throttled, which shortens the run.
    await setRate(1);
    await preparePayment(payer, await charge(till, '1'));
    await payButton(payer).click({ trial: true });
    await till.evaluate(stampWhenShown, ['h1', 'Paid'] as const);
    await payer.evaluate(
      `addEventListener('click', () => (window.tappedAt = Date.now()), { capture: true, once: true })`,
    );
    await setRate(CPU_SLOWDOWN);
    await payButton(payer).click();
    const paidAt = await readStamp(till, 'shownAtEpoch');
    millis.push(paidAt - (await payer.evaluate<number>('window.tappedAt')));
    await setRate(1);
    await heading(payer, 'Paid').waitFor();
    await Promise.all([goHome(payer), button(till, 'Next sale').click()]);
  }
  console.log(`tap to "Paid", warm-up: ${summarize(millis.slice(0, WARM_UP_PAYMENTS))}`);
  console.log(`tap to "Paid": ${summarize(millis.slice(WARM_UP_PAYMENTS))}`);
});

/** Runs in the page. Sets `scannedAt` to the wall clock when the decoder first delivers a text. */
function stampWhenScanned(): void {
  globalThis.Worker = class extends Worker {
    constructor(url: string | URL) {
      super(url);
      this.addEventListener('message', ({ data, timeStamp }) => {
        if (data === undefined || Reflect.get(window, 'scannedAt') !== undefined) return;
        Object.assign(window, { scannedAt: Date.now() - (performance.now() - timeStamp) });
      });
    }
  };
}

for (const way of ['an offline code', 'a card']) {
  test(`from the scan of ${way} to "Paid"`, async ({ site, customers, openCustodialTill }) => {
    const till = await openCustodialTill();
    const { page, camera } = till;
    // Unlike the tests' camera, a real one does not shrink its blank frames.
    await page.addInitScript(installCamera, CAMERA_SIZE);
    await page.addInitScript(stampWhenScanned);
    await page.reload();
    const session = await throttle(page);
    const setRate = (rate: number): Promise<unknown> =>
      session.send('Emulation.setCPUThrottlingRate', { rate });
    const [fromScan, fromPicture]: [number[], number[]] = [[], []];
    for (let payment = 0; payment < WARM_UP_PAYMENTS + PAYMENTS; payment++) {
      await setRate(1);
      // Every payer is new to the till and to the gateway. An order is signed with the card's key.
      const [card, link] = await Promise.all([site.fundedCard('1.00'), till.charge('1')]);
      const { orderId: id, payee: recipient, token, amount } = customers.request(link);
      const terms = {
        id,
        recipient,
        token: token.id,
        amount,
        sequenceNumber: 0n,
        timestampMicros: 0n,
      };
      const order = signTransfer(customers.committee, card.key, terms);
      await page.evaluate(stampWhenShown, ['h1', 'Paid'] as const);
      await page.evaluate('window.scannedAt = undefined');
      await setRate(CPU_SLOWDOWN);
      const pictureAt = Date.now();
      await camera.show(way === 'a card' ? card.link : formatOrderCode(order));
      const paidAt = await readStamp(page, 'shownAtEpoch');
      fromScan.push(paidAt - (await page.evaluate<number>('window.scannedAt')));
      fromPicture.push(paidAt - pictureAt);
      await setRate(1);
      await till.finish();
    }
    console.log(`${way}, warm-up: ${summarize(fromScan.slice(0, WARM_UP_PAYMENTS))}`);
    console.log(`${way}, scan to "Paid": ${summarize(fromScan.slice(WARM_UP_PAYMENTS))}`);
    console.log(`${way}, in view to "Paid": ${summarize(fromPicture.slice(WARM_UP_PAYMENTS))}`);
  });
}
