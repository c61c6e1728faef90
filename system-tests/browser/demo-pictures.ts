// Writes console.png and demo.png in docs/images when docs/images/make.sh runs it.
import { fileURLToPath } from 'node:url';
import { expect } from '@playwright/test';
import { salesTile } from './console-page.js';
import { DemoPage } from './demo-page.js';
import { demoTest as test } from './site.js';

const picture = (name: string): string =>
  fileURLToPath(new URL(`../../docs/images/${name}`, import.meta.url));

test.use({ viewport: { width: 1280, height: 860 } });

test('console.png', async ({ page, demo }) => {
  await page.goto(demo.console);
  await expect(salesTile(page)).toHaveText('100');
  await expect(page.locator('.notice.tone-success')).toBeVisible();
  await expect(page.locator('.notice.tone-warning')).toHaveCount(0);
  await expect(page.getByText('Act now')).toHaveCount(0);
  await expect(page.getByText('1 machine may fail')).toBeVisible();
  await page.screenshot({ path: picture('console.png'), fullPage: true, animations: 'disabled' });
});

test('demo.png', async ({ page, demo }) => {
  const stage = new DemoPage(page);
  await page.goto(demo.page);
  await stage.buy('Beer');
  await stage.expectPaid('4 of 4');
  await stage.till.getByRole('button', { name: 'Next sale' }).click();
  for (const name of [/^Spritz/, /^Pretzel/])
    await stage.till.getByRole('button', { name }).click();
  await page.mouse.move(0, 0);
  await page.screenshot({ path: picture('demo.png'), animations: 'disabled' });
});
