import {
  type Committee,
  decode,
  encode,
  type Message,
  randomRequestId,
  type ReadKey,
  type RequestBody,
  WITHHELD,
} from '../protocol/index.js';
import { Backoff, Deadline } from './deadline.js';

export type RelayStatus = 'connecting' | 'connected' | 'disconnected' | 'closed';

/** The part of the WebSocket API that browsers, Node.js 22 and the `ws` package share. */
export interface RelaySocket {
  binaryType: string;
  addEventListener(type: 'open' | 'close' | 'error', listener: () => void): void;
  addEventListener(type: 'message', listener: (event: { data: unknown }) => void): void;
  send(data: Uint8Array<ArrayBuffer>): void;
  close(): void;
}

export interface RelayOptions {
  /** Default: the global `WebSocket`, which Node.js has from version 22. */
  readonly WebSocket?: new (url: string) => RelaySocket;
  /**
   * Tests whether the web node answers, and must not reject. If given, a lost socket is replaced
   * only once it does, because browsers delay a new WebSocket after each failed one (RFC 6455,
   * section 7.2.3), in Firefox by up to a minute.
   */
  readonly isReachable?: () => Promise<boolean>;
}

interface OpenRequest {
  readonly node: number;
  readonly isLongPoll: boolean;
  /** Sends the request now, and restarts its backoff. */
  readonly restart: () => void;
  readonly finish: (response: Message) => void;
}

const NODE_INDEX_BYTES = 2;
const OPEN_REQUESTS_MAX = 4_096;
const PROOF_MILLIS = 5_000;
// The retry schedule of docs/spec/transport.md#retries.
const RESEND_FIRST_MILLIS = 500;
const RESEND_MAX_MILLIS = 4_000;
const RECONNECT_FIRST_MILLIS = 250;
const RECONNECT_MAX_MILLIS = 5_000;
const PROBE_INTERVAL_MILLIS = 2_000;
/** A phone that changes its access point gets no close event, so silence must end the socket. */
const SILENCE_MAX_MILLIS = 6_000;

/**
 * The connection to a web node. It matches responses to requests, resends and reconnects. It
 * authenticates nothing: callers must treat every response as possibly forged.
 *
 * ```
 * connecting or disconnected -a socket opens-> connected
 * connecting or connected -the socket is lost-> disconnected
 * connected -`reconnect`, or silence-> connecting
 * any status -`close`-> closed, for good
 * ```
 *
 * - There is at most one socket, and the events of an earlier one are ignored.
 * - A request is sent only while connected. It keeps its id through resends and reconnections.
 * - A request ends once: with the first response that has its id and node, or at its deadline.
 */
export class Relay {
  private readonly lifetime = new Deadline();
  private readonly requests = new Map<bigint, OpenRequest>();
  private readonly listeners = new Set<(status: RelayStatus) => void>();
  private readonly reconnectBackoff = new Backoff(RECONNECT_FIRST_MILLIS, RECONNECT_MAX_MILLIS);
  private socket: RelaySocket | undefined;
  private currentStatus: RelayStatus = 'connecting';
  /** Replaces the socket: after a pause if there is none, and otherwise if it stays silent. */
  private reconnectTimer: ReturnType<typeof setTimeout> | undefined;

  /** The proofs in progress, which the requests of an account share. */
  private readonly proofs = new Map<ReadKey, Promise<void>>();
  /** The number of accepted proofs, and its value after the latest proof with each key. */
  private proofCount = 0;
  private readonly provenAt = new WeakMap<ReadKey, number>();

  private constructor(
    private readonly url: string,
    private readonly createSocket: () => RelaySocket,
    private readonly isReachable: RelayOptions['isReachable'],
  ) {}

  /** Starts to connect, for example to `wss://pay.example.org/relay`. Requests wait for that. */
  static connect(url: string, options: RelayOptions = {}): Relay {
    const Socket = options.WebSocket ?? (globalThis as RelayOptions).WebSocket;
    if (Socket === undefined) {
      throw new TypeError('this runtime has no WebSocket: pass the one of the "ws" package');
    }
    const relay = new Relay(url, () => new Socket(url), options.isReachable);
    relay.reconnect();
    return relay;
  }

