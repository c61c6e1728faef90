import { readFileSync } from 'node:fs';
import type { Page } from '@playwright/test';
import { formatLink } from '../../browser/client/src/index.js';
import { line } from './console-page.js';
import { saveScreenshot } from './layout.js';
import { expect, expectAccessible, test } from './site.js';
import { button, expectScreen, newAccount, openWallet, withdrawCash } from './wallet-page.js';

const PHONE = { width: 360, height: 740 };
const IBAN = 'DE02120300000000202051';

test.use({
  ownSite: {
    kind: 'build',
    authorities: 1,
    organiser: 'cardTerminal = true',
    entries: '[[cashier]]\nname = "maria"\nlimit = 100',
  },
  viewport: PHONE,
});

async function press(page: Page, ...labels: (string | RegExp)[]): Promise<void> {
  for (const name of labels)
    await page.getByRole('main').getByRole('button', { name, exact: true }).click();
}

async function inspect(page: Page, name: string): Promise<void> {
  await expectAccessible(page);
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(PHONE.width);
  await saveScreenshot(page, name, { fullPage: true });
}

const signed = (dollars: number): string =>
  `<Amt Ccy="USD">${Math.abs(dollars)}</Amt><CdtDbtInd>${dollars < 0 ? 'DBIT' : 'CRDT'}</CdtDbtInd>`;
const balance = (code: string, dollars: number): string =>
  `<Bal><Tp><CdOrPrtry><Cd>${code}</Cd></CdOrPrtry></Tp>${signed(dollars)}<Dt><Dt>2020-07-20</Dt></Dt></Bal>`;
const entry = (dollars: number, details: string): string =>
  `<Ntry>${signed(dollars)}<Sts>BOOK</Sts><BookgDt><Dt>2020-07-20</Dt></BookgDt><NtryDtls><TxDtls>${details}</TxDtls></NtryDtls></Ntry>`;
const from = (name: string, text: string): string =>
  `<RltdPties><Dbtr><Nm>${name}</Nm></Dbtr></RltdPties><RmtInf><Ustrd>${text}</Ustrd></RmtInf>`;
const statement = (opening: number, closing: number, ...entries: string[]): string =>
  `<Document><BkToCstmrStmt><Stmt>${balance('OPBD', opening)}${balance('CLBD', closing)}${entries.join('')}</Stmt></BkToCstmrStmt></Document>`;

async function upload(page: Page, name: string, text: string): Promise<void> {
  await page
    .getByLabel('Choose the file')
    .setInputFiles({ name, mimeType: '', buffer: Buffer.from(text) });
  await expect(page.getByText(name)).toBeVisible();
  await press(page, 'Import');
}

