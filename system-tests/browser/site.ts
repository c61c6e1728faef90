// The sites that the browser tests run against, and the fixtures that start them.
//
// The tests of a worker share one site. They use new accounts and stalls, and may stop its servers
// or change its web.toml: the fixture undoes both before the next test.
// A test that reads a site's totals, or changes its committee, asks for `ownSite`.
import { execFileSync, spawn } from 'node:child_process';
import { X509Certificate, createHash, createHmac, randomInt, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import {
  type BrowserContext,
  type BrowserContextOptions,
  type Page,
  expect,
  request,
} from '@playwright/test';
import { WebSocket } from 'ws';
import { SigningKey, formatAddress } from '../../browser/client/src/index.js';
import { writeCameraFile } from './fake-camera.js';
import { count, test as base } from './measurement.js';
import { expectAccessible } from './layout.js';
import { LAUNCHER, meshpay, runCommand } from './server-host.js';
import { Server, type Settings, until } from './server.js';

export { expect, expectAccessible, meshpay };

/** `https` is a secure origin with a certificate; `demo` is plain HTTP, an insecure origin. */
export type Mode = 'https' | 'demo';

export type SiteSource =
  /** `site build`. `entries` are appended to site.toml, and `organiser` replaces that table's IBAN. */
  | { kind: 'build'; authorities: number; entries?: string; organiser?: string }
  /** `committee create`, for what site.toml cannot describe. It has no custodial accounts. */
  | { kind: 'create'; options: string[]; launcher?: string; reads?: 'public' }
  /** The data that release 0.0.3 wrote. The README next to it lists the accounts. */
  | { kind: 'released' };

const SHARED_SITE: SiteSource = {
  kind: 'build',
  authorities: 4,
  entries: `[[cashier]]\nname = "maria"\nlimit = 100
[[stall]]\nid = "coffee"\nname = "Coffee Cart"\nfeePercent = 5
products = [{ name = "Espresso", price = 2.50 }]`,
};

const HOST = 'pay.meshpay.test';
const RELEASED = '../src/test/resources/released/0.0.3/committee.zip';
const RELEASED_FIRST_PORT = 28_600;

/** `committee create` puts the web node 200 ports after the first authority. */
const PORTS_PER_SITE = 210;
const CARDS_PER_PRINT = 20;
const START_MILLIS = 240_000;

/** A new stall's first till. Its link is `/till#login=CODE`. */
export type NewTerminal = Readonly<Record<'stallId' | 'terminalId' | 'login' | 'pin', string>>;

/** An account whose key the gateway keeps. */
export type CustodialAccount = Readonly<{ key: SigningKey; address: string }>;

type PrintedCard = Readonly<Record<'serial' | 'link' | 'stubCode' | 'address', string>>;
export type TestCard = PrintedCard & CustodialAccount & { readonly digits: string };

const newRequestKey = (): string => randomUUID().replaceAll('-', '');
const newDirectory = (): string => fs.mkdtempSync(join(tmpdir(), 'meshpay-browser-'));

/** What a worker's Chromium is started with. It outlasts the worker's sites. */
type BrowserFiles = Readonly<Record<'certificate' | 'key' | 'camera', string>>;

function siteToml(
  files: BrowserFiles,
  firstPort: number,
  authorities: number,
  organiser = 'iban = "DE89370400440532013000"',
): string {
  const machines = Array.from({ length: authorities }, (_, i) => {
    const more = i === 0 ? ', "gateway", "desk", "access-point"' : '';
    return `[[machine]]\nname = "machine-${i + 1}"\nroles = ["authority"${more}]\n`;
  });
  // No business day ends during a test.
  const hour = String((new Date().getUTCHours() + 12) % 24).padStart(2, '0');
  return `[event]
name = "Test Festival"
currency = "USD"
country = "US"
timeZone = "UTC"
businessDayStart = "${hour}:00"
balanceCap = 300
[web]
domain = "${HOST}"
certificate = "${files.certificate}"
key = "${files.key}"
[organiser]
name = "Test Festival"
${organiser}
logins = ["organiser", "treasurer"]
readOnlyLogins = ["auditor"]
[network]
link = "loopback"
firstPort = ${firstPort}
${machines.join('')}`;
}

/** Writes the directories of a site's services, such as `authority-1`, into one directory. */
async function install(source: SiteSource, cwd: string, files: BrowserFiles): Promise<void> {
  const firstPort = await freeFirstPort();
  const run = (program: string, ...words: string[]): unknown =>
    execFileSync(program, words, { cwd, stdio: 'pipe' });
  switch (source.kind) {
    case 'build': {
      const toml =
        siteToml(files, firstPort, source.authorities, source.organiser) + (source.entries ?? '');
      fs.writeFileSync(join(cwd, 'site.toml'), toml);
      await runCommand(['site', 'build', '--dir', cwd]);
      // The manifest that stays is the last one, and the site's commands need the gateway's.
      for (let i = source.authorities; i > 0; i--) run('unzip', '-o', `bundles/machine-${i}.zip`);
      break;
    }
    case 'create': {
      const words = `committee create --gateways 1 --web 1 --base-port ${firstPort}`.split(' ');
      await runCommand([...words, '--dir', cwd, ...source.options], source.launcher);
      break;
    }
    case 'released':
      run('unzip', fileURLToPath(new URL(RELEASED, import.meta.url)));
      fs.cpSync(join(cwd, 'net'), cwd, { recursive: true });
      for (const name of fs.readdirSync(cwd, { recursive: true, encoding: 'utf8' })) {
        if (!/(\.toml|committee(\.json)?)$/.test(name)) continue;
        const text = fs.readFileSync(join(cwd, name), 'utf8');
        const move = (port: string): string => `${Number(port) - RELEASED_FIRST_PORT + firstPort}`;
        fs.writeFileSync(join(cwd, name), text.replace(/(?<=:|port = )28[678]\d\d\b/g, move));
      }
  }
  run('chmod', '-R', 'go=', '.');
}

/** Authorities, a gateway and a web node on loopback. */
export class Site {
  readonly authorities: Server[];
  readonly gateway: Server;
  readonly web: Server;

  /** The web node's copy, which follows a committee change. */
  readonly committeeFile: string;

  private mode: Mode = 'https';
  private readonly webPort: string;
  private readonly installedWebSettings: string;
  private readonly cards = this.printCards();

  /** Installs a site. {@link start} runs it. */
  static async install(source: SiteSource, browserFiles: BrowserFiles): Promise<Site> {
    count('site');
    const directory = newDirectory();
    await install(source, directory, browserFiles);
    return new Site(source, directory, browserFiles);
  }

  private constructor(
    source: SiteSource,
    readonly directory: string,
    readonly browserFiles: BrowserFiles,
  ) {
    const launcher = source.kind === 'create' ? source.launcher : undefined;
    const server = (command: string, name = `${command}-1`): Server =>
      new Server(command, this.file(`${name}/${command}.toml`), launcher);
    const names = fs.readdirSync(this.directory).filter((name) => /^authority-\d$/.test(name));
    this.authorities = names.sort().map((name) => server('authority', name));
    this.gateway = server('gateway');
    this.web = server('web');
    this.webPort = this.web.setting('http.port');
    this.committeeFile = join(this.web.config, '..', this.web.setting('committee'));
    if (source.kind === 'build') {
      // Tills reach the gateway over TLS, as they do through any other machine than the desk.
      const url = `https://127.0.0.1:${this.gateway.setting('tls.port')}`;
      this.web.edit({ 'gateway.url': url, 'gateway.certificate': '../keys/gateway.pem' });
    } else {
      this.web.edit({ 'privacy.reads': (source.kind === 'create' && source.reads) || 'owner' });
    }
    this.installedWebSettings = fs.readFileSync(this.web.config, 'utf8');
  }

  file(name: string): string {
    return join(this.directory, name);
  }

  get gatewayWallet(): string {
    return this.file('gateway-1/gateway.wallet');
  }

  /** Gives the web node the usual settings of a mode, and starts whatever is not running. */
  async start(mode: Mode): Promise<void> {
    this.mode = mode;
    const before = fs.readFileSync(this.web.config, 'utf8');
    fs.writeFileSync(this.web.config, this.installedWebSettings);
    // "site build" allows plain HTTP only for localhost, which browsers take for a secure origin.
    const tls = mode === 'https' ? this.browserFiles : undefined;
    const { url } = this;
    this.web.edit({ url, demo: !tls, 'tls.certificate': tls?.certificate, 'tls.key': tls?.key });
    if (fs.readFileSync(this.web.config, 'utf8') !== before) await this.web.stop();
    await this.startAll();
  }

  async startAll(): Promise<void> {
    await Promise.all([...this.authorities, this.gateway].map((server) => server.start()));
    // A web node that starts before the gateway has no stalls until its next poll.
    await this.web.start();
  }

  /** Moves the servers that a test kills or pauses into processes. Call it before they are used. */
  async runAsProcesses(...servers: Server[]): Promise<void> {
    await Promise.all(servers.map((server) => server.becomeProcess()));
    await this.startAll();
  }

  /** Restarts the web node with other settings, until the end of the test. */
  async restartWeb(settings: Settings, probe?: '/health'): Promise<void> {
    await this.web.stop();
    this.web.edit(settings);
    await this.web.start(probe);
  }

  get servers(): Server[] {
    return [...this.authorities, this.gateway, this.web];
  }

  /** The origin that browsers open. */
  get url(): string {
    return `${this.mode === 'https' ? 'https' : 'http'}://${HOST}:${this.webPort}`;
  }

  /** The relay's URL for clients in Node, which connect with {@link WebSocket}. */
  get relayUrl(): string {
    return `${this.url.replace('http', 'ws').replace(HOST, '127.0.0.1')}/relay`;
  }

  get committeeJson(): string {
    return fs.readFileSync(this.committeeFile, 'utf8');
  }

  /** A WebSocket class for Node that trusts this site's certificate. */
  get WebSocket(): typeof globalThis.WebSocket {
    const ca = fs.readFileSync(this.browserFiles.certificate);
    return class extends WebSocket {
      constructor(url: string) {
        super(url, { ca });
      }
    } as unknown as typeof globalThis.WebSocket;
  }

  /** Returns the code of a printed login, such as `till/coffee/1`. */
  login(name = 'organiser/organiser'): string {
    const json = fs.readFileSync(this.file('keys/logins.json'), 'utf8');
    const { logins } = JSON.parse(json) as { logins: { name: string; code: string }[] };
    return logins.find((each) => each.name === name)!.code;
  }

  /** Calls the gateway's HTTP API: GET, or POST if there is a body. */
  async gatewayApi<T>(path: string, body?: object): Promise<T> {
    const token = fs.readFileSync(this.file('gateway-1/token'), 'utf8').trim();
    const response = await fetch(this.gateway.statusUrl + path, {
      headers: { Authorization: `Bearer ${token}`, 'X-Caller': 'organiser' },
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
    });
    if (!response.ok) throw new Error(`${path}: ${response.status} ${await response.text()}`);
    return (await response.json()) as T;
  }

  /** Adds a cashier as the console does. The limit is in USD. */
  async addCashier(limit: number): Promise<{ name: string; link: string }> {
    const name = `anna-${randomUUID().slice(0, 6)}`;
    const baseURL = this.url.replace(HOST, '127.0.0.1');
    const api = await request.newContext({ baseURL, ignoreHTTPSErrors: true });
    const response = await api.post('/api/console/add-cashier', {
      headers: { Authorization: `Bearer ${this.login()}` },
      data: { key: newRequestKey(), name, limitUnits: `${100 * limit}` },
      failOnStatusCode: true,
    });
    const { code } = (await response.json()) as { code: string };
    await api.dispose();
    return { name, link: `${this.url}/desk#login=${code}` };
  }

  /** Adds a custodial stall with these settings of `add-stall`, and waits until the node has it. */
  async addStall(name: string, settings: object = {}): Promise<NewTerminal> {
    const stall = { key: newRequestKey(), name, refundLimitUnits: '5000', ...settings };
    const terminal = await this.gatewayApi<NewTerminal>('/console/add-stall', stall);
    await this.untilStallListHas(JSON.stringify(name));
    return terminal;
  }

  /** Adds products to a stall's price list. A till gets them when it logs in. */
  async addProducts(
    stallId: string,
    products: readonly { name: string; priceUnits: string; depositUnits?: string }[],
  ): Promise<void> {
    for (const product of products) {
      const after = { depositUnits: '0', ...product };
      await this.gatewayApi('/console/edit-product', { stallId, after });
    }
  }

  /** Returns a blank card from `site cards`. */
  async newCard(): Promise<TestCard> {
    const card = (await this.cards.next()).value;
    const { key } = this.custodialAccount(`card-${card.serial}`);
    return { ...card, key, digits: card.link.replace(/.*=/, '') };
  }

  private async *printCards(): AsyncGenerator<PrintedCard, never> {
    const words = ['site', 'cards', '--dir', this.directory, '--count', `${CARDS_PER_PRINT}`];
    for (;;) yield* (await meshpay<{ cards: PrintedCard[] }>(...words)).cards;
  }

  async crewCard(number: number): Promise<PrintedCard> {
    const words = ['site', 'cards', '--dir', this.directory, '--crew', `${number}-${number}`];
    return (await meshpay<{ cards: [PrintedCard] }>(...words)).cards[0];
  }

  async fundedCard(amount: string): Promise<TestCard> {
    const card = await this.newCard();
    await this.fund(card.address, amount);
    return card;
  }

  /**
   * Derives the key of `stall-ID` or `card-SERIAL`, as CustodialKeys does. No command reveals it, and
   * the relay needs it before it asks each authority about the account.
   */
  custodialAccount(name: string): CustodialAccount {
    const secret = fs.readFileSync(this.file('keys/site.secret'), 'utf8').trim().slice(-64);
    const mac = createHmac('sha256', Buffer.from(secret, 'hex'));
    const seed = mac.update(`MeshPay site account\0${name}`).digest();
    const key = SigningKey.fromSeed(new Uint8Array(seed));
    return { key, address: formatAddress(key.publicKey) };
  }

  /** Waits until the web node's copy of the gateway's stall list contains a text. */
  async untilStallListHas(text: string): Promise<void> {
    const copy = this.file('web-1/site-stalls.json');
    await until(`the stall list to contain ${text}`, () =>
      Promise.resolve(fs.existsSync(copy) && fs.readFileSync(copy, 'utf8').includes(text)),
    );
  }

  /** Credits an amount such as `"12.50"`, and waits until it has been paid on the mesh. */
  async fund(address: string, amount: string, token = 'USD'): Promise<void> {
    const id = randomUUID();
    await this.gatewayApi('/credits', { id, address, amount, token });
    await until('the credit to be paid', async () => {
      return (await this.gatewayApi<{ status: string }>(`/credits/${id}`)).status === 'paid_out';
    });
  }

  async close(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.stop()));
    fs.rmSync(this.directory, { recursive: true, force: true });
  }
}

