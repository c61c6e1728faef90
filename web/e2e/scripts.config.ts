// Runs the scripts that are not part of the test suite:
//   npx playwright test -c e2e/scripts.config.ts benchmark
//   npx playwright test -c e2e/scripts.config.ts screenshots
import { defineConfig } from '@playwright/test';
import tests from '../playwright.config.js';
import type { SiteOptions } from './site.js';

export default defineConfig<object, SiteOptions>({
  ...tests,
  testDir: '.',
  testMatch: ['benchmark.ts', 'record-storage.ts', 'screenshots.ts'],
  outputDir: '../target/browser-scripts',
  timeout: 900_000,
  projects: [{ name: 'https', use: { mode: 'https' } }],
});
