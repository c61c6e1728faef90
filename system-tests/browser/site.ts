import { execFileSync } from 'node:child_process';
import {
  X509Certificate,
  createHash,
  createHmac,
  randomBytes,
  randomInt,
  randomUUID,
} from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AxeBuilder } from '@axe-core/playwright';
import {
  type BrowserContext,
  type BrowserContextOptions,
  type Page,
  test as base,
  expect,
} from '@playwright/test';
import { WebSocket } from 'ws';
import { SigningKey, formatAddress } from '../../browser/client/src/index.js';
import { writeCameraFile } from './fake-camera.js';
import { LAUNCHER, ServerProcess, meshpay, until } from './server-process.js';

export { expect, meshpay };

/** `https` is a secure origin with a certificate; `demo` is plain HTTP, an insecure origin. */
export type Mode = 'https' | 'demo';

export interface SiteOptions {
  mode: Mode;

  /** As for `committee create --token`. A test that changes them gets a site of its own. */
  tokens: string[];
}

const HOST = 'pay.meshpay.test';

export const PRIVATE_READS = '[privacy]\nreads = "owner"\n';

/** Offsets from the base port; the first two follow `committee create --help`. */
const PORTS = {
  authorityStep: 10,
  gatewayHttp: 100,
  gatewayTls: 105,
  web: 110,
  webStatus: 111,
  span: 112,
};

/** A new stall's first till. Its link is `/till#login=CODE`. */
export interface NewTerminal {
  stallId: string;
  terminalId: string;
  login: string;
  pin: string;
}

/** An account whose key the gateway holds. Tests derive the key to ask the authorities about it. */
export interface HeldAccount {
  readonly key: SigningKey;
  readonly address: string;
}

export interface TestCard extends HeldAccount {
  readonly serial: string;
  readonly digits: string;
  readonly link: string;
  readonly stubCode: string;
}

const randomHex = (bytes: number): string => randomBytes(bytes).toString('hex');

/** Four real authorities, a gateway that holds stall accounts, and a web node on loopback. */
export class Site {
  readonly directory = mkdtempSync(join(tmpdir(), 'meshpay-site-'));
  readonly committeeFile = join(this.directory, 'committee.json');
  readonly gatewayConfig = join(this.directory, 'gateway-1/gateway.toml');
  readonly gatewayWallet = join(this.directory, 'gateway-1/gateway.wallet');
  readonly webConfig = join(this.directory, 'web-1/web.toml');
  readonly certificateFile = join(this.directory, 'web-1/certificate.pem');

  /** The origin that browsers open. */
  readonly url: string;

  /** The relay's URL for clients in Node, which connect with {@link WebSocket}. */
  readonly relayUrl: string;

  /** The code of the organiser's link, `/console#login=CODE`. */
  readonly organiserLogin = randomHex(16);

  private readonly secret = randomBytes(32);

  readonly authorities: ServerProcess[];
  readonly gateway: ServerProcess;
  readonly web: ServerProcess;

  private constructor(
    readonly mode: Mode,
    private readonly basePort: number,
  ) {
    const local = (offset: number): string => `http://127.0.0.1:${basePort + offset}`;
    const secure = mode === 'https' ? 's' : '';
    this.url = `http${secure}://${HOST}:${basePort + PORTS.web}`;
    this.relayUrl = `ws${secure}://127.0.0.1:${basePort + PORTS.web}/relay`;
    this.authorities = [0, 1, 2, 3].map(
      (i) =>
        new ServerProcess(
          'authority',
          join(this.directory, `authority-${i + 1}/authority.toml`),
          local(i * PORTS.authorityStep + 1),
        ),
    );
    this.gateway = new ServerProcess('gateway', this.gatewayConfig, local(PORTS.gatewayHttp));
    this.web = new ServerProcess('web', this.webConfig, local(PORTS.webStatus));
  }

