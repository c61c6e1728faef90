import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { test as base, expect, type Locator, type Page } from '@playwright/test';
import { LAUNCHER } from './server-process.js';

/** The links that `meshpay demo --web` prints, and the directory of its services. */
export type Demo = Readonly<
  Record<'till' | 'wallet' | 'desk' | 'console' | 'heldTill' | 'pin' | 'card' | 'directory', string>
>;

/** Runs `meshpay demo --web` for the tests of a worker. */
export const test = base.extend<object, { demo: Demo }>({
  demo: [
    // eslint-disable-next-line no-empty-pattern -- Playwright reads a fixture's dependencies from it.
    async ({}, use) => {
      const temporary = mkdtempSync(join(tmpdir(), 'meshpay-e2e-'));
      const demo = spawn(LAUNCHER, ['demo', '--web'], {
        stdio: ['ignore', 'pipe', 'inherit'],
        env: { ...process.env, MESHPAY_OPTS: `-Djava.io.tmpdir=${temporary}` },
      });
      const ended = once(demo, 'exit');
      try {
        const links: string[] = [];
        let pin = '';
        for await (const line of createInterface(demo.stdout)) {
          if (line.startsWith('  http://')) links.push(line.trim());
          pin = /PIN (\d+)/.exec(line)?.[1] ?? pin;
          if (line.includes('Ctrl-C')) break;
        }
        expect(links).toHaveLength(6);
        const [till = '', wallet = '', desk = '', console = '', heldTill = '', card = ''] = links;
        const folder = readdirSync(temporary).find((name) => name.startsWith('meshpay-demo-'));
        const directory = join(temporary, folder ?? '', 'committee');
        await use({ till, wallet, desk, console, heldTill, pin, card, directory });
      } finally {
        demo.kill('SIGINT');
        await ended;
        rmSync(temporary, { recursive: true, force: true });
      }
    },
    { scope: 'worker', timeout: 300_000 },
  ],
});

/** The number of sales on the console's overview. */
export function salesTile(page: Page): Locator {
  return figure(page, 'Sales');
}

export function figure(page: Page, label: string): Locator {
  return page.locator(`dt:text-is("${label}") + dd`);
}
