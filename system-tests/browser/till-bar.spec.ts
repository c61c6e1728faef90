import { formatLink } from '../../browser/client/src/index.js';
import { FakeCamera, typeCode } from './fake-camera.js';
import { expectFits } from './layout.js';
import { expect, expectAccessible } from './site.js';
import { expectCents, logIn, product, row, sell, test } from './till-page.js';
import { button, expectScreen } from './wallet-page.js';

const PRODUCTS = [
  { name: 'Beer', priceUnits: '450', depositUnits: '200' },
  { name: 'Pretzel', priceUnits: '200' },
  { name: 'Fries <b>large</b>', priceUnits: '300' },
];

test('a bar sells two products in three taps, and takes cups back @https', async ({
  page,
  site,
  customers,
}) => {
  const [terminal, customer] = await Promise.all([site.addStall('Queue'), customers.funded('50')]);
  const { stallId } = terminal;
  await site.addProducts(stallId, PRODUCTS);
  await page.addInitScript(`window.taps = 0; addEventListener('pointerdown', () => taps++, true)`);
  await page.route('**/api/till/basket', (route) => route.abort());
  await logIn(page, terminal, 'Queue');
  const main = page.getByRole('main');

  await test.step('the next sale starts from "Paid"', async () => {
    const places = [];
    for (const [sale, names] of [
      ['Pretzel', 'Fries'],
      ['Pretzel', 'Pretzel'],
    ].entries()) {
      places.push(await product(page, 'Fries').boundingBox());
      await customers.pay(customer, await sell(page, ...names));
      await expectScreen(page, 'Paid');
      expect(await page.evaluate('taps')).toBe(3 * (sale + 1));
    }
    expect(places[1]).toEqual(places[0]);
    await expectCents(customer, 4100n);
    await expectAccessible(page);
  });

  await test.step('a basket is corrected, and the payer reads its items', async () => {
    for (const name of ['Beer', 'Beer', 'Beer', 'Deposit back']) await product(page, name).click();
    await expect(button(page, 'Open (0)')).toBeVisible();
    await expectAccessible(page);
    await expectFits(page);
    await button(page, 'Keypad').click();
    for (const key of ['1', 'Decimal separator', '2']) await button(page, key).click();
    await button(page, 'Products').click();
    await button(page, /^Basket/).click();
    await button(page, 'One less Beer').click();
    await button(page, 'Round up').click();
    await expectAccessible(page);
    const link = await sell(page);
    expect(customers.request(link)).toMatchObject({
      amount: 1300n,
      reference: '2× Beer · Other 1.20 · Deposit 4.00 · Deposit back −2.00 · Tip 0.80',
    });
    await expectAccessible(page);
    await expectFits(page);
    await customers.pay(customer, link);
    await button(page, 'Next sale').click();
  });

  await test.step('a payout whose answer is lost is confirmed after a reload', async () => {
    await product(page, 'Deposit back').click();
    await button(page, /^Pay out 2\.00/).click();
    await expectScreen(page, 'Deposit back');
    await typeCode(page, formatLink(site.url, { kind: 'address', address: customer.publicKey }));
    await expectAccessible(page);
    await expectCents(customer, 2800n);
    await page.evaluate(`{
      const send = fetch;
      fetch = (url, init) => send(url, init).then((r) => (url.endsWith('/return') ? Response.error() : r));
    }`);
    await button(page, 'Pay out').click();
    await expectScreen(page, 'Payout not confirmed');
    await expectCents(customer, 3000n);
    await page.unroute('**/api/till/basket');
    await page.reload();
    await button(page, 'Check').click();
    await expectScreen(page, 'Deposit paid out');
    await expectAccessible(page);
    await button(page, 'Done').click();
  });

  await test.step('the stored baskets reach the gateway', async () => {
    await expect
      .poll(() => site.gatewayApi('/console/products', { stall: stallId }))
      .toMatchObject({
        products: [
          { name: 'Beer', quantity: 2 },
          { name: 'Pretzel', quantity: 3 },
          { quantity: 1 },
        ],
      });
  });

  await test.step('a payment is found by its item or its payer', async () => {
    await button(page, 'Takings').click();
    // The gateway knew no basket yet, so the site advanced the deposit.
    await expect(main).toContainText(/Deposits paid out\s*[-−]2\.00 USD.*Stall’s balance\s*22\.00/);
    await expectAccessible(page);
    await page.getByLabel('Search').fill('fries');
    await expect(row(page, 'Payment')).toHaveText([/Fries <b>large<\/b> \+5\.00/]);
    await expectAccessible(page);
    await typeCode(page, formatLink(site.url, { kind: 'address', address: customer.publicKey }));
    await expect(row(page, 'Payment')).toHaveCount(3);
  });

  await test.step('one of two beers is refunded with its deposit', async () => {
    await button(page, 'Back').click();
    await button(page, 'Refunds').click();
    await expectScreen(page, 'Find a sale to refund');
    await row(page, '2× Beer').click();
    await button(page, 'Refund').click();
    await page.getByLabel('Amount to refund').fill('6');
    await expect(main).toContainText('not off the deposit');
    await button(page, 'One more Beer').click();
    await page.getByLabel('PIN').fill(`${terminal.pin}0`);
    await button(page, /^Refund 6\.50/).click();
    // Only this bar stays in view below a long basket.
    await expect(page.locator('.screen-actions')).toContainText('The PIN is wrong');
    await page.getByLabel('PIN').fill(terminal.pin);
    await expectAccessible(page);
    await button(page, /^Refund 6\.50/).click();
    await button(page, 'Done').click();
    await expectCents(customer, 3650n);
    await expect
      .poll(() => site.gatewayApi('/console/products', { stall: stallId }))
      .toMatchObject({ total: { depositUnits: '200', refundUnits: '0' } });
    await button(page, 'Back').click();
    await expectScreen(page, 'Find a sale to refund');
    await expect(row(page, 'from the sale of')).toHaveText([/^Refund.*2× Beer.*6\.50/]);
    await button(page, 'Back').click();
  });

  await test.step('the buttons follow the console, and outlast the gateway', async () => {
    await site.addProducts(stallId, [{ name: 'Cider', priceUnits: '400' }]);
    await page.evaluate(`dispatchEvent(new Event('online'))`);
    await expect(product(page, 'Cider')).toBeVisible();
    await page.route('**/api/till/*', (route) => route.abort());
    await page.reload();
    await expect(page.getByText('cards and refunds are paused')).toBeVisible();
    await sell(page, 'Cider');
    await expect(main).toContainText('Cards are paused. Phones still pay.');
  });
});

