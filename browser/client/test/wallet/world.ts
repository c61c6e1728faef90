import { setImmediate } from 'node:timers/promises';
import { onTestFinished, vi } from 'vitest';
import * as p from '../../src/index.js';
import { authoritiesOf, keyOf, sealLink, type Successor } from '../links.js';
import { error, SimulatedAuthority, SimulatedGateway } from './simulated-authority.js';

export const GATEWAY = 4;
export const USD = { id: 1, symbol: 'USD', decimals: 2 };
const READS = new Set([
  'accountInfoRequest',
  'syncRequest',
  'historyRequest',
  'settlementRequest',
  'linkRequest',
  'conflictRequest',
]);
const VIRTUAL_TIME_MAX_MILLIS = 3_600_000;

/** One request on its way through the relay. */
export interface Exchange {
  readonly node: number;
  readonly request: p.Message;
  /** Passes the request to the node, and its response to `onResponse` or else to the client. */
  readonly forward: (onResponse?: (response: p.ResponseBody) => void) => void;
  /** Sends the client anything in the node's name. */
  readonly reply: (response: p.ResponseBody | Uint8Array) => void;
}

/** A tab or process. After `kill`, it neither stores nor sends anything. */
export interface Device {
  readonly wallet: p.Wallet;
  readonly relay: p.Relay;
  readonly kill: () => void;
  /** Called before and after each write to the store, and before each frame that is not a read. */
  onStep: () => void;
}

/** `replaced` lists the members that start without the history of earlier epochs. */
type Change = Partial<Successor> & {
  readonly size?: number;
  readonly replaced?: readonly number[];
};

const nodeKeys = [1, 2, 3, 4, 5].map(keyOf);
const members = nodeKeys.map((key, i) => ({ name: `node-${i}`, key: p.toHex(key.publicKey) }));
const bank = keyOf(6);

/** A committee, a gateway and a relay in virtual time. All randomness comes from the seed. */
export class World {
  /** What every device starts with. */
  readonly genesis: p.Committee;
  committee: p.Committee;
  authorities: SimulatedAuthority[];
  readonly gateway: SimulatedGateway;
  /** Whether the authorities have stopped for a committee change. */
  isStopped = false;
  readonly down = new Set<number>();
  /** Every request that a client has sent. */
  readonly requests: p.Message[] = [];
  /** The relay's behaviour. */
  intercept = (exchange: Exchange): void => exchange.forward();
  latencyMillis = (): number => 1;

  private readonly storedOrders = new Set<string>();
  private readonly sockets = new Set<{ lose: () => void }>();
  private authorityKeys = nodeKeys.slice(0, GATEWAY);
  private deposits = 0n;
  private randomState: number;

  constructor(seed = 1, { unfreeze = false } = {}) {
    this.committee = this.genesis = p.Committee.parse({
      requires: unfreeze ? ['epochs'] : [],
      epoch: '1',
      genesisDigest: '00'.repeat(32),
      authorities: members.slice(0, GATEWAY).map((member) => ({ ...member, votingPower: '1' })),
      gateways: members.slice(GATEWAY),
      tokens: [USD, { id: 2, symbol: 'PTS', decimals: 0 }],
    });
    this.authorities = this.authorityKeys.map(
      (key, index) => new SimulatedAuthority(this.committee, index, key),
    );
    this.gateway = new SimulatedGateway(this.committee, nodeKeys[GATEWAY]!);
    this.randomState = seed;
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'], now: 1_800_000_000_000 });
    const [mathRandom, getRandomValues] = [Math.random, crypto.getRandomValues.bind(crypto)];
    Math.random = () => this.random();
    crypto.getRandomValues = <T>(array: T): T => {
      (array as Uint8Array).forEach((_, i, bytes) => (bytes[i] = this.below(256)));
      return array;
    };
    onTestFinished(() => {
      vi.useRealTimers();
      Math.random = mathRandom;
      crypto.getRandomValues = getRandomValues;
    });
  }

  /** A Weyl sequence through MurmurHash3's 32-bit finalizer. */
  random(): number {
    let x = (this.randomState = (this.randomState + 0x9e3779b9) | 0);
    x = Math.imul(x ^ (x >>> 16), 0x85ebca6b);
    x = Math.imul(x ^ (x >>> 13), 0xc2b2ae35);
    return ((x ^ (x >>> 16)) >>> 0) / 2 ** 32;
  }