  /** @param unpack writes the files of an existing committee, instead of creating one */
  static async start(
    mode: Mode,
    tokens: string[] = ['USD:2'],
    unpack?: (directory: string, basePort: number) => void,
  ): Promise<Site> {
    return Site.prepareAndStart(mode, (site) => {
      if (unpack) unpack(site.directory, site.basePort);
      else site.create(LAUNCHER, tokens);
      site.configureWebNode(`${PRIVATE_READS}${unpack ? '' : site.holdStalls(tokens)}`);
    });
  }

  /** Starts a site with the launcher of release 7f9eca79: without held stalls or private reads. */
  static async startReleased(launcher: string): Promise<Site> {
    return Site.prepareAndStart('https', (site) => {
      site.create(launcher, ['USD:2']);
      site.configureWebNode('');
      for (const server of site.servers) server.launcher = launcher;
    });
  }

  private static async prepareAndStart(mode: Mode, prepare: (site: Site) => void): Promise<Site> {
    const site = new Site(mode, await freeBasePort());
    try {
      prepare(site);
      await site.startAll();
      return site;
    } catch (error) {
      await site.close();
      throw error;
    }
  }

  private create(launcher: string, tokens: string[]): void {
    const options = `--gateways 1 --web 1 --base-port ${this.basePort}`.split(' ');
    options.push(...tokens.flatMap((token) => ['--token', token]));
    execFileSync(launcher, ['committee', 'create', '--dir', this.directory, ...options]);
    for (const { config } of this.authorities) this.tuneAuthority(config);
  }

  /** Writes what `site build` would, without stalls, and returns the settings for web.toml. */
  private holdStalls([token = '']: string[]): string {
    const write = (name: string, text: string): void =>
      writeFileSync(join(this.directory, name), text, { mode: 0o600 });
    const plan = {
      version: 1,
      event: 'Test Festival',
      token: token.split(':')[0],
      timeZone: 'UTC',
      businessDayStart: '06:00',
      organiserName: 'Test Festival',
      organiserIban: 'DE89370400440532013000',
      secretFingerprint: this.derive('fingerprint', '').toString('hex').slice(0, 32),
      stalls: [],
      cardLimits: { saleUnits: 5000, dayUnits: 15000 },
      balanceCapUnits: 0,
    };
    write('gateway-1/site-plan.json', JSON.stringify(plan));
    write('gateway-1/site.secret', `meshpay-site-secret:1:${this.secret.toString('hex')}\n`);
    write('gateway-1/till.token', randomHex(32));
    const codeSha256 = createHash('sha256').update(this.organiserLogin).digest('hex');
    const organisers = [{ name: 'organiser', codeSha256 }];
    write('web-1/organisers.json', JSON.stringify({ version: 1, organisers }));

    const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=gateway -keyout - -out web-1/gateway.pem`;
    const key = execFileSync('openssl', request.split(' '), { cwd: this.directory, stdio: 'pipe' });
    const certificate = readFileSync(join(this.directory, 'web-1/gateway.pem'), 'utf8');
    write('gateway-1/tls.pem', key.toString() + certificate);
    const port = this.basePort + PORTS.gatewayTls;
    const settings = readFileSync(this.gatewayConfig, 'utf8')
      .replace(/^# (till|identity|plan|secretFile) = /gm, '$1 = ')
      .replace('host = "0.0.0.0"\nport = 7501', `host = "127.0.0.1"\nport = ${port}`);
    writeFileSync(this.gatewayConfig, settings);
    return `[gateway]
url = "https://127.0.0.1:${port}"
tokenFile = "../gateway-1/till.token"
certificate = "gateway.pem"`;
  }

  private configureWebNode(settings: string): void {
    const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 60 -subj /CN=${HOST} -addext subjectAltName=DNS:${HOST},IP:127.0.0.1 -keyout key.pem -out certificate.pem`;
    execFileSync('openssl', request.split(' '), {
      cwd: join(this.directory, 'web-1'),
      stdio: 'pipe',
    });
    const isDemo = this.mode === 'demo';
    writeFileSync(
      this.webConfig,
      `name = "Test Festival"
committee = "../committee.json"
url = "${this.url}"
demo = ${isDemo}
[http]
host = "127.0.0.1"
port = ${this.basePort + PORTS.web}
[status]
host = "127.0.0.1"
port = ${this.basePort + PORTS.webStatus}
${settings}
[desk]
gateway = "${this.gateway.statusUrl}"
tokenFile = "../gateway-1/token"
${isDemo ? '' : '[tls]\ncertificate = "certificate.pem"\nkey = "key.pem"'}
`,
    );
  }

