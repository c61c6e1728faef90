import { line } from './console-page.js';
import { createWallet } from './onboarding.js';
import { expect, test } from './site.js';
import { sell } from './till-page.js';
import { button, expectBalance, expectScreen, payLink, walletCode } from './wallet-page.js';

test('a visitor tops up at the desk and pays at a till, and the console shows the sale @story @https', async ({
  page: phone,
  newPhone,
  site,
}) => {
  const [desk, till, organiser] = await Promise.all([newPhone(), newPhone(), newPhone()]);
  await Promise.all([
    phone.goto('/'),
    desk.goto(`/desk#login=${site.login('cashier/maria')}`),
    till.goto(`/till#login=${site.login('till/coffee/1')}`),
  ]);

  await test.step('the visitor creates a wallet, and tops it up with cash', async () => {
    await createWallet(phone);
    await button(desk, 'Scan a visitor’s code').click();
    await desk.getByLabel('Paste a code or link').fill(await walletCode(phone));
    for (const name of ['Continue', '2', '0', 'Continue', 'Confirm top-up']) {
      await button(desk, name).click();
    }
    await expectScreen(desk, 'Topped up');
    await expectBalance(phone, '20.00');
  });

  await test.step('they buy two espressos', async () => {
    await expectScreen(till, 'Coffee Cart');
    await payLink(phone, await sell(till, 'Espresso', 'Espresso'));
    await expectScreen(till, 'Paid');
    await expectBalance(phone, '15.00');
  });

  await test.step('the organiser sees the sale', async () => {
    await organiser.goto(`/console#login=${site.login()}`);
    await expect(line(organiser, 'Coffee Cart').getByRole('cell')).toHaveText(['1', '5.00']);
  });
});