  below(bound: number): number {
    return Math.floor(this.random() * bound);
  }

  /** Advances virtual time until the promise settles. */
  async run<T>(promise: Promise<T>): Promise<T> {
    const start = Date.now();
    const progress = { isDone: false };
    const finish = (): void => void (progress.isDone = true);
    promise.then(finish, finish);
    for (await setImmediate(); !progress.isDone; await setImmediate()) {
      if (vi.getTimerCount() === 0) throw new Error('deadlock: nothing is scheduled');
      if (Date.now() - start > VIRTUAL_TIME_MAX_MILLIS) throw new Error('livelock');
      vi.advanceTimersToNextTimer();
    }
    return promise;
  }

  elapse(millis: number): Promise<void> {
    return this.run(new Promise((resolve) => setTimeout(resolve, millis)));
  }

  /** Credits an account with a certified transfer, which the given authorities execute. */
  fund(to: Uint8Array, amount: bigint, { token = 1, at = [0, 1, 2, 3] } = {}): p.Certificate {
    const order = this.order(bank, to, amount, this.deposits++, { token });
    const certificate = this.certify(order);
    for (const node of at) this.authorities[node]!.execute(certificate);
    return certificate;
  }

  fundedKey(amount = 100n): p.SigningKey {
    const key = p.SigningKey.generate();
    this.fund(key.publicKey, amount);
    return key;
  }

  order(
    key: p.SigningKey,
    recipient: Uint8Array,
    amount: bigint,
    sequenceNumber: bigint,
    { token = 1, id = p.randomOrderId() } = {},
  ): p.TransferOrder {
    const timestampMicros = BigInt(Date.now()) * 1_000n;
    const fields = { id, recipient, token, amount, sequenceNumber, timestampMicros };
    return p.signTransfer(this.committee, key, fields);
  }

  certify(order: p.Order, voters = [0, 1, 2]): p.Certificate {
    const votes = voters.map((node) => this.authorities[node]!.voteFor(order).vote);
    return p.buildCertificate(this.committee, order, votes);
  }

  /** The orders of an account that the most advanced authority has executed. */
  executed(account: Uint8Array): p.Order[] {
    const lists = this.authorities.map((authority) => authority.account(account).sent);
    return [...new Set(lists.sort((a, b) => b.length - a.length)[0])].flatMap(p.ordersOf);
  }

  /** The distinct orders of an account that have left a device. */
  released(account: Uint8Array): p.Order[] {
    const orders = this.requests
      .flatMap((request) => ('order' in request ? [request.order] : []))
      .filter((order) => p.equalBytes(order.sender, account));
    return [...new Map(orders.map((order) => [p.toHex(order.digest), order])).values()];
  }

  /** Has the current authorities seal a next committee, without starting it. */
  seal({ size = GATEWAY, ...next }: Change): { committee: p.Committee; keys: p.SigningKey[] } {
    const keys = Array.from({ length: size }, () => p.SigningKey.generate());
    const successor = { authorities: authoritiesOf(keys), ...next };
    const link = sealLink(this.committee, successor, [...this.authorityKeys.entries()]);
    return { committee: this.committee.extend(link), keys };
  }

  /** Starts the next epoch from the state of the first authority. */
  change(change: Change = {}, previous = this.authorities): void {
    const { committee, keys } = this.seal(change);
    this.authorities = keys.map((key, index) => {
      const authority = new SimulatedAuthority(committee, index, key);
      authority.import(previous, change.replaced?.includes(index) ?? false);
      return authority;
    });
    this.authorityKeys = keys;
    this.committee = this.gateway.committee = committee;
    this.isStopped = false;
  }

  /** Returns a function that starts the next epoch from the present state, with the same gateway. */
  backUp(): () => void {
    const copy = new SimulatedAuthority(this.committee, 0, this.authorityKeys[0]!);
    copy.import(this.authorities, false);
    return () => this.change({}, [copy]);
  }

  /** Closes every socket, as a restart of the web node does. */
  restartRelay(): void {
    for (const socket of [...this.sockets]) socket.lose();
  }

