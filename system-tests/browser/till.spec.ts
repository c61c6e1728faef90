import { readFileSync } from 'node:fs';
import type { Page } from '@playwright/test';
import { SigningKey, formatAddress } from '../../browser/client/src/index.js';
import { expect, expectAccessible } from './site.js';
import { charge, expectCents, heading, openTill, row, test } from './till-page.js';
import { button } from './wallet-page.js';

async function exportCsv(page: Page): Promise<{ name: string; lines: string[] }> {
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    button(page, 'Export CSV').click(),
  ]);
  const lines = readFileSync(await download.path(), 'utf8')
    .trim()
    .split('\r\n');
  return { name: download.suggestedFilename(), lines: lines.slice(1) };
}

/** Counts the notes that the page plays. */
async function listen(page: Page): Promise<() => Promise<number>> {
  await page.addInitScript(`{
    window.notes = 0;
    const { start } = OscillatorNode.prototype;
    OscillatorNode.prototype.start = function (when) { window.notes++; start.call(this, when); };
  }`);
  return () => page.evaluate<number>('window.notes');
}

test('open sales survive a reload, and only the paid one says "Paid" and chimes', async ({
  page,
  customers,
  mode,
}) => {
  const notes = await listen(page);
  const [customer] = await Promise.all([customers.funded('50'), openTill(page)]);
  await expectAccessible(page);
  const tea = await charge(page, '2.5', '<b>Tea</b>');
  await expect(page.getByText('Waiting for payment')).toBeVisible();
  if (mode === 'demo')
    await expect(page.getByRole('link', { name: 'Open link' })).toHaveAttribute('href', tea);
  await expectAccessible(page);
  await button(page, 'Keep open').click();
  const cake = await charge(page, '4', 'Cake');

  await page.reload();
  await expect(row(page, 'Waiting for payment')).toHaveCount(2);
  await expectAccessible(page);
  await row(page, '<b>Tea</b>').click();
  await expect(page.getByRole('img', { name: 'Payment code' })).toHaveAttribute('data-text', tea);
  await customers.pay(customer, cake);
  await expect(heading(page, 'Scan to pay')).toBeVisible();
  expect(await notes()).toBe(0);

  await customers.pay(customer, tea);
  await expect(heading(page, 'Paid')).toBeVisible();
  await expect(page.getByRole('main')).toContainText('2.50 USD');
  await expect.poll(notes).toBe(3);
  await expectAccessible(page);
  await button(page, 'Next sale').click();
  await button(page, 'Received (1)').click();
  await expect(page.getByRole('listitem')).toHaveText([/^Paid .*Cake 4\.00 USD/]);
});

test('a wrong amount, a double payment and a payment after cancelling are reported @https', async ({
  page,
  customers,
}) => {
  const [first, second, third] = await Promise.all([
    customers.funded('10'),
    customers.funded('10'),
    customers.funded('10'),
    openTill(page),
  ]);
  const link = await charge(page, '5');
  await customers.pay(first, link, 501n);
  await expect(heading(page, 'Wrong amount')).toBeVisible();
  await expect(page.getByText(/Received 5\.01.USD instead of 5\.00.USD/)).toBeVisible();
  await expectAccessible(page);
  await row(page, 'View or refund').click();
  await button(page, 'Refund').click();
  await button(page, /^Refund 5\.01/).click();
  await button(page, 'Done').click();
  await expectCents(first, 1000n);
  await button(page, 'Back').click();
  await expect(heading(page, 'Refunded')).toBeVisible();
  await button(page, 'Close sale').click();
  await expect(button(page, 'Open (0)')).toBeVisible();

  await customers.pay(second, link);
  await button(page, 'Received (1)').click();
  await row(page, 'Paid').click();
  await expect(page.getByText('paid after you cancelled it')).toBeVisible();
  await button(page, 'Next sale').click();
  await expect(button(page, 'Open (0)')).toBeVisible();

  await customers.pay(third, link);
  await button(page, 'Received (1)').click();
  await row(page, 'Paid more than once').click();
  await expect(row(page, 'View or refund')).toHaveText([/5\.00 USD/]);
  await expectAccessible(page);
});

