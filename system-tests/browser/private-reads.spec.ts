import {
  Account,
  MemoryStore,
  ReadKey,
  SigningKey,
  formatLink,
} from '../../browser/client/src/index.js';
import { expect, expectAccessible } from './site.js';
import { charge, heading, test } from './till-page.js';
import { button } from './wallet-page.js';

test('a terminal from a public site gets a read key when the site turns private @https', async ({
  page,
  newPhone,
  site,
  customers,
}) => {
  const { committee, relay } = customers;
  const codeOf = (key: SigningKey): string =>
    formatLink('', { kind: 'watch', address: key.publicKey, readKey: ReadKey.of(committee, key) });
  const stall = SigningKey.generate();
  const keylessCode = formatLink('', { kind: 'watch', address: stall.publicKey });
  const stranger = new Account(committee, relay, new MemoryStore(), stall.publicKey, {
    timeoutMillis: 1_000,
  });
  const customer = await customers.funded('10');
  await site.restartWeb({ 'privacy.reads': 'public' });
  await page.goto(keylessCode);
  await button(page, 'Take payments for this stall').click();
  const sale = await charge(page, '3');
  await expect.poll(() => stranger.state()).toMatchObject({ status: 'known' });
  await site.restartWeb({ 'privacy.reads': 'owner' });
  await customers.pay(customer, sale);
  expect(await stranger.state()).toEqual({ status: 'unknown' });

  await expect(heading(page, 'Scan the stall’s code again')).toBeVisible();
  await expectAccessible(page);
  await page.goto(codeOf(SigningKey.generate()));
  await expect(page.getByText('This is not the code of this stall.')).toBeVisible();
  await page.goto(codeOf(stall));
  await button(page, 'Continue with this code').click();
  await expect(page.getByRole('listitem')).toHaveText([/Paid/]);

  const newTerminal = await newPhone();
  await newTerminal.goto(keylessCode);
  await expect(newTerminal.getByText('This code cannot show the stall’s payments.')).toBeVisible();
});
