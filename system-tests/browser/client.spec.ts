// The TypeScript client in Node.js against real authorities. No browser is started.
import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import client from '../../browser/client/package.json' with { type: 'json' };
import {
  Committee,
  formatAddress,
  MemoryStore,
  Relay,
  SigningKey,
  toHex,
  Wallet,
} from '../../browser/client/src/index.js';
import {
  balanceOf,
  type Environment,
  having,
  SCENARIOS,
} from '../../browser/client/test/wallet/scenarios.js';
import { test as base, expect, meshpay } from './site.js';

const BROWSER = fileURLToPath(new URL('../../browser', import.meta.url));
const run = promisify(execFile);

/** The directory that cli/packages/release.sh wrote, if its clients are to be tested. */
const RELEASE = process.env.MESHPAY_RELEASE;

/** Packs the client and installs it, without a registry. */
async function installFromCheckout(project: string): Promise<void> {
  const installed = join(project, 'node_modules/@meshpay/client');
  mkdirSync(installed, { recursive: true });
  // An outer npm exports ignore-scripts from browser/.npmrc, which would skip the package's own build.
  const pack = ['pack', '--silent', '--ignore-scripts=false', '--pack-destination', project];
  const archive = (await run('npm', pack, { cwd: join(BROWSER, 'client') })).stdout.trim();
  await run('tar', ['-xzf', join(project, archive), '-C', installed, '--strip-components=1']);
  // Only the declared dependencies are installed, from the build's copies.
  const manifest = readFileSync(join(installed, 'package.json'), 'utf8');
  const { dependencies } = JSON.parse(manifest) as { dependencies: Record<string, string> };
  for (const name of Object.keys(dependencies)) {
    mkdirSync(join(project, 'node_modules', name, '..'), { recursive: true });
    symlinkSync(join(BROWSER, 'node_modules', name), join(project, 'node_modules', name));
  }
}

async function installFromRelease(project: string, release: string): Promise<void> {
  const archive = join(release, `meshpay-client-${client.version}.tgz`);
  await run('npm', ['install', '--prefix', project, archive]);
}

const test = base.extend<{ clients: Environment }>({
  clients: async ({ site }, use) => {
    const committee = Committee.parse(site.committeeJson);
    const relays: Relay[] = [];
    await use({
      token: committee.tokens[0]!,
      open: (key = SigningKey.generate(), store = new MemoryStore()) => {
        const relay = Relay.connect(site.relayUrl, { WebSocket: site.WebSocket });
        relays.push(relay);
        return new Wallet(committee, relay, store, key, { timeoutMillis: 60_000 });
      },
      fundedKey: async (cents) => {
        const key = SigningKey.generate();
        await site.fund(formatAddress(key.publicKey), (Number(cents) / 100).toFixed(2));
        return key;
      },
    });
    for (const relay of relays) relay.close();
  },
});

// The client behaves the same in both modes, so one is enough.
test.describe('the client in Node.js', { tag: '@https' }, () => {
  for (const [name, scenario] of Object.entries(SCENARIOS)) {
    test(name, ({ clients }) => scenario(clients));
  }

  test('the documented examples pay with the packed package', async ({ site, clients }) => {
    const project = site.file('example');
    await (RELEASE ? installFromRelease(project, RELEASE) : installFromCheckout(project));

    const [key, payee] = [await clients.fundedKey(3_000n), clients.open()];
    writeFileSync(join(project, 'committee.json'), site.committeeJson);
    writeFileSync(join(project, 'seed'), key.seed);
    const env = {
      ...process.env,
      NODE_EXTRA_CA_CERTS: site.browserFiles.certificate,
      SEED: toHex(key.seed),
    };
    const runExample = async (page: string, ...args: string[]): Promise<string> => {
      const example = /```js\n(.*?)```/s.exec(readFileSync(join(BROWSER, page), 'utf8'))?.[1] ?? '';
      expect(example.split('\n').filter(Boolean).length).toBeLessThanOrEqual(10);
      const script = example.replace('wss://pay.example.org/relay', site.relayUrl);
      writeFileSync(join(project, 'pay.mjs'), script);
      return (await run('node', ['pay.mjs', ...args], { cwd: project, env })).stdout;
    };
    const pay = (): Promise<string> =>
      runExample('../docs/build/typescript.md', site.relayUrl, payee.address);

    expect(await pay()).toBe(`paid from ${formatAddress(key.publicKey)}\n`);
    expect(await runExample('client/README.md', payee.address)).toBe('paid\n');
    expect(await pay()).toMatch(/^refused the balance does not cover/);
    expect(await balanceOf(payee)).toBe(2_500n);
  });

  // The checkout's own Java client is tested by PayingProgramTest.
  if (RELEASE) {
    test('the Java example pays with the packed library', async ({ site, clients }) => {
      const [wallet, payee] = [site.file('java.wallet'), clients.open()];
      const { address } = await meshpay<{ address: string }>(
        'wallet',
        'create',
        '--wallet',
        wallet,
      );
      await site.fund(address, '20.00');
      const { MESHPAY_JAVA = 'java', MESHPAY_CLIENT_CLASS_PATH = '' } = process.env;
      const source = join(
        BROWSER,
        '../client/src/test/java/io/meshpay/client/example/PayingProgram.java',
      );
      const payment = [wallet, site.committeeFile, payee.address, '12.50 USD'];
      const { stdout } = await run(MESHPAY_JAVA, [
        '-cp',
        MESHPAY_CLIENT_CLASS_PATH,
        source,
        ...payment,
      ]);
      expect(stdout).toMatch(/^meshpay-receipt:/);
      expect(await balanceOf(payee)).toBe(1_250n);
    });
  }

  test('a withdrawal is cancelled while the gateway is down', async ({ site, clients }) => {
    await site.runAsProcesses(site.gateway);
    const key = await clients.fundedKey(100n);
    await site.gateway.kill();
    const wallet = clients.open(key);
    const withdrawal = wallet.withdraw({ to: 'cash', token: clients.token, amount: 40n });
    await expect.poll(async () => (await wallet.pending()).withdrawal?.amount).toBe(40n);
    const cancellation = wallet.cancelWithdrawal();
    await site.gateway.start();
    having('voided', await cancellation);
    having('voided', await withdrawal);
    expect(await balanceOf(wallet)).toBe(100n);
  });
});
