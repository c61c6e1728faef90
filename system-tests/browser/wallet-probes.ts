// Observes a wallet from outside the page: its frames, and its account at each authority.
import { type BrowserContext, type Page, expect } from '@playwright/test';
import {
  Committee,
  type Message,
  PaymentRequest,
  ReadKey,
  Relay,
  type SigningKey,
  type Token,
  decode,
  formatAmount,
  nodeAddress,
  parseAmount,
  toHex,
} from '../../browser/client/src/index.js';
import type { Site } from './site.js';
import type { TestWallet } from './wallet-page.js';

export interface Frame {
  /** The index of the authority or gateway. */
  readonly node: number;
  readonly message: Message;
}

function parseFrame(payload: Buffer | string): Frame {
  const bytes = Buffer.from(payload);
  return { node: bytes.readUInt8(0), message: decode(new Uint8Array(bytes.subarray(2))) };
}

function usd(site: Site): Token {
  return Committee.parse(site.committeeJson).tokenBySymbol('USD') as Token;
}

/** Returns the URI of a new payment request in USD. */
export function requestFor(site: Site, payee: TestWallet, amount: string, reference = ''): string {
  const token = usd(site);
  const terms = { token, amount: parseAmount(amount, token), reference };
  return new PaymentRequest({ payee: payee.key.publicKey, ...terms }).toString();
}

/** Records every order that a phone sends, and can lose frames as a bad network does. */
export class FrameLog {
  /** Decides which frames are lost, in either direction. It needs {@link intercept}. */
  loses: (frame: Frame) => boolean = () => false;

  /** The frames that were lost. */
  readonly lost: Frame[] = [];

  private readonly digestsBySequenceNumber = new Map<bigint, Set<string>>();

  /** Records the WebSockets that the page opens from now on, without slowing them down. */
  observe(page: Page): void {
    page.on('websocket', (socket) => {
      socket.on('framesent', ({ payload }) => this.record(parseFrame(payload)));
    });
  }

  /** Passes the frames of all future pages of a phone through {@link loses}. */
  async intercept(phone: BrowserContext): Promise<void> {
    await phone.routeWebSocket(/\/relay$/, (page) => {
      const server = page.connectToServer();
      const forwardTo = (peer: typeof page) => (payload: Buffer | string) => {
        const frame = parseFrame(payload);
        this.record(frame);
        if (this.loses(frame)) this.lost.push(frame);
        else peer.send(payload);
      };
      page.onMessage(forwardTo(server));
      server.onMessage(forwardTo(page));
    });
  }

  /** Asserts that the phone sent exactly one order for each of its first sequence numbers. */
  expectOrders(count: number): void {
    const orders = [...this.digestsBySequenceNumber].map(([n, all]) => [Number(n), all.size]);
    expect(Object.fromEntries(orders)).toEqual({ ...Array<number>(count).fill(1) });
  }

  private record({ message }: Frame): void {
    if (message.type !== 'transferRequest' && message.type !== 'withdrawalRequest') return;
    const { sequenceNumber, digest } = message.order;
    const digests = this.digestsBySequenceNumber.get(sequenceNumber) ?? new Set();
    this.digestsBySequenceNumber.set(sequenceNumber, digests.add(toHex(digest)));
  }
}

interface AccountFacts {
  /** In USD. */
  readonly balance: string;
  /** The number of executed orders. */
  readonly orders: number;
}

/** Waits until every running authority reports these facts, and no pending order. */
export async function expectAccount(
  site: Site,
  { key }: TestWallet,
  facts: AccountFacts,
): Promise<void> {
  await withReader(site, key, async (read) => {
    for (const [node, authority] of site.authorities.entries()) {
      if (!authority.isRunning) continue;
      await expect.poll(() => read(node)).toEqual({ ...facts, isPending: false });
    }
  });
}

export function readAccount(site: Site, node: number, key: SigningKey): Promise<unknown> {
  return withReader(site, key, (read) => read(node));
}

/** The reads share a connection, because each one costs a TLS handshake and a proof of the key. */
async function withReader<T>(
  site: Site,
  key: SigningKey,
  use: (read: (node: number) => Promise<unknown>) => Promise<T>,
): Promise<T> {
  const committee = Committee.parse(site.committeeJson);
  const [readKey, token] = [ReadKey.of(committee, key), usd(site)];
  const relay = Relay.connect(site.relayUrl, { WebSocket: site.WebSocket });
  async function read(node: number): Promise<unknown> {
    const message = await relay.request(
      nodeAddress(committee, node),
      { type: 'accountInfoRequest', account: key.publicKey },
      relay.deadline(4_000),
      readKey,
    );
    if (message?.type !== 'accountInfoResponse') return message;
    const { balances, nextSequenceNumber, pendingOrder } = message.info;
    return {
      balance: formatAmount(balances.find((each) => each.token === token.id)?.balance ?? 0n, token),
      orders: Number(nextSequenceNumber),
      isPending: pendingOrder !== undefined,
    };
  }
  try {
    return await use(read);
  } finally {
    relay.close();
  }
}

/** Returns how many conflicting orders each authority has seen since it started. */
export async function equivocations(site: Site): Promise<number[]> {
  return Promise.all(
    site.authorities.map(async ({ statusUrl }) => {
      const metrics = await (await fetch(`${statusUrl}/metrics`)).text();
      const [, count] = /^meshpay_equivocations_total\S* (\S+)$/m.exec(metrics) ?? [];
      if (count === undefined) throw new Error(`${statusUrl} does not count equivocations`);
      return Number(count);
    }),
  );
}
