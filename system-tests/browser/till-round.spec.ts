// A real bar's menu on a small phone: 40 long names in five categories, and six deposits.
import { typeCode } from './fake-camera.js';
import { expectFits } from './layout.js';
import { expect, expectAccessible } from './site.js';
import { logIn, product, row, sell, test } from './till-page.js';
import {
  button,
  expectScreen,
  openFundedWallet,
  payButton,
  preparePayment,
} from './wallet-page.js';

const PHONE = { width: 390, height: 664 };
const TABLET = { width: 1024, height: 600 };
test.use({ viewport: PHONE });

const CATEGORIES = Object.entries({
  'Bier & Radler': 'Hefeweißbier naturtrüb',
  'Wein & Sekt': 'Spätburgunder Weißherbst',
  'Alkoholfreie Getränke': 'Johannisbeersaftschorle',
  'Longdrinks & Schnäpse': 'Hugo mit Holunderblüten',
  'Heißgetränke & Snacks': 'Heiße Schokolade mit Sahne',
});
const MENU = CATEGORIES.flatMap(([category, name]) =>
  [...'12345678'].map((size) => ({ category, name: `${name} 0,${size} l`, priceUnits: '250' })),
);
const ROUND = MENU.filter((_, index) => index % 3 === 0).slice(0, 10);
const DEPOSITS = ['15', '25', '100', '200', '300', '500'].map((units) => ({ units }));

test('a seller keeps a large round in view, from the basket until it is poured @https', async ({
  page,
  site,
  newPhone,
}) => {
  const phone = await newPhone();
  const [terminal, card] = await Promise.all([
    site.addStall('Beer tent'),
    site.fundedCard('50.00'),
    openFundedWallet(phone, site, '50.00'),
  ]);
  await site.addProducts(terminal.stallId, MENU);
  // Listed deposits would appear at the other tests' tills too.
  await page.addInitScript((deposits) => {
    const send = fetch;
    window.fetch = async (url, init) => {
      const response = await send(url, init);
      if (url !== '/api/till/login') return response;
      return Response.json({ ...((await response.json()) as object), deposits });
    };
  }, DEPOSITS);
  await logIn(page, terminal, 'Beer tent');
  const main = page.getByRole('main');
  const tab = (name: string) => page.getByRole('tab', { name });
  const openTab = page.getByRole('tab', { selected: true });
  const lines = page.getByRole('region', { name: 'Items' }).getByRole('listitem');

  await test.step('all categories and deposits are in view, and tabs follow the keys', async () => {
    const controls = page.getByRole('tab').or(product(page, 'Deposit back'));
    await expect(controls).toHaveCount(11);
    for (const each of await controls.all()) await expect(each).toBeInViewport({ ratio: 0.99 });
    await openTab.press('ArrowLeft');
    await expect(tab('Heißgetränke')).toBeFocused();
    await expect(openTab).toHaveText(/^Heißgetränke/);
    await expectFits(page);
  });

  await test.step('a card shows its balance before it is charged', async () => {
    await button(page, 'Balance').click();
    await expectScreen(page, 'Card balance');
    await typeCode(page, card.link);
    await expect(main).toContainText('50.00 USD');
    await expectAccessible(page);
    await button(page, 'Done').click();
  });

  await test.step('a tablet scrolls to a new line, and a reload keeps the basket', async () => {
    await page.setViewportSize(TABLET);
    for (const { category, name } of ROUND) {
      await tab(category).click();
      await product(page, name).click();
    }
    await expect(button(page, `One more ${ROUND.at(-1)?.name}`)).toBeInViewport();
    await page.setViewportSize(PHONE);
    await button(page, /^Basket/).click();
    await button(page, /^10\s%/).click();
    await button(page, `One more ${ROUND[0]?.name}`).click();
    await expect(page.getByLabel('Tip')).toHaveValue('2.75');
    await page.reload();
    await expect(button(page, /^Charge 30\.25/)).toBeVisible();
  });

  await test.step('both screens explain a payment that the seller has gone back on', async () => {
    await preparePayment(phone, await sell(page));
    await expect(phone.getByRole('main')).toContainText(/2× Hefe.*0,4 l.*\d more items.*Tip 2\.75/);
    const cancelled = page.waitForResponse('**/api/till/cancel-sale');
    await button(page, 'Back').click();
    await cancelled;
    const link = await sell(page, ROUND.at(-1)?.name ?? '');
    await payButton(phone).click();
    await expectScreen(phone, 'Money returned');
    await expect(main).toContainText(
      /30\.25.USD was paid for a cancelled sale. It has been refunded/,
    );
    await expectFits(page);
    await preparePayment(phone, link);
    await payButton(phone).click();
  });

  await test.step('"Paid" lists the round, also on another tab', async () => {
    await expectScreen(page, 'Paid');
    await expect(openTab).toHaveText(/^Longdrinks/);
    await tab('Wein').click();
    await expect(lines).toHaveCount(ROUND.length);
    for (const each of await lines.all()) await expect(each).toBeInViewport({ ratio: 0.99 });
    await expectAccessible(page);
    await expectFits(page);
    await button(page, 'Next sale').click();
    await expect(openTab).toHaveText(/^Wein/);
  });

  await test.step('the sale’s details list it too, and a refund starts with nothing', async () => {
    await button(page, 'Refunds').click();
    await row(page, /\+33\.00/).click();
    await expect(lines).toHaveCount(ROUND.length);
    await button(page, 'Refund').click();
    await expect(button(page, 'Choose what to refund')).toBeDisabled();
    await button(page, 'Whole sale').click();
    await expect(button(page, /^Refund 33\.00/)).toBeEnabled();
  });
});
