import { expect, type FrameLocator, type Locator, type Page } from '@playwright/test';

/** The page of `meshpay demo --web`. */
export class DemoPage {
  readonly till: FrameLocator;
  readonly wallet: FrameLocator;
  readonly verdict: Locator;

  constructor(private readonly page: Page) {
    this.till = page.frameLocator('.demo-till iframe');
    this.wallet = page.frameLocator('.demo-wallet iframe');
    this.verdict = page.locator('.demo-verdict');
  }

  /** Makes the three clicks of a sale. */
  async buy(product: string): Promise<void> {
    await this.till.locator('.till-products button').filter({ hasText: product }).click();
    await this.till.getByRole('button', { name: /^Charge / }).click();
    await this.wallet.getByRole('button', { name: /^Pay / }).click();
  }

  async expectPaid(votes: string, timeout?: number): Promise<void> {
    for (const device of [this.till, this.wallet]) {
      await expect(device.locator('h1')).toHaveText('Paid', { timeout });
    }
    await expect(this.verdict).toContainText(new RegExp(`Paid with ${votes} votes`));
  }

  async press(number: number, name: 'Start' | 'Stop'): Promise<void> {
    const authority = this.page.getByRole('group', { name: `Authority ${number}` });
    await authority.getByRole('button', { name }).click();
    await expect(authority.getByRole('button')).not.toHaveText(name);
  }

  /** Returns the tab that a link opens. */
  async follow(name: string): Promise<Page> {
    const tab = this.page.context().waitForEvent('page');
    await this.page.getByRole('link', { name }).click();
    return tab;
  }
}
