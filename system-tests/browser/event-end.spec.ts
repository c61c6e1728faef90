import type { Page } from '@playwright/test';
import { formatLink } from '../../browser/client/src/index.js';
import { line } from './console-page.js';
import { typeCode } from './fake-camera.js';
import { saveScreenshot } from './layout.js';
import { expect, expectAccessible } from './site.js';
import { logIn, product, sell, test } from './till-page.js';
import {
  button,
  expectBalance,
  expectScreen,
  goHome,
  newAccount,
  openLink,
  openWallet,
} from './wallet-page.js';

const NEW_IBAN = 'DE89370400440532013000';
const PHONE = { width: 360, height: 740 };

test.use({
  ownSite: {
    kind: 'build',
    authorities: 1,
    entries: `[refunds]\ncontact = "help@festival.example"\ndeadline = 2099-08-31\nterms = "https://festival.example/terms"
[[stall]]\nname = "Bar"\nfeePercent = 10\nreturnLimit = 1\nproducts = [{ name = "Beer", price = 4, deposit = 2 }]
[[stall]]\nname = "Cups"\nfeePercent = 10\nreturnLimit = 2.5`,
  },
  viewport: PHONE,
});

async function press(page: Page, ...labels: (string | RegExp)[]): Promise<void> {
  for (const name of labels) await button(page, name).click();
}

async function inspect(page: Page, name: string): Promise<void> {
  await expectAccessible(page);
  await saveScreenshot(page, name);
}

async function enterAccount(page: Page, iban: string): Promise<void> {
  await page.getByLabel('IBAN').fill(iban);
  await page.getByLabel('Account holder').fill('A Visitor');
  await page.getByLabel('Town where you live').fill('Zürich');
}

/** A statement in which the bank has executed and returned every transfer of a bank file. */
function returnAll(bankFile: string): string {
  const transfers = bankFile.matchAll(/<EndToEndId>(.*?)<.*?<InstdAmt( Ccy=".*?">[\d.]+)</gs);
  const entries = [...transfers].flatMap(([, id, amount]) =>
    ['DBIT', 'CRDT'].map(
      (side) => `<Ntry><Amt${amount}</Amt><CdtDbtInd>${side}</CdtDbtInd><Sts>BOOK</Sts>
        <BookgDt><Dt>2027-07-20</Dt></BookgDt><NtryDtls><TxDtls><Refs><EndToEndId>${id}</EndToEndId></Refs>
        ${side === 'CRDT' ? '<RtrInf><Rsn><Cd>AC04</Cd></Rsn></RtrInf>' : ''}</TxDtls></NtryDtls></Ntry>`,
    ),
  );
  return `<Document><BkToCstmrStmt><Stmt>${entries.join('')}</Stmt></BkToCstmrStmt></Document>`;
}