test(
  'a treasurer reconciles cash and bank in the console',
  { tag: '@https' },
  async ({ page, site, newPhone }) => {
    test.setTimeout(300_000);
    await site.runAsProcesses(site.web);
    const openTab = (name: string): Promise<void> =>
      page.getByRole('navigation').getByText(name, { exact: true }).click();
    const [desk, phone] = await Promise.all([newPhone(), newPhone()]);
    await desk.setViewportSize(PHONE);
    const account = newAccount();

    await test.step('top-ups in cash and by bank card', async () => {
      await desk.goto(`/desk#login=${site.login('cashier/maria')}`);
      for (const [amount, method] of [
        ['30', 'Cash'],
        ['20', 'Bank card'],
      ] as const) {
        await press(desk, 'Scan a visitor’s code');
        await desk.getByLabel('Paste a code or link').fill(account.address);
        await press(desk, 'Continue', ...amount);
        await inspect(desk, 'keypad');
        await press(desk, method);
        await expectScreen(desk, method === 'Cash' ? 'Take the cash' : 'Charge the bank card');
        await inspect(desk, 'confirm');
        await press(desk, 'Confirm top-up', 'Done');
      }
      await press(desk, /^Your shift/, 'Close shift');
      await desk.getByLabel('Cash in the drawer').fill('29');
      await desk.getByLabel('The card terminal’s total').fill('20');
      await inspect(desk, 'close-shift');
      await press(desk, 'Close shift now');
      await expect(line(desk, 'By bank card (1), not in the drawer')).toContainText('20.00');
      await expect(line(desk, 'Difference of the card terminal')).toContainText('0.00');
    });

    await test.step('a top-up by bank card goes back on the terminal, which declines twice', async () => {
      const card = await site.newCard();
      const scanCard = async (): Promise<void> => {
        await press(desk, 'Done', 'Scan a visitor’s code');
        await desk.getByLabel('Paste a code or link').fill(card.link);
        await press(desk, 'Continue');
      };
      await scanCard();
      await press(desk, 'Top up', '9', 'Bank card', 'Confirm top-up');
      await scanCard();
      await press(desk, 'Pay out cash', /^Everything/);
      await expect(desk.getByText('Your drawer may not hold this much')).toBeVisible();
      await press(desk, 'Refund to the bank card');
      await expectScreen(desk, 'Refund on the terminal');
      await inspect(desk, 'refund');
      await press(desk, 'The terminal declined');
      await inspect(desk, 'declined');
      await press(desk, 'Put the money back');
      await expectScreen(desk, 'Money put back');
      await desk.reload();
      await expectScreen(desk, 'Money put back');
      await inspect(desk, 'put-back');

      const refund = ['Pay out cash', /^Everything.*\b9\.00/, 'Refund to the bank card'];
      await scanCard();
      await press(desk, ...refund, 'Refunded on the terminal');
      await press(desk, /Tap if declined/, 'Put the money back');
      await scanCard();
      await press(desk, ...refund, 'Refunded on the terminal', /^Your shift/, 'Close shift');
      await desk.getByLabel('The drawer is empty').check();
      await desk.getByLabel('The card terminal’s payments').fill('9');
      await desk.getByLabel('The card terminal’s refunds').fill('9');
      await press(desk, 'Close shift now');
      await expect(desk.locator('.money-large')).toHaveText('0.00 USD');
      await expect(line(desk, 'Difference of the card terminal')).toContainText('0.00');
    });

    await test.step('bank transfers need a bank account', async () => {
      await site.untilStallListHas('cashOnly');
      await openWallet(phone, formatLink(site.url, { kind: 'restore', seed: account.key.seed }));
      await button(phone, 'Withdraw').click();
      await expect(button(phone, /^Cash at the desk/)).toBeVisible();
      await expect(button(phone, /^Bank transfer/)).toHaveCount(0);
      await page.goto(`/console#login=${site.login()}`);
      await openTab('Payouts');
      await press(page, 'Your bank account');
      await page.getByLabel('IBAN').fill('DE89370400440532013000');
      await inspect(page, 'account');
      await press(page, 'Confirm', 'Done', 'End sales', 'End sales', 'Done');
      await expect
        .poll(() => page.evaluate(async () => (await fetch('/stalls.json')).text()))
        .not.toContain('cashOnly');
      await phone.reload();
    });

    await test.step('uncollected cash', async () => {
      const code = await withdrawCash(phone, '8');
      await press(page, /^Pay by hand/);
      await page.getByLabel('Cash from the safe').check();
      await expect(button(page, 'Confirm')).toBeDisabled();
      await inspect(page, 'pay');
      await page.getByLabel('Paste a code or link').fill(code);
      await press(page, 'Continue', 'Confirm');
      await expect(page.getByText('Hand out this amount from the safe now.')).toBeVisible();
      await press(page, 'Done');
      await expect(page.getByText('no bank file pays')).toHaveCount(0);
    });

    await test.step('a transfer and its statement', async () => {
      await phone.goto('/');
      await button(phone, 'Withdraw').first().click();
      await phone.getByRole('button', { name: /^Bank transfer/ }).click();
      await phone.getByLabel('Amount').fill('5');
      await phone.getByLabel('IBAN').fill(IBAN);
      await phone.getByLabel('Account holder').fill('A Visitor');
      await phone.getByLabel('Town where you live').fill('Berlin');
      await press(phone, 'Continue', /^Withdraw \S/);
      await expect(page.getByText(/wait for a file: 1/)).toBeVisible();
      await press(page, 'Create the bank file', 'Create the bank file');
      const [saved] = await Promise.all([
        page.waitForEvent('download'),
        press(page, 'Save the file'),
      ]);
      const order = readFileSync(await saved.path(), 'utf8');
      expect(order).toContain('Test Festival, MeshPay withdrawal');
      await press(page, 'Done', 'Import a statement');
      await inspect(page, 'import');
      await upload(page, 'statement.pdf', '%PDF-1.7');
      await expect(page.getByText(/download the statement from the bank/)).toBeVisible();
      await page.getByRole('button', { name: 'Back' }).last().click();
      // Close to the limit on a file's size.
      await upload(
        page,
        'statement.xml',
        statement(
          100,
          95,
          entry(-5, `<Refs>${/<EndToEndId>.*<\/EndToEndId>/.exec(order)?.[0] ?? ''}</Refs>`),
        ) + ' '.repeat(4_000_000),
      );
      await expect(line(page, 'Transfers that the bank has paid')).toContainText('1');
      await inspect(page, 'imported');
      await press(page, 'Done');
    });

    await test.step('a bank deposit and the final report', async () => {
      await openTab('Money');
      await press(page, 'Record a bank deposit');
      await page.getByLabel('Cash from the safe to the bank').check();
      await page.getByLabel(/^Amount/).fill('15');
      await inspect(page, 'deposit');
      await press(page, 'Continue', 'Confirm', 'Done');
      await openTab('Cash desk');
      await expect(page.getByText(/6\.00.* after payouts and bank deposits/)).toBeVisible();
      await inspect(page, 'drawers');
      await openTab('Payouts');
      await press(page, 'Final report');
      for (const [row, amount] of [
        ['Cash in the drawers', /−1\.00$/],
        ['At the card terminal’s provider', /\D20\.00$/],
        ['In the safe', /\D6\.00$/],
        ['In the bank account', /\D10\.00$/],
      ] as const)
        await expect(line(page, row)).toHaveText(amount);
      await inspect(page, 'report');
    });

    await test.step('a failed transfer, and entries that wait', async () => {
      await expect(page.getByText('The bank statements differ from the ledger.')).toBeVisible();
      await openTab('Payouts');
      await press(page, 'All transfers', /^Mark as failed/, 'Confirm', 'Done');
      await expect(page.getByText('Failed', { exact: true })).toBeVisible();
      await inspect(page, 'transfers');
      await openTab('Payouts');
      await press(page, 'Bank reconciliation', 'Import a statement');
      await upload(
        page,
        'later.xml',
        statement(
          95,
          90,
          entry(
            4,
            from('A Visitor', 'Account closed') + '<RtrInf><Rsn><Cd>AC04</Cd></Rsn></RtrInf>',
          ),
          entry(13, from('Main Street branch', 'Coins, less counting fee')),
          entry(7, from('Ann Miller', account.address.slice(0, -1))),
          entry(-29, from('Fair Club', 'Rent for the clubhouse')),
        ),
      );
      await expect(page.getByText(/wait for your decision: 4/)).toBeVisible();
      await press(page, 'Done', 'Book several');
      await page.getByLabel('Bank charge').check();
      await page.getByLabel('Rent for the clubhouse').check();
      await press(page, 'Book', 'Done');
      await expect(page.getByText('Your latest bookings')).toBeVisible();
      await inspect(page, 'waiting');
      await press(page, /^Undo/, 'Undo', 'Done', /^Book: .*29\.00/);
      await page.getByLabel('Split into parts').check();
      await page.getByLabel(/^Part 1/).fill('20');
      await expect(page.getByText(/The rest, .*9\.00/)).toBeVisible();
      await inspect(page, 'split');
      await press(page, 'Continue', 'Book', 'Done');
      await expect(page.getByText(/Part 2 of .*29\.00/)).toBeVisible();
      await inspect(page, 'parts');
      for (const part of [/^Book: .*20\.00/, /^Book: \D*9\.00/]) {
        await press(page, part);
        await page.getByLabel('Not the event’s money').check();
        await press(page, 'Continue', 'Book', 'Done');
      }
      await press(page, /^Book: .*4\.00/);
      await page.getByLabel('Not the event’s money').check();
      await expect(button(page, 'Continue')).toBeDisabled();
      await inspect(page, 'booked-away');
      await page.getByLabel('Payout that came back').check();
      await page.getByLabel(/Charge: .*1\.00/).check();
      await inspect(page, 'returned');
      await press(page, 'Continue', 'Book', 'Done', /^Book: .*13\.00/);
      await page.getByLabel('Cash from or for the safe').check();
      await expect(button(page, 'Continue')).toBeDisabled();
      await page.getByLabel(/^Charge/).fill('2');
      await press(page, 'Continue', 'Book', 'Done', /^Book: .*7\.00/);
      await page.getByLabel('Top-up').check();
      await page.getByLabel('The wallet’s address').fill(account.address);
      await press(page, 'Continue');
      await inspect(page, 'top-up');
      await press(page, 'Book', 'Done');
      await expect(page.getByText('The bank statements agree with the ledger.')).toBeVisible();
      await expect(line(page, 'According to the bank')).toContainText('19.00');
    });

    await test.step('unclaimed money is booked as income, and that is undone', async () => {
      await openTab('Payouts');
      await press(page, 'Unclaimed money', 'Book as income', 'Confirm', 'Done');
      await expect(page.getByRole('main')).toContainText(
        /on cards\s*([1-9][\d.]+).*as income\s*\1/,
      );
      await inspect(page, 'unclaimed');
      await press(page, 'Undo the booking', 'Confirm', 'Done');
      await expect(page.getByRole('main')).toContainText(/Booked as income\s*0\.00/);
    });

    await test.step('old information is not green', async () => {
      await openTab('Health');
      await expect(page.getByText('Gateway: running')).toBeVisible();
      await site.web.kill();
      await expect(page.getByText('The desk machine does not answer')).toBeVisible();
      await expect(page.getByText(/running|Working/)).toHaveCount(0);
      await inspect(page, 'health');
    });
  },
);