test('refunds are paid once, and appear in the takings and the CSV file', async ({
  page,
  newPhone,
  customers,
}) => {
  const key = SigningKey.generate();
  const other = await newPhone();
  const [customer] = await Promise.all([
    customers.funded('20'),
    openTill(page, key),
    openTill(other, key),
  ]);
  await customers.pay(customer, await charge(page, '12.5', '=1+1'));
  await button(page, 'Next sale').click();
  for (const till of [page, other]) {
    await button(till, 'Takings').click();
    await row(till, 'Payment').click();
    await button(till, 'Refund').click();
  }
  await page.getByLabel('Amount to refund').fill('12.51');
  await expect(button(page, /^Refund 12\.51/)).toBeDisabled();
  await expectAccessible(page);

  for (const till of [page, other]) await till.getByLabel('Amount to refund').fill('2.50');
  await button(page, /^Refund 2\.50/).dblclick();
  await expect(heading(page, 'Refunded')).toBeVisible();
  await expectAccessible(page);
  // The second till still offers the same refund, unless it has polled in the meantime.
  await button(other, /^Refund 2\.50|^Done$/).click();
  await expect(other.getByText(/^Refunded$|^Refund 1 /)).toBeVisible();
  await expectCents(customer, 1000n);
  await other.close();

  await button(page, 'Done').click();
  await expectAccessible(page);
  await button(page, 'Back').click();
  await expect(page.getByRole('main')).toContainText(
    /10\.00 USD\s*1 payment\s*12\.50 USD\s*Refunds\s*.2\.50 USD/,
  );
  await expect(page.getByText(/Checking|May be incomplete/)).toBeHidden();
  await expectAccessible(page);
  const workbook = page.waitForEvent('download');
  await button(page, 'Export spreadsheet').click();
  expect((await workbook).suggestedFilename()).toMatch(/^takings-[\d-]+\.xlsx$/);
  const { name, lines } = await exportCsv(page);
  expect(name).toMatch(/^takings-\d{4}-\d\d-\d\d\.csv$/);
  expect(lines.map((line) => line.split(',').slice(1, 6))).toEqual([
    ['payment', '12.50', 'USD', "'=1+1", customer.address],
    ['refund', '-2.50', 'USD', "'=1+1", customer.address],
  ]);

  await row(page, 'Payment').click();
  await button(page, 'Refund').click();
  await button(page, /^Refund 10\.00/).click();
  await button(page, 'Done').click();
  await expect(page.getByText('refunded in full')).toBeVisible();
  await expect(button(page, 'Refund')).toBeHidden();
  await expectCents(customer, 2000n);
  expect(await customers.wallet(key).state()).toMatchObject({ nextSequenceNumber: 2n });
});

test('a watch-only terminal takes payments but cannot refund', async ({
  page,
  newPhone,
  customers,
  site,
}) => {
  const key = SigningKey.generate();
  const address = formatAddress(key.publicKey);
  const [customer] = await Promise.all([customers.funded('10'), openTill(page, key)]);

  // A link must not redirect the takings of a till that has a key.
  await page.goto(`/till#watch=${customer.address}`);
  await button(page, 'Back to the till').click();
  await button(page, 'Stall').click();
  await expectAccessible(page);
  await button(page, 'Sticker').click();
  await expect(page.getByRole('img', { name: 'Sticker' })).toHaveAttribute(
    'data-text',
    `${site.url}/#meshpay:${address}`,
  );
  await expectAccessible(page);
  await button(page, 'Back').click();
  await button(page, 'Add a terminal').click();
  const link = await page.getByRole('img', { name: 'Add a terminal' }).getAttribute('data-text');
  expect(link).toMatch(new RegExp(`^${site.url}/till#watch=${address}&read=[\\w-]{128}$`));

  const terminal = await newPhone();
  await terminal.goto(link ?? '');
  await expect(heading(terminal, 'Is this your stall?')).toBeVisible();
  await expectAccessible(terminal);
  await button(terminal, 'Take payments for this stall').click();
  await expect(heading(terminal, 'New sale')).toBeVisible();
  await terminal.reload();
  await customers.pay(customer, await charge(terminal, '3'));
  await expect(heading(terminal, 'Paid')).toBeVisible();
  await expectCents(customers.wallet(key), 300n);
  await button(terminal, 'Next sale').click();
  await button(terminal, 'Takings').click();
  await row(terminal, 'Payment').click();
  await expect(terminal.getByText('This terminal is watch-only')).toBeVisible();
  await expect(button(terminal, 'Refund')).toBeHidden();
});

test('without a quorum, a sale is unknown and the takings are incomplete @https', async ({
  page,
  customers,
  site,
}) => {
  const lost = site.authorities.slice(2);
  await site.runAsProcesses(...lost);
  const [customer] = await Promise.all([customers.funded('10'), openTill(page)]);
  await customers.pay(customer, await charge(page, '1'));
  await button(page, 'Next sale').click();
  const link = await charge(page, '2');
  await expect(page.getByText('Waiting for payment')).toBeVisible();

  await Promise.all(lost.map((authority) => authority.kill()));
  await page.reload();
  await row(page, 'Status unknown').click();
  await expect(page.getByText('Do not ask the customer to pay again')).toBeVisible();
  await expect(page.getByRole('main')).not.toContainText(/not paid|waiting/i);
  await expectAccessible(page);
  await button(page, 'Keep open').click();
  await button(page, 'Takings').click();
  await expect(page.getByText('May be incomplete')).toBeVisible();
  const { name, lines } = await exportCsv(page);
  expect(name).toMatch(/-incomplete\.csv$/);
  expect(lines).toEqual([expect.stringContaining(',payment,1.00,USD,')]);

  await site.startAll();
  await expect(page.getByText('May be incomplete')).toBeHidden();
  await button(page, 'Back').click();
  await button(page, 'Open (1)').click();
  await row(page, 'Waiting for payment').click();
  await customers.pay(customer, link);
  await expect(heading(page, 'Paid')).toBeVisible();
});
