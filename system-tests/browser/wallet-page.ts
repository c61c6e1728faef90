// Drives the wallet page in English, as a visitor does. Amounts are texts such as "12.50".
import { type Locator, type Page, expect } from '@playwright/test';
import { SigningKey, formatAddress, formatLink } from '../../browser/client/src/index.js';
import type { Site } from './site.js';

export interface TestWallet {
  readonly key: SigningKey;
  readonly address: string;
}

export function newAccount(): TestWallet {
  const key = SigningKey.generate();
  return { key, address: formatAddress(key.publicKey) };
}

export function button(page: Page, name: string | RegExp): Locator {
  return page.getByRole('button', { name, exact: true });
}

export async function expectScreen(page: Page, title: string): Promise<void> {
  await expect(page.getByRole('heading', { level: 1 })).toHaveText(title);
}

/** Opens a recovery link on a phone without a wallet, and waits for the home screen. */
export async function openWallet(page: Page, restoreLink: string): Promise<void> {
  await page.goto(restoreLink);
  await button(page, 'Restore wallet').click();
  await expectScreen(page, 'Wallet');
}

/** Opens a new wallet that the gateway has credited with the amount. */
export async function openFundedWallet(
  page: Page,
  site: Site,
  amount: string,
): Promise<TestWallet> {
  const wallet = newAccount();
  await Promise.all([
    site.fund(wallet.address, amount),
    openWallet(page, formatLink(site.url, { kind: 'restore', seed: wallet.key.seed })),
  ]);
  await expectBalance(page, amount);
  return wallet;
}

/** Opens a link, or just its fragment, in the wallet's tab. */
export async function openLink(page: Page, link: string): Promise<void> {
  await page.goto(`/#${link.slice(link.indexOf('#') + 1)}`);
}

/** Leads to the confirmation. `amount` is for a link that has none, such as a stall's sticker. */
export async function preparePayment(
  page: Page,
  link: string,
  { amount }: { amount?: string } = {},
): Promise<void> {
  await openLink(page, link);
  if (amount !== undefined) {
    await page.getByLabel('Amount').fill(amount);
    await button(page, 'Continue').click();
  }
  await expectScreen(page, 'Confirm payment');
}

export function payButton(page: Page): Locator {
  return button(page, /^Pay \S/);
}

/** Pays a link, waits for "Paid", and returns to the home screen. */
export async function payLink(
  page: Page,
  link: string,
  options: { amount?: string } = {},
): Promise<void> {
  await preparePayment(page, link, options);
  await payButton(page).click();
  await expectScreen(page, 'Paid');
  await goHome(page);
}

/** Confirms a request without a connection, and returns the order code, which stays on the screen. */
export async function showOrderCode(page: Page, link: string): Promise<string> {
  await preparePayment(page, link);
  await payButton(page).click();
  await expectScreen(page, 'Show this code at the till');
  return shownCode(page, 'Payment code');
}

/** Leaves the current screen by its "Done" or "Back" button. */
export async function goHome(page: Page): Promise<void> {
  await button(page, /^(Done|Back)$/)
    .first()
    .click();
  await expectScreen(page, 'Wallet');
}

/** Waits until the home screen shows this as the current balance, not the last known one. */
export async function expectBalance(page: Page, amount: string, symbol = 'USD'): Promise<void> {
  const balance = page.getByRole('region', { name: 'Balance', exact: true });
  await expect(balance.getByText(`${amount} ${symbol}`, { exact: true })).toBeVisible();
}

/** Returns the text of the top-up code, and returns to the home screen. */
export async function walletCode(page: Page): Promise<string> {
  await button(page, 'Top up or receive').click();
  const code = await shownCode(page, 'Your wallet’s code');
  await goHome(page);
  return code;
}

/** Withdraws cash, and returns the text of the code for the desk, which stays on the screen. */
export async function withdrawCash(page: Page, amount: string): Promise<string> {
  await prepareCashWithdrawal(page, amount);
  await button(page, /^Withdraw \S/).click();
  await expectScreen(page, 'Collect your cash');
  return shownCode(page, 'Pickup code');
}

export async function prepareCashWithdrawal(page: Page, amount: string): Promise<void> {
  await button(page, 'Withdraw').click();
  await button(page, /^Cash at the desk/).click();
  await page.getByLabel('Amount').fill(amount);
  await button(page, 'Continue').click();
  await expectScreen(page, 'Confirm withdrawal');
}

export async function shownCode(page: Page, name: string): Promise<string> {
  const code = page.getByRole('img', { name });
  return (await code.getAttribute('data-text')) ?? '';
}