  /** Vector code is slow without the optimizing compiler, and a small map is created faster. */
  tuneAuthority(config: string): void {
    const settings = readFileSync(config, 'utf8')
      .replace('name = "fastest"', 'name = "accp"')
      .replace('accountsMax = 1000000', 'accountsMax = 20000');
    writeFileSync(config, settings);
  }

  /** Starts every server that is not running. The fixture does this before each test. */
  async startAll(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.start()));
  }

  get servers(): ServerProcess[] {
    return [...this.authorities, this.gateway, this.web];
  }

  get committeeJson(): string {
    return readFileSync(this.committeeFile, 'utf8');
  }

  /** A WebSocket class for Node that trusts this site's certificate. */
  get WebSocket(): typeof globalThis.WebSocket {
    const ca = readFileSync(this.certificateFile);
    return class extends WebSocket {
      constructor(url: string) {
        super(url, { ca });
      }
    } as unknown as typeof globalThis.WebSocket;
  }

  /** Makes Chromium resolve the site's name and accept its certificate, and no other. */
  get chromiumArguments(): string[] {
    const { publicKey } = new X509Certificate(readFileSync(this.certificateFile));
    const pin = createHash('sha256').update(publicKey.export({ type: 'spki', format: 'der' }));
    return [
      `--host-resolver-rules=MAP ${HOST} 127.0.0.1, MAP * ~NOTFOUND`,
      `--ignore-certificate-errors-spki-list=${pin.digest('base64')}`,
      '--use-fake-ui-for-media-stream',
      '--use-fake-device-for-media-stream',
      `--use-file-for-fake-video-capture=${this.cameraFile}`,
    ];
  }

  /** The Y4M video that the fake camera shows. Write it before the page opens the camera. */
  get cameraFile(): string {
    return join(this.directory, 'camera.y4m');
  }

  /** Calls the gateway's HTTP API: GET, or POST if there is a body. */
  async gatewayApi<T>(path: string, body?: object): Promise<T> {
    const token = readFileSync(join(this.directory, 'gateway-1/token'), 'utf8').trim();
    const response = await fetch(this.gateway.statusUrl + path, {
      headers: { Authorization: `Bearer ${token}`, 'X-Caller': 'organiser' },
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
    });
    if (!response.ok) throw new Error(`${path}: ${response.status} ${await response.text()}`);
    return (await response.json()) as T;
  }

  /** Adds a held stall with these settings of `add-stall`, and waits until the node has its name. */
  async addStall(name: string, settings: object = {}): Promise<NewTerminal> {
    const request = { key: randomHex(16), name, refundLimitUnits: '5000', ...settings };
    const terminal = await this.gatewayApi<NewTerminal>('/console/add-stall', request);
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

  stallAccount(stallId: string): HeldAccount {
    return this.heldAccount(`stall-${stallId}`);
  }

  /** Returns a blank card, as the gateway's CardCode derives it. */
  newCard(): TestCard {
    const serial = String(randomInt(100e9, 900e9));
    const digitsFor = (purpose: string, count: number): string =>
      String(BigInt(`0x${this.derive(purpose, serial).toString('hex')}`)).slice(-count);
    const body = serial + digitsFor('card secret', 30);
    const digits = body + String(98n - (BigInt(`${body}00`) % 97n)).padStart(2, '0');
    const [link, stubCode] = [`${this.url}/#card=${digits}`, digitsFor('card stub', 10)];
    return { ...this.heldAccount(`card-${serial}`), serial, digits, link, stubCode };
  }

  async fundedCard(amount: string): Promise<TestCard> {
    const card = this.newCard();
    await this.fund(card.address, amount);
    return card;
  }

  private heldAccount(name: string): HeldAccount {
    const key = SigningKey.fromSeed(new Uint8Array(this.derive('account', name)));
    return { key, address: formatAddress(key.publicKey) };
  }

  /** As the gateway's HeldKeys does. */
  private derive(purpose: string, name: string): Buffer {
    return createHmac('sha256', this.secret).update(`MeshPay site ${purpose}\0${name}`).digest();
  }

  /** Waits until the web node's copy of the gateway's stall list contains a text. */
  async untilStallListHas(text: string): Promise<void> {
    const copy = join(this.directory, 'web-1/site-stalls.json');
    await until(`the stall list to contain ${text}`, () =>
      Promise.resolve(existsSync(copy) && readFileSync(copy, 'utf8').includes(text)),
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
    await Promise.all(this.servers.map((server) => server.kill()));
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** Picks a block of ports below those of the Java tests (16384 and up) and of the kernel. */
async function freeBasePort(): Promise<number> {
  for (;;) {
    // Two workers that start together must not both find the same block free.
    const parity = Number(process.env.TEST_PARALLEL_INDEX ?? 0) % 2;
    const basePort = 8_200 + PORTS.span * (2 * randomInt(35) + parity);
    const free = await Promise.all([1, 11, 21, 31, 100, 105, 110].map((i) => isFree(basePort + i)));
    if (free.every(Boolean)) return basePort;
  }
}

async function isFree(port: number): Promise<boolean> {
  const server = createServer().listen(port, '127.0.0.1');
  try {
    await once(server, 'listening');
    return true;
  } catch {
    return false;
  } finally {
    server.close();
  }
}

/** Fails if axe finds a serious or critical violation on the page's current screen. */
export async function expectAccessible(page: Page): Promise<void> {
  const { violations } = await new AxeBuilder({ page }).analyze();
  const serious = violations.filter(({ impact }) => impact === 'serious' || impact === 'critical');
  expect(serious.map(({ id, nodes }) => [id, nodes.map(({ html }) => html)])).toEqual([]);
}

interface TestFixtures {
  /** Opens a page on another phone, which has its own storage. */
  newPhone: (options?: BrowserContextOptions) => Promise<Page>;
  allServersRunning: undefined;
  blankCamera: undefined;
}

/** Playwright's `test` with a running site. `page.goto('/till')` is relative to the site. */
export const test = base.extend<TestFixtures, SiteOptions & { site: Site }>({
  mode: ['https', { option: true, scope: 'worker' }],
  tokens: [['USD:2'], { option: true, scope: 'worker' }],
  site: [
    async ({ mode, tokens }, use) => {
      const site = await Site.start(mode, tokens);
      await use(site);
      await site.close();
    },
    { scope: 'worker', timeout: 240_000 },
  ],
  launchOptions: [
    async ({ launchOptions, site }, use) => {
      await use({ ...launchOptions, args: site.chromiumArguments });
    },
    { scope: 'worker' },
  ],
  baseURL: async ({ site }, use) => {
    await use(site.url);
  },
  allServersRunning: [
    async ({ site }, use) => {
      await site.startAll();
      await use(undefined);
    },
    { auto: true },
  ],
  // A till opens the camera by itself, and must not see the code of an earlier test.
  blankCamera: [
    async ({ site }, use) => {
      writeCameraFile(site.cameraFile, undefined);
      await use(undefined);
    },
    { auto: true },
  ],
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
