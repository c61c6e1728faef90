// Rule 12 of docs/spec/client-rules.md: waiting for payments.
import { Backoff, type Deadline } from '../net/deadline.js';
import type { Context } from './context.js';
import { fetchReceivedFrom } from './fetch.js';

const WAIT_MILLIS = 30_000;
/** How long after the wait an authority counts as silent. */
const SILENCE_MILLIS = 3_000;
const POLL_MILLIS = { active: 10_000, idle: 120_000 } as const;
const FAST_POLL_MILLIS = 500;
/** The shortest cycle of one long poll, which bounds the work that false reports can cause. */
const CYCLE_MIN_MILLIS = 100;
const REFUSED_FIRST_MILLIS = 500;
const REFUSED_MAX_MILLIS = { active: 10_000, idle: 120_000 } as const;

export interface WatchCallbacks {
  /** Brings the history in sync. */
  readonly poll: () => Promise<unknown>;
  readonly onError: (error: unknown) => void;
}

/** Stores incoming payments until its lifetime ends. The ledger announces them. */
export class ArrivalWatch {
  /** The authorities that refused their last long poll, or did not answer it. */
  private readonly refusing = new Set<number>();
  private pause: Deadline | undefined;

  constructor(
    private readonly context: Context,
    private readonly mode: 'active' | 'idle',
    private readonly lifetime: Deadline,
    private readonly callbacks: WatchCallbacks,
  ) {}

  start(): void {
    const { relay } = this.context;
    this.lifetime.onEnd(relay.onStatus((status) => status === 'connected' && this.pause?.end()));
    void this.waitInEachEpoch();
    void this.pollRegularly();
  }

  private async waitInEachEpoch(): Promise<void> {
    const { follower } = this.context;
    while (!this.lifetime.ended() && !follower.epochLifetime.ended()) {
      const { authorities } = this.context;
      const epoch = this.context.lifetime(this.lifetime);
      // A random choice spreads the idle phones of a site evenly over the authorities.
      const nodes =
        this.mode === 'active' ? authorities : [Math.floor(Math.random() * authorities.length)];
      for (const node of nodes) void this.waitAt(node, epoch);
      await epoch.expiry();
      this.refusing.clear();
      this.pause?.end();
    }
  }

  private async pollRegularly(): Promise<void> {
    while (!this.lifetime.ended()) {
      // It starts before the poll, so that a reconnect during a failing poll is not missed.
      const pause = this.lifetime.child();
      this.pause = this.context.relay.status === 'connected' ? pause : undefined;
      await this.callbacks.poll().catch(this.callbacks.onError);
      this.pause = pause;
      const millis = this.isUnattended() ? FAST_POLL_MILLIS : POLL_MILLIS[this.mode];
      pause.endAfter(millis * (0.9 + Math.random() / 5));
      await pause.expiry();
    }
  }

  private async waitAt(firstNode: number, epoch: Deadline): Promise<void> {
    const { context } = this;
    const { account, authorities } = context;
    const backoff = new Backoff(REFUSED_FIRST_MILLIS, REFUSED_MAX_MILLIS[this.mode]);
    let node = firstNode;
    // From position 1, not 0 ("future payments"), so that nothing slips in before the first request.
    let firstPosition = 1n;
    let isFetchingBacklog = false;
    while (!epoch.ended()) {
      const cycle = epoch.sleep(CYCLE_MIN_MILLIS);
      const deadline = epoch.child(WAIT_MILLIS + SILENCE_MILLIS);
      const response = await context.request(
        node,
        { type: 'arrivalRequest', account, firstPosition, waitMillis: WAIT_MILLIS },
        deadline,
      );
      deadline.end();
      if (epoch.ended()) return;
      if (response?.type === 'arrivalResponse') {
        this.refusing.delete(node);
        backoff.reset();
        if (response.position !== 0n && firstPosition === 1n && !isFetchingBacklog) {
          // The backlog may be long, and a new payment must not wait for it.
          isFetchingBacklog = true;
          void this.fetchBacklog(node, epoch).then(() => (isFetchingBacklog = false));
          firstPosition = response.nextPosition;
        } else if (response.position === 0n || (await this.fetchFrom(node, epoch))) {
          firstPosition = response.nextPosition;
        } else {
          await epoch.sleep(REFUSED_FIRST_MILLIS);
        }
        await cycle;
      } else {
        const wasUnattended = this.isUnattended();
        this.refusing.add(node);
        if (!wasUnattended && this.isUnattended()) this.pause?.end();
        if (this.mode === 'idle') node = (node + 1) % authorities.length;
        firstPosition = 1n;
        if (response !== undefined) await epoch.sleep(backoff.next());
        else await cycle;
      }
    }
  }

  private async fetchBacklog(node: number, epoch: Deadline): Promise<void> {
    while (!epoch.ended() && !this.refusing.has(node) && !(await this.fetchFrom(node, epoch))) {
      await epoch.sleep(REFUSED_FIRST_MILLIS);
    }
  }

  private async fetchFrom(node: number, epoch: Deadline): Promise<boolean> {
    try {
      await this.context.ledger.load();
      return (await fetchReceivedFrom(this.context, node, 'new', epoch)) !== 'failed';
    } catch (error) {
      this.callbacks.onError(error);
      return false;
    }
  }

  /** Whether a payment is expected, and no honest authority may be left to report it. */
  private isUnattended(): boolean {
    const accepting = this.context.authorities.filter((node) => !this.refusing.has(node));
    return this.mode === 'active' && !this.context.includesHonest(accepting);
  }
}