test('balances are used up, cups come back, and a card is paid out from home @https', async ({
  page,
  site,
  newPhone,
}) => {
  test.setTimeout(300_000);
  const small = { viewport: PHONE };
  const [cups, phone, office] = await Promise.all([newPhone(small), newPhone(small), newPhone()]);
  const [card, account] = [await site.fundedCard('4.50'), newAccount()];
  const till = (id: string): Parameters<typeof logIn>[1] => ({
    stallId: id,
    terminalId: '',
    login: site.login(`till/${id}/1`),
    pin: '',
  });
  await site.fund(account.address, '5.00');
  await logIn(page, till('bar'), 'Bar');

  await test.step('over its return limit, the bar still sells with cups back', async () => {
    for (const name of ['Beer', 'Deposit back', 'Deposit back']) await product(page, name).click();
    await expect(page.getByText('Return limit reached. You can still sell.')).toBeVisible();
    await press(page, /^Charge 2\.00/);
    await expectScreen(page, 'Scan to pay');
    await press(page, 'Cancel sale');
  });

  await test.step('a card and a wallet pay what they have left', async () => {
    await sell(page, 'Beer');
    await typeCode(page, card.link);
    await expect(button(page, /^Take the 4\.50/)).toBeVisible();
    await inspect(page, 'card-low');
    await press(page, /^Take the 4\.50/);
    await expectScreen(page, 'Partly paid');
    await expect(page.getByRole('main')).toContainText(/Still to pay\s*1\.50/);
    await inspect(page, 'partly-paid');
    await press(page, 'The rest is paid');

    await openWallet(phone, formatLink(site.url, { kind: 'restore', seed: account.key.seed }));
    await expect(phone.getByRole('main')).toContainText('Get your money back by August 31, 2099.');
    await inspect(phone, 'wallet');
    await openLink(phone, await sell(page, 'Beer'));
    await press(phone, /^Pay only 5\.00/);
    await expect(phone.getByText(/You then still owe 1\.00/)).toBeVisible();
    await inspect(phone, 'pay-part');
    await press(phone, /^Pay 5\.00/);
    await press(page, 'The rest is paid');
    await expectScreen(phone, 'Paid');
    await goHome(phone);
    await expectBalance(phone, '0.00');
  });

  await test.step('a crew card gets money that only the organiser can take off it', async () => {
    const { link } = await site.crewCard(2);
    await office.goto(`${site.url}/console#login=${site.login()}`);
    await office.getByRole('navigation').getByText('Payouts').click();
    await press(office, 'Crew cards', 'Add money');
    await office.getByLabel('Last card').fill('2');
    await office.getByLabel('Amount for each card').fill('15');
    await inspect(office, 'crew-fund');
    await press(office, 'Continue', 'Confirm', 'Done');
    await expect
      .poll(() => site.gatewayApi('/till/card-history', { card: link.replace(/.*=/, '') }))
      .toMatchObject({ balanceUnits: '1500' });
    await openLink(phone, link);
    await expect(phone.getByText('This crew card pays only at stalls')).toBeVisible();
    await expect(button(phone, /Move|Donate/)).toHaveCount(0);
    await inspect(phone, 'crew-card');
    await press(phone, 'Close');
    await press(office, 'Take back what is left', 'Confirm', 'Done');
    await expect(office.getByRole('main')).toContainText(/Taken back\s*30\.00/);
    await inspect(office, 'crew');
    await press(office, 'Back');
  });

  await test.step('a card and a wallet donate what is left', async () => {
    const leftover = await site.fundedCard('0.70');
    await openLink(phone, leftover.link);
    await press(phone, 'Donate what is left');
    await phone.getByLabel('Code on the stub').fill(leftover.stubCode);
    await inspect(phone, 'donate-card');
    await press(phone, 'Donate', 'Back to the card');
    await expect(phone.getByRole('listitem').first()).toContainText('Donation');
    await press(phone, 'Close');

    await site.fund(account.address, '0.50');
    await expectBalance(phone, '0.50');
    await press(phone, 'Withdraw', /^Donate/);
    await expect(button(phone, 'Continue')).toBeDisabled();
    await phone.getByText(/^Everything/).click();
    await press(phone, 'Continue');
    await inspect(phone, 'donate');
    await press(phone, /^Donate 0\.50/);
    await expectScreen(phone, 'Thank you!');
    await inspect(phone, 'donated');
    await goHome(phone);
  });

  await test.step('a stall without sales takes a cup back after the end of sales', async () => {
    await logIn(cups, till('cups'), 'Cups');
    await expect(button(cups, 'Keypad')).toBeVisible();
    await inspect(cups, 'cups');
    await press(cups, 'Keypad');
    await cups.reload();
    await expect(button(cups, 'Enter an amount')).toBeVisible();
    await inspect(cups, 'keypad');
    await press(cups, 'Cups');
    await press(office, 'End sales', 'End sales', 'Done');
    await cups.reload();
    await expect(cups.getByText('You can still take cups back')).toBeVisible();
    await product(cups, 'Deposit back').click();
    await inspect(cups, 'returns');
    await press(cups, /^Pay out 2\.00/);
    await typeCode(cups, card.link);
    await press(cups, 'Pay out');
    await expectScreen(cups, 'Deposit paid out');
    await press(cups, 'Done');
    await product(cups, 'Deposit back').click({ clickCount: 2 });
    await expect(cups.getByText(/only another 0\.50/)).toBeVisible();
    await inspect(cups, 'limit');
    await office.getByRole('navigation').getByText('Overview').click();
    await office.reload();
    await expect(office.getByText(/Cups can give back only another 0\.50/)).toBeVisible();
    // The bar's account holds two deposits, the site has advanced one, and 1.20 is donated.
    await expect(office.getByRole('main')).toContainText(/Your fees and deposits\s*3\.20/);
    await office.getByRole('navigation').getByText('Payouts').click();
    await press(office, 'End cup returns', 'End cup returns', 'Done');
    await expect(product(cups, 'Deposit back')).toHaveCount(0);
  });

  await test.step('the bar pays no fee on deposits, and the organiser keeps one', async () => {
    await expect
      .poll(async () => JSON.stringify(await site.gatewayApi('/console/payouts', {})), {
        timeout: 30_000,
      })
      .not.toContain('awaitedTills');
    await expect(line(office, 'Bar')).toContainText(/9\.50\s*0\.00\s*4\.00\s*0\.55\s*4\.95/);
    await inspect(office, 'payouts');
    await press(office, 'Final report');
    await expect(office.getByText(/“Stalls” includes 4\.00.* of your cup deposits/)).toBeVisible();
    await saveScreenshot(office, 'unsettled', { fullPage: true });
    await press(office, 'Back', 'Settle all stalls', 'Settle now', 'Done', 'Final report');
    await expect(line(office, 'Cup deposits kept')).toContainText('2.00');
    await expect(line(office, 'Donations')).toContainText('1.20');
    await expect(office.getByText('Everything adds up')).toBeVisible();
    await saveScreenshot(office, 'report', { fullPage: true });
    expect(await site.gatewayApi('/console/products', {})).toMatchObject({
      products: [{ name: 'Beer', quantity: 2 }],
      total: { otherUnits: '-250' },
    });
    await press(office, 'Back', 'Unclaimed money');
    await expect(office.getByText('The refund deadline has not passed')).toBeVisible();
    await inspect(office, 'unclaimed');
  });

  const home = await newPhone(small);
  const bankFile = (digit: string): Promise<{ order: { order: string }; file: { text: string } }> =>
    site.gatewayApi('/console/bank-file', { key: digit.repeat(32) });
  await test.step('at home, no page mentions the desk', async () => {
    await site.restartWeb({ refundsOnly: true }, '/health');
    await home.goto(site.url);
    await expectScreen(home, 'Get your money back');
    await expect(home.getByRole('main')).toContainText(/August 31, 2099.*help@festival\.example/);
    await inspect(home, 'welcome');
    await press(home, 'Scan your card');
    await home.getByLabel('Paste a code or link').fill(account.address);
    await press(home, 'Continue');
    await expect(home.getByText('This is not a payment card')).toBeVisible();
    await home.getByLabel('Paste a code or link').fill(card.link);
    await press(home, 'Continue');
    await expectScreen(home, 'Your card');
    await expect(home.getByText('help@festival.example')).toBeVisible();
    await expect(home.getByRole('main')).not.toContainText('desk');
    await inspect(home, 'card');
    await press(home, 'Send the money to my bank account');
    await enterAccount(home, 'CH93 0076 2011 6238 5295 7');
    await inspect(home, 'bank');
    await press(home, 'Continue');
    await home.getByLabel('Code on the stub').fill((await site.newCard()).stubCode);
    await press(home, 'Send the money');
    await expect(home.getByRole('alert')).toContainText('This code is wrong');
    await expect(home.getByRole('main')).not.toContainText('desk');
    await inspect(home, 'stub');
    await home.getByLabel('Code on the stub').fill(card.stubCode);
    await press(home, 'Send the money');
    await expectScreen(home, 'Transfer ordered');
    await press(home, 'Back to the card');
    await expect(home.getByRole('listitem').first()).toContainText('Bank withdrawal Waiting');
  });

  await test.step('a card and a wallet enter another account after a return', async () => {
    await site.fund(account.address, '3.00');
    await phone.reload();
    await expectBalance(phone, '3.00');
    await press(phone, 'Withdraw');
    await phone.getByLabel('Everything').check();
    await enterAccount(phone, 'CH93 0076 2011 6238 5295 7');
    await press(phone, 'Continue', /^Withdraw \S/);
    await expect(phone.getByText('This can take a few days')).toBeVisible();
    await expect
      .poll(() => site.gatewayApi('/console/payouts', {}))
      .toMatchObject({ forBank: { payments: 2, units: '500' } });
    const { file } = await bankFile('a');
    expect(file.text).toMatch(/<Nm>A Visitor<\/Nm><PstlAdr><TwnNm>Z\w+rich<\/TwnNm><Ctry>CH</);
    await site.gatewayApi('/console/import-statement', { file: btoa(returnAll(file.text)) });
    expect(await bankFile('b')).toEqual({});
    const resume = (each: Page): Promise<boolean> =>
      each.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));

    await resume(home);
    await expect(home.getByRole('listitem').first()).toContainText('Returned');
    await inspect(home, 'card-returned');
    await press(home, 'Enter another account');
    await enterAccount(home, NEW_IBAN);
    await press(home, 'Continue');
    await home.getByLabel('Code on the stub').fill(card.stubCode);
    await press(home, 'Send the money', 'Back to the card');
    await expect(home.getByRole('listitem').first()).toContainText('Waiting');

    await resume(phone);
    await expectScreen(phone, 'Transfer returned');
    await goHome(phone);
    await inspect(phone, 'wallet-returned');
    await phone.getByRole('region', { name: 'Returned' }).getByRole('button').click();
    await press(phone, 'Enter another account');
    await enterAccount(phone, NEW_IBAN);
    await press(phone, 'Continue', 'Send the money');
    await expect(phone.getByText('You have entered another account')).toBeVisible();
    await expect(phone.getByRole('main')).not.toContainText('CH93');

    const again = await bankFile('c');
    expect(again.file.text.split(`<CdtrAcct><Id><IBAN>${NEW_IBAN}<`)).toHaveLength(3);
    await site.gatewayApi('/console/bank-paid', { order: again.order.order });
    await Promise.all([resume(home), resume(phone)]);
    await expect(home.getByRole('listitem').first()).toContainText('Paid out');
    await expectScreen(phone, 'Paid out');

    await phone.context().setOffline(true);
    await resume(phone);
    await expect(phone.getByText('cannot tell right now')).toBeVisible();
  });
});