test('a card pays after its PIN, and not again by staying in view @https', async ({
  page,
  site,
}) => {
  const [terminal, card, camera] = await Promise.all([
    site.addStall('Cards'),
    site.fundedCard('10.00'),
    FakeCamera.attach(page),
  ]);
  await site.addProducts(terminal.stallId, PRODUCTS);
  await site.gatewayApi('/desk/card-pin', {
    key: 'a'.repeat(32),
    serial: card.serial,
    pin: '2468',
  });
  await logIn(page, terminal, 'Cards');
  const main = page.getByRole('main');
  async function enterPin(pin: string): Promise<void> {
    await page.getByLabel('Card PIN').fill(pin);
    await button(page, 'Pay').click();
  }

  await sell(page, 'Beer');
  await camera.show(card.link);
  await enterPin('1357');
  await expect(page.getByRole('alert')).toContainText('The PIN is wrong');
  await expectAccessible(page);
  await enterPin('2468');
  await expectScreen(page, 'Paid');
  await expect(main).toContainText('Left on the card: 3.50 USD');
  await expectAccessible(page);

  await sell(page, 'Beer');
  await expect(main).toContainText('Same card as before');
  await expectAccessible(page);
  await button(page, 'Charge this card').click();
  await expect(page.getByRole('alert')).toHaveText(
    'Not enough money on the card. Left on the card: 3.50 USD',
  );
  await expectAccessible(page);

  await button(page, 'Cancel sale').click();
  await button(page, 'Takings').click();
  await typeCode(page, card.link);
  await expect(main).toContainText('Payments from the scanned card');
  await expect(row(page, 'Payment')).toHaveText([/Beer .*\+6\.50/]);

  await test.step('a refunded part payment ends its sale, and another card pays a new one', async () => {
    const other = await site.fundedCard('10.00');
    await button(page, 'Back').click();
    await sell(page, 'Beer');
    await button(page, 'Charge this card').click();
    await button(page, /^Take the 3\.50/).click();
    await enterPin('2468');
    await expectScreen(page, 'Partly paid');
    await button(page, /refund/i).click();
    await button(page, 'Refund').click();
    await page.getByLabel('PIN').fill(terminal.pin);
    for (const name of [/^Refund 3\.50/, 'Done', 'Back']) await button(page, name).click();
    await expectScreen(page, 'Refunded');
    await button(page, 'Close sale').click();
    await expect(button(page, 'Open (0)')).toBeVisible();
    await camera.clear();
    await sell(page, 'Beer');
    await camera.show(other.link);
    await expectScreen(page, 'Paid');
    await expect(main).toContainText('Left on the card: 3.50 USD');
  });
});
