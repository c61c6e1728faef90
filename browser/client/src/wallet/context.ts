import type { Deadline } from '../net/deadline.js';
import { nodeAddress, type Relay } from '../net/relay.js';
import type { Committee, Message, ReadKey, RequestBody } from '../protocol/index.js';
import type { CommitteeFollower } from './committee-follower.js';
import { Ledger } from './ledger.js';
import type { WalletStore } from './store.js';
import type { ClientOptions } from './types.js';

const TIMEOUT_DEFAULT_MILLIS = 10_000;
/** How much longer a step waits while the committee is changing. */
const CHANGE_WAIT_MILLIS = 90_000;

/** What every flow of one account needs. It holds no private key. */
export class Context {
  readonly ledger: Ledger;
  readonly timeoutMillis: number;
  readonly readKey: ReadKey | undefined;
  readonly openingBalances: ReadonlyMap<number, bigint>;
  /** The delivery to slow authorities that continues after a quorum has acknowledged. */
  backgroundDelivery: Deadline | undefined;
  /** The requests that are being resent to gateways. A cancellation ends them. */
  readonly gatewayAttempts = new Set<Deadline>();

  /** The authorities that have listed each unconfirmed certificate of an earlier epoch. */
  readonly witnesses = new Map<string, Set<number>>();
  /** The view in which authorities last said that only a thaw helps. Account reads do not say so. */
  frozenAt: { readonly epoch: bigint; readonly sequenceNumber: bigint } | undefined;

  constructor(
    readonly follower: CommitteeFollower,
    readonly relay: Relay,
    private readonly store: WalletStore,
    readonly account: Uint8Array,
    options: ClientOptions,
  ) {
    this.ledger = new Ledger(follower, store, account);
    this.timeoutMillis = options.timeoutMillis ?? TIMEOUT_DEFAULT_MILLIS;
    this.readKey = options.readKey;
    this.openingBalances = options.openingBalances ?? new Map<number, bigint>();
  }

  /** The newest verified committee. It can change at any `await`; see {@link step}. */
  get committee(): Committee {
    return this.follower.committee;
  }

  /** The indexes of all authorities. */
  get authorities(): number[] {
    return [...this.committee.authorities.keys()];
  }

  /**
   * Runs a repeatable step until it completes within one epoch. Authority indexes and signatures mean
   * nothing in another epoch, so a change ends the step's deadlines and discards its result.
   */
  async step<T>(run: () => Promise<T>): Promise<T> {
    await this.follower.load();
    for (;;) {
      const { committee } = this;
      const result = await run();
      await this.follower.load();
      if (this.committee === committee) return result;
    }
  }

  /** Returns a deadline that ends with the epoch, or with `parent`. */
  lifetime(parent?: Deadline): Deadline {
    const lifetime = this.follower.epochLifetime.child();
    if (parent !== undefined) lifetime.onEnd(parent.onEnd(() => lifetime.end()));
    return lifetime;
  }

  /** Returns the deadline of one step. It is extended while the committee is changing. */
  deadline(parent?: Deadline): Deadline {
    const deadline = this.lifetime(parent);
    let waitedMillis = 0;
    const expire = (): void => {
      if (deadline.ended()) return;
      if (waitedMillis < CHANGE_WAIT_MILLIS && this.follower.isChanging()) {
        waitedMillis += this.timeoutMillis;
        deadline.child(this.timeoutMillis).onEnd(expire);
      } else {
        deadline.end();
        // Answers that do not verify or never come may be those of a later epoch.
        this.follower.poll();
      }
    };
    deadline.child(this.timeoutMillis).onEnd(expire);
    return deadline;
  }

  /** Sends a request to a node of the current committee. Yields undefined once that has changed. */
  async request(node: number, body: RequestBody, deadline: Deadline): Promise<Message | undefined> {
    const { committee } = this;
    const response = await this.relay.request(
      nodeAddress(committee, node),
      body,
      deadline,
      this.readKey,
    );
    if (this.committee !== committee) return undefined;
    if (response?.type === 'error' && ['WRONG_EPOCH', 'NOT_VOTING'].includes(response.code)) {
      this.follower.onStopped(node);
    }
    return response;
  }

  isQuorum(authorities: Iterable<number>): boolean {
    return this.committee.powerOf(authorities) >= this.committee.quorum;
  }

  /** Whether the other authorities cannot form a quorum without these. */
  blocksQuorum(authorities: Iterable<number>): boolean {
    return this.committee.totalPower - this.committee.powerOf(authorities) < this.committee.quorum;
  }

  /** Whether these authorities have more than f voting power, so that one of them is honest. */
  includesHonest(authorities: Iterable<number>): boolean {
    return this.committee.powerOf(authorities) > this.committee.faultyPowerMax;
  }

  /** Returns the context of another account in the same store. */
  of(account: Uint8Array, readKey?: ReadKey): Context {
    const { follower, relay, store, timeoutMillis } = this;
    return new Context(follower, relay, store, account, { timeoutMillis, readKey });
  }
}
