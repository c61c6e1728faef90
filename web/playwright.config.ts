import { execSync } from 'node:child_process';
import { defineConfig } from '@playwright/test';
import type { SiteOptions } from './e2e/site.js';

export default defineConfig<object, SiteOptions>({
  testDir: 'e2e',
  outputDir: 'target/browser-tests',
  // Each worker runs six JVMs, and some tests stop them.
  // Each worker has a site of its own, and much of a test's time is spent waiting.
  workers: 2,
  forbidOnly: true,
  timeout: 180_000,
  expect: { timeout: 30_000 },
  reporter: 'list',
  use: {
    viewport: { width: 390, height: 844 },
    locale: 'en-US',
    actionTimeout: 30_000,
    screenshot: 'only-on-failure',
    launchOptions: { executablePath: execSync('command -v chromium').toString().trim() },
  },
  // Tag a test @https or @demo if it applies to only one of the two modes.
  projects: [
    { name: 'https', use: { mode: 'https' }, grepInvert: /@demo/ },
    { name: 'demo', use: { mode: 'demo' }, grepInvert: /@https/ },
  ],
});
