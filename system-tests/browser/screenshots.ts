// Writes the manual's pictures of phones when docs/images/make.sh runs it.
import { fileURLToPath } from 'node:url';
import type { Locator, Page } from '@playwright/test';
import { formatAddress, parseLink } from '../../browser/client/src/index.js';
import { type Site, expect, meshpay } from './site.js';
import { charge, heading, logIn, product, sell, test as base } from './till-page.js';
import {
  button,
  expectBalance,
  expectScreen,
  newAccount,
  payButton,
  preparePayment,
} from './wallet-page.js';

const PHONE = { viewport: { width: 390, height: 664 }, reducedMotion: 'reduce' } as const;

const STYLE = `
  body { display: flex; gap: 16px; width: max-content; margin: 0; padding: 12px; }
  figure { width: 402px; margin: 0; color: #30374b; font: 600 28px system-ui, sans-serif; }
  figcaption { display: flex; align-items: center; gap: 12px; margin-bottom: 10px; }
  b { flex: 0 0 44px; border-radius: 50%; background: #c2185b; color: white; line-height: 44px; text-align: center; }
  div { position: relative; overflow: hidden; border: 6px solid #30374b; border-radius: 24px; }
  img { display: block; }
  i { position: absolute; border-radius: 12px; outline: 5px solid #c2185b; outline-offset: 2px; }`;

const MENU = [
  { category: 'Bar', colour: 'yellow', priceUnits: '450', names: ['Beer', 'Shandy', 'Cider'] },
  { category: 'Bar', colour: 'red', priceUnits: '500', names: ['Red wine', 'Rosé', 'Spritz'] },
  { category: 'Soft', colour: 'blue', priceUnits: '300', names: ['Water', 'Cola', 'Lemonade'] },
  { category: 'Hot', colour: 'green', priceUnits: '250', names: ['Coffee', 'Tea', 'Cocoa'] },
].flatMap(({ names, ...shared }) =>
  names.map((name) => ({ name, depositUnits: '200', ...shared })),
);

/** Adds a numbered screenshot to the picture, with a ring around what the reader should tap. */
type Step = (page: Page, caption: string, target?: Locator) => Promise<void>;

/** A test's steps become the picture that its title names. */
const test = base.extend<{ step: Step }>({
  step: async ({ newPhone }, use, info) => {
    const figures: string[] = [];
    await use(async (page, caption, target) => {
      await target?.click({ trial: true }); // Waits until it is enabled and in view.
      await page.mouse.move(0, 0);
      const box = await target?.boundingBox();
      const ring = box
        ? `<i style="left: ${box.x}px; top: ${box.y}px; width: ${box.width}px; height: ${box.height}px"></i>`
        : '';
      const png = (await page.screenshot({ animations: 'disabled' })).toString('base64');
      figures.push(`<figure><figcaption><b>${figures.length + 1}</b>${caption}</figcaption>
        <div><img src="data:image/png;base64,${png}">${ring}</div></figure>`);
    });
    if (info.status !== 'passed') return;
    const sheet = await newPhone({ viewport: { width: 1800, height: 800 } });
    await sheet.setContent(`<!doctype html><style>${STYLE}</style>${figures.join('')}`);
    const path = fileURLToPath(new URL(`../../docs/images/${info.title}`, import.meta.url));
    await sheet.locator('body').screenshot({ path });
  },
});

async function openBar(till: Page, site: Site, name: string): Promise<void> {
  const terminal = await site.addStall(name);
  await site.addProducts(terminal.stallId, MENU);
  await site.untilStallListHas(name);
  await logIn(till, terminal, name);
}

async function confirmation(wallet: Page, link: string, stall: string): Promise<void> {
  await preparePayment(wallet, link);
  await expect(wallet.getByText(stall)).toBeVisible();
  await expect(payButton(wallet)).toBeEnabled();
}

test('till.png', async ({ newPhone, site, customers, step }) => {
  const till = await newPhone(PHONE);
  await openBar(till, site, 'Stage Bar');
  await step(till, 'Tap the products', product(till, 'Beer'));
  for (const name of ['Beer', 'Beer']) await product(till, name).click();
  await step(till, 'Tap Charge', button(till, /^Charge /));
  const link = await charge(till, '');
  await step(till, 'Show the code');
  await customers.pay(await customers.funded('20'), link);
  await expect(heading(till, 'Paid')).toBeVisible();
  await step(till, 'Wait for Paid');
});

test('desk.png', async ({ newPhone, site, step }) => {
  const desk = await newPhone(PHONE);
  const cashier = ['cashier', 'add', 'desk-1', '--limit', '1000', '--config', site.web.config];
  await desk.goto((await meshpay<{ link: string }>('web', ...cashier)).link);
  const scan = button(desk, 'Scan a visitor’s code');
  await step(desk, 'Scan their code', scan);
  await scan.click();
  await desk.getByLabel('Paste a code or link').fill(newAccount().address);
  await button(desk, 'Continue').click();
  for (const digit of '20') await button(desk, digit).click();
  const next = button(desk, 'Continue');
  await step(desk, 'Enter the amount', next);
  await next.click();
  await step(desk, 'Count the cash', button(desk, 'Confirm top-up'));
  await button(desk, 'Confirm top-up').click();
  await expectScreen(desk, 'Topped up');
  await step(desk, 'Wait for Topped up');
});

test('wallet.png', async ({ newPhone, site, customers, step }) => {
  const [till, wallet] = await Promise.all([newPhone(PHONE), newPhone(PHONE)]);
  await openBar(till, site, 'Garden Bar');
  await wallet.goto('/');
  await step(wallet, 'Create a wallet', button(wallet, 'Create wallet'));
  await button(wallet, 'Create wallet').click();
  const code = wallet.getByRole('img', { name: 'Your wallet’s code' });
  const link = parseLink((await code.getAttribute('data-text')) ?? '', customers.committee);
  if (link.kind !== 'address') throw new Error('expected the wallet to show its address');
  await expectBalance(wallet, '0.00');
  await step(wallet, 'Top up at the desk');
  await site.fund(formatAddress(link.address), '20.00');
  await expectBalance(wallet, '20.00');
  await step(wallet, 'Save your backup', button(wallet, 'Save recovery card'));
  await confirmation(wallet, await sell(till, 'Beer'), 'Garden Bar');
  await step(wallet, 'Scan, check and pay', payButton(wallet));
});
