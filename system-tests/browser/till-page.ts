import type { Locator, Page } from '@playwright/test';
import {
  Committee,
  MemoryStore,
  type PaymentRequest,
  Relay,
  SigningKey,
  Wallet,
  formatAddress,
  formatLink,
  parseLink,
} from '../../browser/client/src/index.js';
import { type NewTerminal, type Site, expect, test as base } from './site.js';
import { button, expectScreen } from './wallet-page.js';

export const heading = (page: Page, name: string): Locator =>
  page.getByRole('heading', { name, exact: true });
export const row = (page: Page, text: string | RegExp): Locator =>
  page.getByRole('listitem').filter({ hasText: text }).getByRole('button');

/** Sets up a till from a recovery link, and waits for its keypad. */
export async function openTill(page: Page, key: SigningKey = SigningKey.generate()): Promise<void> {
  await page.goto(formatLink('', { kind: 'restore', seed: key.seed }, '/till'));
  await button(page, 'Restore wallet').click();
  await expect(button(page, 'Enter an amount')).toBeVisible();
}

export async function logIn(page: Page, terminal: NewTerminal, stall: string): Promise<void> {
  await page.goto(`/till#login=${terminal.login}`);
  await expectScreen(page, stall);
}

export const product = (page: Page, name: string): Locator =>
  page.locator('.till-products button').filter({ hasText: name });

/** Starts a sale from product buttons, and returns the link in its QR code. */
export async function sell(page: Page, ...names: string[]): Promise<string> {
  for (const name of names) await product(page, name).click();
  return charge(page, '');
}

/** A new till opens on the cups if another test has added a deposit to the shared site. */
async function showKeypad(page: Page): Promise<void> {
  const tool = button(page, 'Keypad');
  await tool.or(button(page, '1')).waitFor();
  if (await tool.isVisible()) await tool.click();
}

/** Starts a sale on the keypad, and returns the link in its QR code. */
export async function charge(page: Page, amount: string, description = ''): Promise<string> {
  if (amount !== '') await showKeypad(page);
  for (const key of amount) await button(page, key === '.' ? 'Decimal separator' : key).click();
  if (description !== '') await page.getByLabel('Description').fill(description);
  await button(page, /^Charge /).click();
  return (await page.getByRole('img', { name: 'Payment code' }).getAttribute('data-text')) ?? '';
}

/** Wallets that pay from Node, which is much cheaper than a second browser page. */
export class Customers {
  readonly committee: Committee;
  readonly relay: Relay;

  constructor(private readonly site: Site) {
    this.committee = Committee.parse(JSON.parse(site.committeeJson));
    this.relay = Relay.connect(site.relayUrl, { WebSocket: site.WebSocket });
  }

  async fundedKey(amount: string): Promise<SigningKey> {
    const key = SigningKey.generate();
    await this.site.fund(formatAddress(key.publicKey), amount);
    return key;
  }

  wallet(key: SigningKey): Wallet {
    return new Wallet(this.committee, this.relay, new MemoryStore(), key);
  }

  async funded(amount: string): Promise<Wallet> {
    return this.wallet(await this.fundedKey(amount));
  }

  request(link: string): PaymentRequest {
    const parsed = parseLink(link, this.committee);
    if (parsed.kind !== 'request') throw new Error(`expected a payment request: ${link}`);
    return parsed.request;
  }

  /** Pays a till's code, with another amount if one is given. */
  async pay(wallet: Wallet, link: string, otherAmount?: bigint): Promise<void> {
    const { payee, token, amount, orderId } = this.request(link);
    const result = await wallet.pay({
      to: payee,
      token,
      amount: otherAmount ?? amount,
      id: orderId,
    });
    expect(result).toMatchObject({ status: 'paid', confirmed: true });
  }
}

/** Waits until a quorum reports this balance, in cents. */
export async function expectCents(wallet: Wallet, balance: bigint): Promise<void> {
  await expect.poll(() => wallet.state()).toMatchObject({ balances: [{ balance }], frozen: false });
}

export const test = base.extend<{ customers: Customers }>({
  customers: async ({ site }, use) => {
    const customers = new Customers(site);
    await use(customers);
    customers.relay.close();
  },
});