/**
 * Picks a block of ports below those of the Java tests (15310 and up) and of the kernel. No block
 * puts its web node on port 10080, which browsers refuse (Fetch Standard, "Port blocking").
 */
async function freeFirstPort(): Promise<number> {
  const isFree = async (port: number): Promise<boolean> => {
    const server = createServer().listen(port, '127.0.0.1');
    const error = await once(server, 'listening').catch((reason: unknown) => reason);
    server.close();
    return !(error instanceof Error);
  };
  for (;;) {
    // Two workers that start together must not both find the same block free.
    const first = 8_210 + PORTS_PER_SITE * (2 * randomInt(16) + (base.info().parallelIndex % 2));
    const free = [1, 3, 5, 11, 21, 31, 100, 200].map((offset) => isFree(first + offset));
    if ((await Promise.all(free)).every(Boolean)) return first;
  }
}

export interface SiteOptions {
  /** The mode of a test that is tagged neither @https nor @demo. */
  defaultMode: Mode;

  /** Gives each test a new site, instead of the shared one. */
  ownSite: SiteSource | undefined;
}

interface TestFixtures extends SiteOptions {
  mode: Mode;
  site: Site;

  /** Opens a page on another phone, which has its own storage. */
  newPhone: (options?: BrowserContextOptions) => Promise<Page>;
}

