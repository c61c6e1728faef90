import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { expect } from '@playwright/test';
import { test } from './measurement.js';
import { LAUNCHER } from './server-host.js';

test('the manual opens at an alert and is searchable offline @demo', async ({ page }) => {
  const server = spawn(LAUNCHER, ['docs', 'MeshPayQuorumLost', '--no-open'], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  try {
    const line = await createInterface(server.stdout)[Symbol.asyncIterator]().next();
    const url = new URL(String(line.value));
    const faults: string[] = [];
    page.on('request', (request) => {
      if (new URL(request.url()).origin !== url.origin) faults.push(request.url());
    });
    // Chromium logs each failed request and each violation of the policy as an error.
    page.on('console', (message) => message.type() === 'error' && faults.push(message.text()));
    page.on('pageerror', (error) => faults.push(error.message));

    const response = await page.goto(url.href);
    expect(response?.headers()['content-security-policy']).toContain("default-src 'self';");
    await expect(page.getByRole('heading', { name: 'MeshPayQuorumLost' })).toBeInViewport();

    await page.getByRole('button', { name: 'Search' }).click();
    const best = page.locator('a.result').first();
    for (const [query, target] of [
      ['MeshPayDiskNearlyFull', /alerts\.html#meshpaydisknearlyfull$/],
      ['meshpay_votes_total', /reference\/metrics/],
      ['restore a backup', /^\/docs\/(operate|event)\//],
    ] as const) {
      await page.getByRole('searchbox').fill(query);
      await expect(best).toHaveAttribute('href', target);
    }
    await best.click();
    await expect(page.getByRole('heading', { name: /restore/i }).first()).toBeVisible();
    expect(faults).toEqual([]);
  } finally {
    server.kill();
  }
});