  get status(): RelayStatus {
    return this.currentStatus;
  }

  /** Reports changes of the status. Returns a function that unsubscribes. */
  onStatus(listener: (status: RelayStatus) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** Replaces the socket at once. Call it when a page becomes visible: the old one may be dead. */
  reconnect(): void {
    if (this.lifetime.ended()) return;
    this.dropSocket();
    const socket = this.createSocket();
    this.socket = socket;
    socket.binaryType = 'arraybuffer';
    const onLoss = (): void => {
      if (this.socket !== socket) return;
      this.dropSocket();
      this.reconnectAfter(this.reconnectBackoff.next());
      this.setStatus('disconnected');
    };
    socket.addEventListener('close', onLoss);
    socket.addEventListener('error', onLoss);
    socket.addEventListener('open', () => {
      if (this.socket === socket) this.onOpen();
    });
    socket.addEventListener('message', ({ data }) => {
      if (this.socket === socket) this.onFrame(data);
    });
    this.reconnectAfter(SILENCE_MAX_MILLIS);
    if (this.currentStatus === 'connected') this.setStatus('connecting');
  }

  /** Ends the connection and all operations. A signed order stays in its store, to be resumed. */
  close(): void {
    this.dropSocket();
    this.lifetime.end();
    this.setStatus('closed');
  }

  /** Returns a deadline that also ends when the relay is closed. */
  deadline(millis?: number): Deadline {
    return this.lifetime.child(millis);
  }

  /**
   * Sends a request under a fresh random id, and resends it until the first response arrives.
   *
   * @param node a {@link nodeAddress}
   * @param readKey is proven if the web node withholds the answer, which only one with private reads does
   * @returns undefined at the deadline, or at once if too many requests are open
   */
  request(
    node: number,
    body: RequestBody,
    deadline: Deadline,
    readKey?: ReadKey,
  ): Promise<Message | undefined> {
    return readKey
      ? this.exchangeAsOwner(node, body, deadline, readKey)
      : this.exchange(node, body, deadline);
  }

  private async exchangeAsOwner(
    node: number,
    body: RequestBody,
    deadline: Deadline,
    readKey: ReadKey,
  ): Promise<Message | undefined> {
    const proofsBefore = this.proofCount;
    const response = await this.exchange(node, body, deadline);
    if (response?.type !== 'error' || response.detail !== WITHHELD) return response;
    // A refusal from a slow authority can arrive after the proof that another refusal caused.
    if ((this.provenAt.get(readKey) ?? 0) <= proofsBefore) {
      const wait = deadline.child();
      void this.prove(readKey).then(() => wait.end());
      await wait.expiry();
    }
    return this.exchange(node, body, deadline);
  }

  /** A failed proof is not repeated here: the caller's next attempt is refused, and starts another. */
  private prove(readKey: ReadKey): Promise<void> {
    const attempt = async (): Promise<void> => {
      const deadline = this.deadline(PROOF_MILLIS);
      const issued = await this.exchange(0, { type: 'challengeRequest' }, deadline);
      if (issued?.type === 'challengeResponse') {
        const proof = readKey.prove(issued.challenge, originOf(this.url));
        const response = await this.exchange(0, proof, deadline);
        if (response?.type === 'proofResponse') this.provenAt.set(readKey, ++this.proofCount);
      }
      deadline.end();
      this.proofs.delete(readKey);
    };
    const proof = this.proofs.get(readKey) ?? attempt();
    this.proofs.set(readKey, proof);
    return proof;
  }

  private exchange(
    node: number,
    body: RequestBody,
    deadline: Deadline,
  ): Promise<Message | undefined> {
    if (deadline.ended() || this.requests.size >= OPEN_REQUESTS_MAX) {
      return Promise.resolve(undefined);
    }
    const requestId = randomRequestId();
    const frame = frameOf(node, encode({ ...body, requestId }));
    const waitMillis = body.type === 'arrivalRequest' ? body.waitMillis : 0;
    const backoff = new Backoff(RESEND_FIRST_MILLIS, RESEND_MAX_MILLIS);
    let timer: ReturnType<typeof setTimeout> | undefined;
    const send = (): void => {
      clearTimeout(timer);
      if (this.currentStatus !== 'connected') return;
      if (waitMillis === 0) this.expectFrame();
      timer = setTimeout(send, waitMillis + backoff.next());
      this.socket?.send(frame);
    };
    const restart = (): void => {
      backoff.reset();
      send();
    };
    return new Promise((resolve) => {
      const finish = (response?: Message): void => {
        clearTimeout(timer);
        unsubscribe();
        this.requests.delete(requestId);
        resolve(response);
      };
      const unsubscribe = deadline.onEnd(finish);
      this.requests.set(requestId, { node, isLongPoll: waitMillis > 0, restart, finish });
      restart();
    });
  }

  private onOpen(): void {
    this.reconnectAfter(undefined);
    this.currentStatus = 'connected';
    for (const request of [...this.requests.values()]) request.restart();
    this.notify();
  }

  private onFrame(data: unknown): void {
    // Not on open: a full node may accept a socket and close it at once.
    this.reconnectBackoff.reset();
    this.reconnectAfter(undefined);
    let node: number;
    let message: Message;
    try {
      node = new DataView(data as ArrayBuffer).getUint16(0, true);
      message = decode(new Uint8Array(data as ArrayBuffer, NODE_INDEX_BYTES));
    } catch {
      return; // A malformed frame counts as a lost one.
    }
    const request = this.requests.get(message.requestId);
    if (request?.node === node) request.finish(message);
  }

  /** Replaces the socket unless a frame arrives in time, or no request needs one any more. */
  private expectFrame(): void {
    this.reconnectTimer ??= setTimeout(() => {
      this.reconnectTimer = undefined;
      if ([...this.requests.values()].some((each) => !each.isLongPoll)) this.reconnect();
    }, SILENCE_MAX_MILLIS);
  }

  private reconnectAfter(millis: number | undefined): void {
    clearTimeout(this.reconnectTimer);
    this.reconnectTimer = millis === undefined ? undefined : setTimeout(() => this.retry(), millis);
  }

  private retry(): void {
    if (!this.isReachable) return this.reconnect();
    this.dropSocket();
    this.reconnectAfter(PROBE_INTERVAL_MILLIS);
    this.setStatus('disconnected');
    void this.isReachable().then((answers) => answers && !this.socket && this.reconnect());
  }

  private dropSocket(): void {
    const socket = this.socket;
    this.socket = undefined;
    this.reconnectAfter(undefined);
    socket?.close();
  }

  private setStatus(status: RelayStatus): void {
    if (status === this.currentStatus) return;
    this.currentStatus = status;
    this.notify();
  }

  private notify(): void {
    for (const listener of [...this.listeners]) listener(this.currentStatus);
  }
}

/**
 * Returns the address of a node in a frame. Its high byte names the epoch, so that the web node
 * refuses an index that a committee change may have given to another node.
 *
 * @param index the index of an authority; the gateways follow the authorities
 */
export function nodeAddress({ epoch, genesis }: Committee, index: number): number {
  return (Number((epoch - genesis.epoch) % 256n) << 8) | index;
}

/** Returns the origin of the pages that belong to a relay. Browsers also accept a relative URL. */
function originOf(url: string): string {
  const base = (globalThis as { location?: { href: string } }).location?.href;
  return new URL(url, base).origin.replace(/^ws/, 'http');
}

function frameOf(node: number, message: Uint8Array): Uint8Array<ArrayBuffer> {
  const frame = new Uint8Array(NODE_INDEX_BYTES + message.length);
  new DataView(frame.buffer).setUint16(0, node, true);
  frame.set(message, NODE_INDEX_BYTES);
  return frame;
}
