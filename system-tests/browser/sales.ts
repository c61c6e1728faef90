// Tills and phones for tests of whole sales. Every "Paid" that a till shows is recorded, and each
// test ends by checking that record, and all balances at every authority.
import type { Page, WebSocketRoute } from '@playwright/test';
import { FakeCamera } from './fake-camera.js';
import { type NewTerminal, type Site, expect } from './site.js';
import { charge, heading, test as base } from './till-page.js';
import {
  type TestWallet,
  button,
  expectScreen,
  openFundedWallet,
  payButton,
  preparePayment,
  shownCode,
} from './wallet-page.js';
import { equivocations, expectAccount } from './wallet-probes.js';

export const CODE_SCREEN = 'Show this code at the till';

/** A page with a camera, whose tab can be killed. */
abstract class Device {
  page!: Page;
  camera!: FakeCamera;

  protected async adopt(page: Page): Promise<void> {
    this.page = page;
    this.camera = await FakeCamera.attach(page);
  }

  /** Closes the tab without warning, and opens a new one with only what the browser has stored. */
  async killTab(): Promise<void> {
    const { pathname } = new URL(this.page.url());
    const next = await this.page.context().newPage();
    await this.page.close();
    await this.adopt(next);
    await next.goto(pathname);
  }
}

/** Runs in the page: reports each appearance of the heading "Paid". */
function reportPaid(): void {
  let wasPaid = false;
  new MutationObserver(() => {
    const isPaid = document.querySelector('h1')?.textContent === 'Paid';
    if (isPaid && !wasPaid) (globalThis as unknown as { onPaid(): void }).onPaid();
    wasPaid = isPaid;
  }).observe(document, { subtree: true, childList: true, characterData: true });
}

/** The till of a new custodial stall. */
export class Till extends Device {
  private sale = 0;
  /** The numbers of the sales for which "Paid" has appeared, and for which the test has expected it. */
  private readonly paid = { shown: new Set<number>(), expected: new Set<number>() };

  private constructor(
    private readonly site: Site,
    private readonly terminal: NewTerminal,
  ) {
    super();
  }

  static async open(site: Site, page: Page, name: string): Promise<Till> {
    const till = new Till(site, await site.addStall(name));
    await page.context().exposeFunction('onPaid', () => void till.paid.shown.add(till.sale));
    await page.context().addInitScript(reportPaid);
    await till.adopt(page);
    await page.goto(`/till#login=${till.terminal.login}`);
    await expectScreen(page, name);
    return till;
  }

  /** Starts a sale, and returns its payment request. */
  charge(amount: string): Promise<string> {
    this.sale++;
    return charge(this.page, amount);
  }

  /** Kills the tab, and opens its one open sale again. */
  async killTabInSale(): Promise<void> {
    await this.killTab();
    await expectScreen(this.page, 'Open sales');
    await this.page.getByRole('listitem').getByRole('button').click();
  }

  /** Waits for a message, and checks that the till has shown no "Paid" that it should not have. */
  async expectUnpaid(message: string): Promise<void> {
    await expect(this.page.getByRole('main')).toContainText(message);
    await expectScreen(this.page, 'Scan to pay');
    expect(this.paid.shown).toEqual(this.paid.expected);
  }

  async expectPaid(): Promise<void> {
    await expect(heading(this.page, 'Paid')).toBeVisible();
    this.paid.expected.add(this.sale);
    await expect.poll(() => this.paid.shown).toEqual(this.paid.expected);
  }

  /** Waits for "Paid", takes the code out of the picture, and goes on to the next sale. */
  async finish(): Promise<void> {
    await this.expectPaid();
    await Promise.all([this.camera.clear(), button(this.page, 'Next sale').click()]);
  }

  /** Makes a whole sale. `codeFor` returns what the customer shows for the payment request. */
  async sell(
    amount: string,
    codeFor: (request: string) => string | Promise<string>,
  ): Promise<void> {
    await this.camera.show(await codeFor(await this.charge(amount)));
    await this.finish();
  }

  /** `refunds` is the number of orders that the stall has made. */
  async expectTakings(balance: string, refunds = 0): Promise<void> {
    const account = this.site.custodialAccount(`stall-${this.terminal.stallId}`);
    await expectAccount(this.site, account, { balance, orders: refunds });
    expect(this.paid.shown).toEqual(this.paid.expected);
  }
}

/** A visitor's phone, which has seen its top-up and has then left the Wi-Fi. */
export class OfflinePhone extends Device {
  wallet!: TestWallet;
  private isOnline = true;
  private readonly sockets: WebSocketRoute[] = [];

  static async open(site: Site, page: Page, amount: string): Promise<OfflinePhone> {
    const phone = new OfflinePhone();
    await page.context().routeWebSocket(/\/relay$/, async (socket) => {
      if (!phone.isOnline) return socket.close();
      socket.connectToServer();
      phone.sockets.push(socket);
    });
    await phone.adopt(page);
    phone.wallet = await openFundedWallet(page, site, amount);
    await page.waitForFunction(() => navigator.serviceWorker.controller);
    await phone.setOnline(false);
    return phone;
  }

  async setOnline(isOnline: boolean): Promise<void> {
    this.isOnline = isOnline;
    await this.page.context().setOffline(!isOnline);
    if (!isOnline) await Promise.all(this.sockets.splice(0).map((socket) => socket.close()));
    await expect(
      this.page.getByText(isOnline ? 'Online' : 'Offline', { exact: true }),
    ).toBeVisible();
  }

  /** Confirms a payment request, and returns the order code. */
  async pay(request: string): Promise<string> {
    await preparePayment(this.page, request);
    await payButton(this.page).click();
    return this.code();
  }

  async code(screen = CODE_SCREEN): Promise<string> {
    await expectScreen(this.page, screen);
    return shownCode(this.page, 'Payment code');
  }
}

interface Fixtures {
  openCustodialTill: () => Promise<Till>;
  openPhone: (amount: string) => Promise<OfflinePhone>;
  noConflictingOrders: undefined;
}

let stalls = 0;

export const test = base.extend<Fixtures>({
  openCustodialTill: async ({ site, newPhone }, use) => {
    await use(async () => Till.open(site, await newPhone(), `Stall ${++stalls}`));
  },
  openPhone: async ({ site, newPhone }, use) => {
    await use(async (amount) => OfflinePhone.open(site, await newPhone(), amount));
  },
  // Only two orders with one sequence number can freeze an account.
  noConflictingOrders: [
    async ({ site }, use) => {
      // Other tests of the shared site freeze accounts on purpose.
      const before = await equivocations(site);
      await use(undefined);
      await site.startAll();
      expect(await equivocations(site)).toEqual(before);
    },
    { auto: true },
  ],
});
