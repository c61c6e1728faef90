import { expect, expectAccessible, test } from './site.js';
import {
  button,
  expectBalance,
  expectScreen,
  goHome,
  newAccount,
  openFundedWallet,
  openLink,
  payButton,
  payLink,
} from './wallet-page.js';

// A site.toml has one currency.
const options = '--authorities 1 --token USD:2 --token PTS:0'.split(' ');
test.use({ ownSite: { kind: 'create', options } });

test('a wallet keeps its tokens apart @https', async ({ page, site }) => {
  const payer = await openFundedWallet(page, site, '20.00');
  await site.fund(payer.address, '7', 'PTS');
  await expectBalance(page, '7', 'PTS');

  await openLink(page, `meshpay:${newAccount().address}`);
  await page.getByLabel('Amount').fill('0.05');
  await page.getByRole('radio', { name: 'PTS' }).check();
  await expect(button(page, 'Continue')).toBeDisabled();
  await page.getByLabel('Amount').fill('3');
  await expectAccessible(page);
  await button(page, 'Continue').click();
  await expect(payButton(page)).toHaveText('Pay 3 PTS');
  await payButton(page).click();

  await expectScreen(page, 'Paid');
  await goHome(page);
  await expectBalance(page, '4', 'PTS');
  await expectBalance(page, '20.00', 'USD');

  await payLink(page, `meshpay:${newAccount().address}`, { amount: '20.00' });
  // A phone's camera opens the form in a page that has not read the balance yet.
  await page.goto('about:blank');
  await openLink(page, `meshpay:${newAccount().address}`);
  await expect(page.getByRole('radio', { name: 'PTS' })).toBeChecked();
  await page.getByLabel('Amount').fill('2');
  await button(page, 'Continue').click();
  await expect(payButton(page)).toHaveText('Pay 2 PTS');
});
