import { execSync } from 'node:child_process';
import { defineConfig } from '@playwright/test';
import type { SiteOptions } from './browser/site.js';

// The headless shell is the same engine without a browser's windows, which cost much CPU time.
const CHROMIUM = execSync('command -v chromium-headless-shell || command -v chromium');

export default defineConfig<SiteOptions>({
  testDir: 'browser',
  outputDir: 'target/browser-tests',
  // Each worker has its own site, whose servers some tests stop.
  workers: 2,
  // Otherwise one worker would idle while the other finishes a long file.
  fullyParallel: true,
  forbidOnly: true,
  timeout: 180_000,
  expect: { timeout: 30_000 },
  reporter: [
    ['list'],
    ['./browser/outcome-reporter.ts'],
    ['junit', { outputFile: 'target/playwright-reports/TEST-browser.xml' }],
  ],
  use: {
    viewport: { width: 390, height: 844 },
    locale: 'en-US',
    // Spinners are drawn in software. touch.spec.ts and the story run with the animations.
    reducedMotion: 'reduce',
    actionTimeout: 30_000,
    screenshot: 'only-on-failure',
    launchOptions: { executablePath: CHROMIUM.toString().trim() },
  },
  // Tag a test @https or @demo if it applies to only one of the two modes, and @long if it is the
  // full-size repetition of another test.
  projects: [
    { name: 'all', grepInvert: /@long/ },
    { name: 'long', use: { defaultMode: 'demo' }, grepInvert: /^(?!.*@long).*@(https|demo)/ },
  ],
});
