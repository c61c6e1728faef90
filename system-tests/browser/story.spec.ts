// The main journeys of wallet, desk, till and console, in every browser engine.
import { ENGINES, test } from './engines.js';
import { expect } from './site.js';

for (const [name, engine] of Object.entries(ENGINES)) {
  test.describe(name, { tag: '@https' }, () => {
    test.use({ engine });
    test.describe.configure({ timeout: 600_000 });

    test('a visitor tops up, pays and is refunded, and the console shows the sales', async ({
      session,
      site,
    }) => {
      const stall = `${name} Café`;
      const [terminal, cashier, card] = await Promise.all([
        site.addStall(stall),
        site.addCashier(100),
        site.fundedCard('10.00'),
      ]);
      await site.addProducts(terminal.stallId, [
        { name: 'Espresso', priceUnits: '250' },
        { name: 'Cake', priceUnits: '320' },
      ]);
      const [phone, staff] = [await session.newWindow(), await session.newWindow()];

      await test.step('the visitor creates a wallet, and confirms its recovery words', async () => {
        await phone.goto(site.url);
        await phone.click('Create wallet');
        await phone.expectText(/Balance 0\.00 USD.* Show this code/);
        await phone.click('Backup', 'Show recovery card');
        await expect.poll(() => phone.texts('.words li')).toHaveLength(24);
        const words = await phone.texts('.words li');
        await phone.click('I have saved it');
        const [, ...asked] = await phone.expectText(/Word (\d+) .*Word (\d+)/);
        for (const number of asked) await phone.type(`Word ${number}`, words[Number(number) - 1]!);
        await phone.click('Finish');
        await phone.expectText(/Balance 0\.00 USD/);
      });

      await test.step('a cashier scans the wallet, and tops it up', async () => {
        await phone.click('Top up or receive');
        await staff.goto(cashier.link);
        await staff.showToCamera(await phone.shownCode());
        await staff.click('Scan a visitor’s code', '2', '0', 'Continue', 'Confirm top-up');
        await staff.expectText(/Topped up.* 20\.00 USD/);
        await phone.click('Back|Done');
        await phone.expectText(/Balance 20\.00 USD/);
      });

      await test.step('the wallet scans a sale, and pays it', async () => {
        await staff.goto(`${site.url}/till#login=${terminal.login}`);
        await staff.click('Espresso .*', 'Espresso .*', 'Charge 5.00 USD');
        await phone.showToCamera(await staff.shownCode());
        await phone.click('Scan to pay', 'Pay 5.00 USD');
        await staff.expectText(/Paid 5\.00 USD/);
        await phone.expectText(/Paid 5\.00 USD/);
        await phone.click('Done');
        await phone.expectText(/Balance 15\.00 USD/);
      });

      await test.step('the till scans a card', async () => {
        await staff.click('Cake .*', 'Charge 3.20 USD');
        await staff.showToCamera(card.link);
        await staff.expectText(/Paid 3\.20 USD.* Left on the card: 6\.80 USD/);
        await staff.showToCamera();
      });

      await test.step('the till refunds the espressos', async () => {
        await staff.click('Next sale', 'Takings', 'Payment .*Espresso.*', 'Refund', 'Whole sale');
        await staff.type('PIN', terminal.pin);
        await staff.click('Refund 5.00 USD');
        await staff.expectText(/Refunded 5\.00 USD/);
      });

      await test.step('a reload keeps the wallet and its history', async () => {
        await phone.reload();
        await phone.expectText(/Balance 20\.00 USD/);
        await phone.click('History');
        await phone.expectText(/\+5\.00 USD.* Café.*[-−]5\.00 USD.* Top-up.*\+20\.00 USD/);
      });

      await test.step('the console shows two sales, less the refund', async () => {
        await staff.goto(`${site.url}/console#login=${site.login()}`);
        await staff.expectText(new RegExp(`${stall} 2 3\\.20 `));
      });
    });
  });
}
