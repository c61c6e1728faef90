// Starts the distribution's Chromium, Firefox and WebKitGTK through their WebDriver servers.
// Playwright's own Firefox and WebKit are patched builds, which Debian does not have.
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { type Server, createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { count } from './measurement.js';
import { until } from './server.js';
import { test as base } from './site.js';
import { Session } from './webdriver.js';

/** .ci/install puts geckodriver here, because Debian has no package of it. */
const GECKODRIVER = fileURLToPath(new URL('../../target/geckodriver/bin', import.meta.url));
const PATH = `${process.env.PATH}:${GECKODRIVER}`;

function find(...programs: string[]): string {
  const command = programs.map((program) => `command -v ${program}`).join(' || ');
  return spawnSync(command, { shell: true, env: { PATH }, encoding: 'utf8' }).stdout.trim();
}

interface Engine {
  driver: string;
  driverArguments?: string[];
  /** What else it needs. An engine without a headless mode needs Xvfb. */
  programs: string[];
  capabilities: (proxy: string) => object;
}

const manual = (proxy: string) => ({ proxyType: 'manual', httpProxy: proxy, sslProxy: proxy });

export const ENGINES = {
  Chromium: {
    driver: 'chromedriver',
    programs: ['chromium'],
    capabilities: (proxy) => ({
      proxy: manual(proxy),
      'goog:chromeOptions': {
        binary: find('chromium-headless-shell', 'chromium'),
        // Chromium's sandbox refuses to run as root.
        args: ['--headless', '--no-sandbox', '--disable-gpu', '--disable-dev-shm-usage'],
      },
    }),
  },
  Firefox: {
    driver: 'geckodriver',
    programs: ['firefox'],
    // The default is a fixed port.
    driverArguments: ['--websocket-port=0'],
    capabilities: (proxy) => ({
      proxy: manual(proxy),
      'moz:firefoxOptions': { args: ['-headless'] },
    }),
  },
  WebKit: {
    driver: 'WebKitWebDriver',
    programs: ['Xvfb'],
    // These are options of MiniBrowser. With `sslProxy`, WebKitGTK 2.50 speaks TLS to the proxy itself.
    capabilities: (proxy) => ({
      'webkitgtk:browserOptions': { args: ['--automation', `--proxy=http://${proxy}`] },
    }),
  },
} satisfies Record<string, Engine>;

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

async function freePort(): Promise<number> {
  const server = createServer();
  const port = await listen(server);
  await once(server.close(), 'close');
  return port;
}

/**
 * An HTTP proxy that leads to the site and nowhere else. It is the one way to resolve the site's
 * name that all engines have, and it keeps their background requests off the network.
 */
function proxyTo(site: URL): Server {
  const proxy = createServer((_, response) => response.writeHead(403).end());
  return proxy.on('connect', ({ url }, browser) => {
    if (url !== site.host) return void browser.destroy();
    browser.write('HTTP/1.1 200 OK\r\n\r\n');
    pipeline(browser, connect(Number(site.port), '127.0.0.1'), browser, () => undefined);
  });
}

/** Ends a process with its descendants, such as a driver with its browser. */
async function killGroup(leader: ChildProcess): Promise<void> {
  if (!leader.pid || leader.exitCode !== null || leader.signalCode !== null) return;
  process.kill(-leader.pid, 'SIGKILL');
  await once(leader, 'exit');
}

/** Playwright's `test` with a running site, and a new browser of the chosen engine. */
export const test = base.extend<{ engine: Engine; session: Session }>({
  engine: [ENGINES.Chromium, { option: true }],
  session: async ({ engine, site }, use, testInfo) => {
    const missing = [engine.driver, ...engine.programs].find((program) => !find(program));
    if (missing) {
      const reason = `${missing} was not found; see docs/reference/testing.md#browser-engines`;
      console.warn(`[WARNING] A browser test is skipped: ${reason}.`);
      testInfo.skip(true, reason);
    }

    // Profiles and downloads go here.
    const home = await mkdtemp(join(tmpdir(), 'meshpay-engine-'));
    const env: NodeJS.ProcessEnv = { PATH, HOME: home, TMPDIR: home, LANG: 'C.UTF-8' };
    const children: ChildProcess[] = [];
    let log = '';
    const start = (program: string, words: string[]) => {
      const child = spawn(program, words, { env, cwd: home, detached: true });
      child.stderr.on('data', (text) => (log += text));
      children.unshift(child);
      return child.stdout.resume();
    };
    const proxy = proxyTo(new URL(site.url));
    try {
      if (engine.programs.includes('Xvfb')) {
        // With -displayfd, Xvfb picks a free display, and prints its number when it is ready. It
        // listens only on an abstract socket, which leaves no file behind.
        const output = start('Xvfb', '-displayfd 1 -nolisten tcp -nolisten unix'.split(' '));
        env.DISPLAY = `:${String(await once(output, 'data')).trim()}`;
      }
      const [port, proxyAddress] = [await freePort(), `127.0.0.1:${await listen(proxy)}`];
      start(engine.driver, [`--port=${port}`, ...(engine.driverArguments ?? [])]);
      const driver = `http://127.0.0.1:${port}`;
      await until(engine.driver, () => fetch(`${driver}/status`).then(Boolean, () => false));
      count('context');
      const session = await Session.create(driver, {
        ...engine.capabilities(proxyAddress),
        acceptInsecureCerts: true,
      });
      await use(session);
      if (testInfo.status !== testInfo.expectedStatus) {
        await session.saveScreenshots(testInfo.outputPath());
      }
    } finally {
      if (testInfo.status !== testInfo.expectedStatus) await testInfo.attach('log', { body: log });
      for (const child of children) await killGroup(child);
      proxy.close();
      await rm(home, { recursive: true, force: true, maxRetries: 10 });
    }
  },
});