interface WorkerFixtures {
  browserFiles: BrowserFiles;

  /** Empty until a test needs the site. */
  shared: { site?: Site };
}

/* eslint-disable no-empty-pattern -- Playwright reads a fixture's dependencies from the pattern. */

/** Playwright's `test` with a running site. `page.goto('/till')` is relative to the site. */
export const test = base.extend<TestFixtures, WorkerFixtures>({
  defaultMode: ['https', { option: true }],
  ownSite: [undefined, { option: true }],
  mode: ({ defaultMode }, use, { tags }) =>
    use(tags.includes('@demo') ? 'demo' : tags.includes('@https') ? 'https' : defaultMode),
  browserFiles: [
    async ({}, use) => {
      const cwd = newDirectory();
      const words = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 60 -subj /CN=${HOST} -addext subjectAltName=DNS:${HOST},IP:127.0.0.1 -keyout key.pem -out chain.pem`;
      execFileSync('openssl', words.split(' '), { cwd, stdio: 'pipe' });
      const [certificate, key] = [join(cwd, 'chain.pem'), join(cwd, 'key.pem')];
      await use({ certificate, key, camera: join(cwd, 'camera.y4m') });
      fs.rmSync(cwd, { recursive: true });
    },
    { scope: 'worker' },
  ],
  // Chromium resolves the site's name and accepts its certificate, and no other.
  launchOptions: [
    async ({ launchOptions, browserFiles }, use) => {
      const { publicKey } = new X509Certificate(fs.readFileSync(browserFiles.certificate));
      const pin = createHash('sha256').update(publicKey.export({ type: 'spki', format: 'der' }));
      const args = [
        `--host-resolver-rules=MAP ${HOST} 127.0.0.1, MAP * ~NOTFOUND`,
        `--ignore-certificate-errors-spki-list=${pin.digest('base64')}`,
        '--use-fake-ui-for-media-stream',
        '--use-fake-device-for-media-stream',
        `--use-file-for-fake-video-capture=${browserFiles.camera}`,
      ];
      await use({ ...launchOptions, args });
    },
    { scope: 'worker' },
  ],
  shared: [
    async ({}, use) => {
      const shared: WorkerFixtures['shared'] = {};
      await use(shared);
      await shared.site?.close();
    },
    { scope: 'worker' },
  ],
  site: [
    async ({ ownSite, shared, browserFiles, mode }, use) => {
      // A till opens the camera by itself, and must not see the code of an earlier test.
      writeCameraFile(browserFiles.camera, undefined);
      const site = ownSite
        ? await Site.install(ownSite, browserFiles)
        : (shared.site ??= await Site.install(SHARED_SITE, browserFiles));
      try {
        await site.start(mode);
        await use(site);
      } finally {
        if (ownSite) await site.close();
      }
    },
    { timeout: START_MILLIS },
  ],
  baseURL: ({ site }, use) => use(site.url),
  newPhone: async ({ browser }, use) => {
    const contexts: BrowserContext[] = [];
    await use(async (options) => {
      const context = await browser.newContext(options);
      contexts.push(context);
      return context.newPage();
    });
    await Promise.all(contexts.map((context) => context.close()));
  },
});

/** The links that the demo prints, the directory of its services, and that in which it was run. */
export type Demo = Record<
  | 'page'
  | 'home'
  | 'till'
  | 'wallet'
  | 'desk'
  | 'console'
  | 'custodialTill'
  | 'card'
  | 'pin'
  | 'directory',
  string
>;

/** Playwright's `test` with the site that `meshpay demo --web` runs. */
export const demoTest = base.extend<{ demo: Demo; menu: string | undefined }>({
  /** The text of a CSV file, for `--menu` instead. */
  menu: [undefined, { option: true }],
  demo: [
    async ({ menu }, use) => {
      count('site');
      const temporary = newDirectory();
      if (menu) fs.writeFileSync(join(temporary, 'menu.csv'), menu);
      const demo = spawn(LAUNCHER, ['demo', ...(menu ? ['--menu', 'menu.csv'] : ['--web'])], {
        cwd: temporary,
        stdio: ['ignore', 'pipe', 'inherit'],
        env: { ...process.env, MESHPAY_OPTS: `-Djava.io.tmpdir=${temporary}` },
      });
      const ended = once(demo, 'exit');
      try {
        const links: string[] = [];
        let pin = '';
        let page = '';
        for await (const line of createInterface(demo.stdout)) {
          if (line.startsWith('  http://')) links.push(line.trim());
          pin = /PIN (\d+)/.exec(line)?.[1] ?? pin;
          page = /^Open .* (http:\S+)$/.exec(line)?.[1] ?? page;
          if (line.includes('Ctrl-C')) break;
        }
        expect(page, 'the link that the demo prints').not.toBe('');
        expect(links).toHaveLength(menu ? 0 : 6);
        const [till = '', wallet = '', desk = '', console = '', custodialTill = '', card = ''] =
          links;
        const folder = fs.readdirSync(temporary).find((name) => name.startsWith('meshpay-demo-'));
        const directory = join(temporary, folder ?? '', 'committee');
        await use({
          page,
          home: temporary,
          till,
          wallet,
          desk,
          console,
          custodialTill,
          pin,
          card,
          directory,
        });
      } finally {
        demo.kill('SIGINT');
        await ended;
        fs.rmSync(temporary, { recursive: true, force: true });
      }
    },
    { timeout: 300_000 },
  ],
});
