// Runs the scripts that are not part of the test suite. In system-tests/:
//   npx playwright test -c browser/scripts.config.ts benchmark
//   npx playwright test -c browser/scripts.config.ts console-scale
//   npx playwright test -c browser/scripts.config.ts console-actions
// docs/images/make.sh runs screenshots.ts and demo-pictures.ts.
// cli/packages/test-upgrade.sh runs upgrade.ts, and test-strangers.sh runs strangers.ts.
import { defineConfig } from '@playwright/test';
import tests from '../playwright.config.js';
import type { SiteOptions } from './site.js';

export default defineConfig<SiteOptions>({
  ...tests,
  testDir: '.',
  workers: 1,
  reporter: 'list',
  testMatch: [
    'benchmark.ts',
    'console-actions.ts',
    'console-scale.ts',
    'demo-pictures.ts',
    'record-storage.ts',
    'screenshots.ts',
    'strangers.ts',
    'upgrade.ts',
  ],
  outputDir: '../target/browser-scripts',
  timeout: 900_000,
  projects: [{ name: 'scripts', use: { reducedMotion: 'no-preference' } }],
});
