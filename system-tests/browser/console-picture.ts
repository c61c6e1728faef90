// Writes docs/images/console.png when docs/images/make.sh runs it.
import { fileURLToPath } from 'node:url';
import { expect } from '@playwright/test';
import { salesTile } from './console-page.js';
import { demoTest as test } from './site.js';

const PICTURE = fileURLToPath(new URL('../../docs/images/console.png', import.meta.url));

test.use({ viewport: { width: 1280, height: 860 } });

test('console.png', async ({ page, demo }) => {
  await page.goto(demo.console);
  await expect(salesTile(page)).toHaveText('100');
  await expect(page.locator('.notice.tone-success')).toBeVisible();
  await expect(page.locator('.notice.tone-warning')).toHaveCount(0);
  await expect(page.getByText('Act now')).toHaveCount(0);
  await expect(page.getByText('1 machine may fail')).toBeVisible();
  await page.screenshot({ path: PICTURE, fullPage: true, animations: 'disabled' });
});