  device(key: p.SigningKey, store: p.WalletStore = new p.MemoryStore()): Device {
    let isDead = false;
    const step = (): boolean => {
      if (!isDead) device.onStep();
      return !isDead;
    };
    const write = async <T>(operation: () => Promise<T>): Promise<T> => {
      await new Promise((resolve) => setTimeout(resolve, this.latencyMillis() % 5));
      const result = step() ? await operation() : undefined;
      if (!step()) throw new Error('the device was killed');
      return result as T;
    };
    const observed: p.WalletStore = {
      addOrder: (scope, number, order) =>
        write(async () => {
          const isAdded = await store.addOrder(scope, number, order);
          if (isAdded) this.storedOrders.add(p.toHex(order));
          return isAdded;
        }),
      put: (...record) => write(() => store.put(...record)),
      lastOrder: (scope) => store.lastOrder(scope),
      get: (...name) => store.get(...name),
      list: (...name) => store.list(...name),
    };
    const relay = p.Relay.connect('ws://relay', {
      WebSocket: this.socketClass(step, () => isDead),
    });
    const kill = (): void => {
      isDead = true;
      queueMicrotask(() => relay.close());
    };
    const wallet = new p.Wallet(this.genesis, relay, observed, key);
    const device: Device = { wallet, relay, kill, onStep: () => undefined };
    return device;
  }

  /** A watch-only terminal of the key's account. */
  till(key: p.SigningKey): p.Account {
    const { relay, wallet } = this.device(key);
    const options = { readKey: wallet.readKey };
    return new p.Account(this.genesis, relay, new p.MemoryStore(), key.publicKey, options);
  }

  /** Whether some store accepted the order. */
  wasStored(order: p.Order): boolean {
    return this.storedOrders.has(p.toHex(order.bytes));
  }

  private socketClass(step: () => boolean, isDead: () => boolean): new () => p.RelaySocket {
    const { sockets } = this;
    const later = (action: () => void): void => void setTimeout(action, this.latencyMillis());
    const receive = this.receive.bind(this);
    return class extends EventTarget {
      binaryType = 'blob';

      constructor() {
        super();
        sockets.add(this);
        later(() => this.dispatchEvent(new Event('open')));
      }

      send(frame: Uint8Array): void {
        if (READS.has(p.decode(frame.subarray(2)).type) ? isDead() : !step()) return;
        receive(frame, (data) => {
          later(() => this.dispatchEvent(Object.assign(new Event('message'), { data })));
        });
      }

      close(): void {
        sockets.delete(this);
      }

      lose(): void {
        this.dispatchEvent(new Event('close'));
      }
    } as unknown as new () => p.RelaySocket;
  }

  private linkChunk({ epoch, offset }: p.MessageOf<'linkRequest'>): p.ResponseBody {
    const link = this.committee.of(epoch + 1n)?.link ?? new Uint8Array();
    const chunk = link.slice(offset, offset + 1_024);
    return {
      type: 'linkResponse',
      epoch: this.committee.epoch,
      totalBytes: link.length,
      offset,
      chunk,
    };
  }

  private receive(frame: Uint8Array, toClient: (frame: ArrayBufferLike) => void): void {
    const node = frame[0]!;
    const request = p.decode(frame.subarray(2));
    this.requests.push(request);
    const reply: Exchange['reply'] = (response) => {
      const { requestId } = request;
      const bytes =
        response instanceof Uint8Array ? response : p.encode({ ...response, requestId });
      toClient(p.concatBytes(frame.subarray(0, 2), bytes).buffer);
    };
    const forward: Exchange['forward'] = (onResponse = reply) => {
      setTimeout(() => {
        if (request.type === 'linkRequest') return onResponse(this.linkChunk(request));
        const address = node | (frame[1]! << 8);
        if (address !== p.nodeAddress(this.committee, node))
          return onResponse(error('WRONG_EPOCH'));
        if (this.down.has(node)) return;
        if (node === this.authorities.length) onResponse(this.gateway.answer(request));
        else if (this.isStopped) onResponse(error('NOT_VOTING'));
        else this.authorities[node]!.handle(request, onResponse);
      }, this.latencyMillis());
    };
    this.intercept({ node, request, forward, reply });
  }
}
