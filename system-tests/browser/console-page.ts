import type { Locator, Page } from '@playwright/test';

export function figure(page: Page, label: string): Locator {
  return page.locator(`dt:text-is("${label}") + dd`);
}

/** The number of sales on the console's overview. */
export function salesTile(page: Page): Locator {
  return figure(page, 'Sales');
}

/** A row of a table, or a labelled figure. */
export function line(page: Page, name: string): Locator {
  return page.locator('tr, dl > div').filter({ has: page.getByText(name, { exact: true }) });
}
