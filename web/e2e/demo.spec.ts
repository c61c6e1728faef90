import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { expect, test } from '@playwright/test';
import { LAUNCHER } from './server-process.js';
import { charge, heading } from './till-page.js';
import {
  button,
  expectBalance,
  expectScreen,
  openWallet,
  payButton,
  goHome,
} from './wallet-page.js';

test('the links of "demo --web" lead to a paid till @demo', async ({ context }) => {
  const demo = spawn(LAUNCHER, ['demo', '--web'], { stdio: ['ignore', 'pipe', 'inherit'] });
  const ended = once(demo, 'exit');
  try {
    const links: string[] = [];
    for await (const line of createInterface(demo.stdout)) {
      if (line.startsWith('  http://')) links.push(line.trim());
      if (line.includes('Ctrl-C')) break;
    }
    expect(links).toHaveLength(3);
    const [tillLink = '', walletLink = '', deskLink = ''] = links;

    const site = await fetch(new URL('/site.json', tillLink));
    expect(await site.json()).toMatchObject({ reads: 'owner' });

    // One browser with three tabs, as on a reader's computer.
    const till = await context.newPage();
    await till.goto(tillLink);
    await button(till, 'Restore wallet').click();
    const code = await charge(till, '3.50');

    const wallet = await context.newPage();
    await openWallet(wallet, walletLink);
    await expectBalance(wallet, '100.00');
    await wallet.goto(code);
    await expectScreen(wallet, 'Confirm payment');
    await expect(wallet.getByText('Coffee Stall')).toBeVisible();
    await payButton(wallet).click();
    await expect(heading(till, 'Paid')).toBeVisible();
    await expectScreen(wallet, 'Paid');
    await goHome(wallet);
    await expectBalance(wallet, '96.50');

    const desk = await context.newPage();
    await desk.goto(deskLink);
    await expect(button(desk, /^Scan/)).toBeVisible();
  } finally {
    demo.kill('SIGINT');
    await ended;
  }
});
