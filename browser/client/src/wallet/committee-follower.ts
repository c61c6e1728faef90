import type { Deadline } from '../net/deadline.js';
import type { Relay } from '../net/relay.js';
import {
  type Committee,
  concatBytes,
  equalBytes,
  InputError,
  LINK_BYTES_MAX,
  toHex,
} from '../protocol/index.js';
import { isRecent } from './clock.js';
import type { WalletStore } from './store.js';

/** Limits the link requests that forged errors can cause. */
const POLL_PAUSE_MILLIS = 250;
const CHUNK_MILLIS = 5_000;
/** How long after its last sign a committee change counts as under way. */
const CHANGE_SIGN_MILLIS = 5_000;
/** How long the members of a new epoch may take to import its state. */
const EPOCH_START_MILLIS = 60_000;

/**
 * Holds the newest verified committee. It fetches links when a request suggests a change, and keeps
 * them in the store, so that neither an old committee file nor a web node can lead it back.
 */
export class CommitteeFollower {
  readonly listeners = new Set<(committee: Committee) => void>();
  /** Ends when `committee` is replaced, and with it every request to the old members. */
  epochLifetime: Deadline;

  private readonly scope: string;
  private loading: Promise<void> | undefined;
  private fork: InputError | undefined;
  private isPolling = false;
  private epochFoundMillis = -Infinity;
  /** When each authority last refused a request as if it had stopped for a change. */
  private readonly stoppedAtMillis = new Map<number, number>();

  constructor(
    public committee: Committee,
    private readonly relay: Relay,
    private readonly store: WalletStore,
  ) {
    this.scope = toHex(committee.genesis.id);
    this.epochLifetime = relay.deadline();
  }

  /** Merges the stored chain, once. Rejects if the store fails or the chain has forked. */
  async load(): Promise<void> {
    await (this.loading ??= this.merge(this.committee).catch((error: unknown) => {
      this.loading = undefined;
      throw error;
    }));
    if (this.fork !== undefined) throw this.fork;
  }

  /** Stores the links of a committee, and switches to the newest one known. */
  async merge(offered: Committee): Promise<void> {
    try {
      const links = await this.store.list(this.scope, 'links');
      let stored = this.committee.genesis;
      for (let link; (link = links.get(String(stored.epoch + 1n)));) {
        const known = this.committee.of(stored.epoch + 1n);
        stored = known?.link && equalBytes(known.link, link) ? known : stored.extend(link);
      }
      const newest = this.committee.merge(offered).merge(stored);
      for (let epoch = stored.epoch + 1n; epoch <= newest.epoch; epoch++) {
        const link = newest.of(epoch)?.link;
        if (link) await this.store.put(this.scope, 'links', String(epoch), link);
      }
      this.switchTo(this.committee.merge(newest));
    } catch (error) {
      if (error instanceof InputError && error.code === 'forkedCommittee') {
        this.fork = error;
        this.epochLifetime.end();
      }
      throw error;
    }
  }

  /** Records that an authority answered WRONG_EPOCH or NOT_VOTING. */
  onStopped(authority: number): void {
    this.stoppedAtMillis.set(authority, Date.now());
    this.poll();
  }

  /** Whether missing answers are probably the pause of a committee change. */
  isChanging(): boolean {
    const stopped = [...this.stoppedAtMillis]
      .filter(([, atMillis]) => isRecent(atMillis, CHANGE_SIGN_MILLIS))
      .map(([authority]) => authority);
    const { committee } = this;
    const isStarting = isRecent(this.epochFoundMillis, EPOCH_START_MILLIS);
    return isStarting || committee.powerOf(stopped) > committee.faultyPowerMax;
  }

  /** Asks for later epochs in the background, unless it has just done so. */
  poll(): void {
    if (this.isPolling) return;
    this.isPolling = true;
    // The next poll retries a failing store, and `load` reports a fork.
    void this.catchUp()
      .catch(() => undefined)
      .then(() => this.relay.deadline(POLL_PAUSE_MILLIS).expiry())
      .then(() => (this.isPolling = false));
  }

  /** Reports that a quorum of the current epoch answers. */
  onServing(): void {
    this.epochFoundMillis = -Infinity;
  }

  private async catchUp(): Promise<void> {
    let newest = this.committee;
    for (let next; (next = await this.fetchNext(newest));) newest = next;
    if (newest.epoch <= this.committee.epoch) return;
    this.epochFoundMillis = Date.now();
    await this.merge(newest);
  }

  /** The web node answers link requests itself, whichever node they address. */
  private async fetchNext(committee: Committee): Promise<Committee | undefined> {
    let link = new Uint8Array();
    for (;;) {
      const deadline = this.relay.deadline(CHUNK_MILLIS);
      const request = { type: 'linkRequest', epoch: committee.epoch, offset: link.length } as const;
      const response = await this.relay.request(0, request, deadline);
      deadline.end();
      if (response?.type !== 'linkResponse' || response.offset !== link.length) return undefined;
      if (response.chunk.length === 0 || response.totalBytes > LINK_BYTES_MAX) return undefined;
      link = concatBytes(link, response.chunk);
      if (link.length === response.totalBytes) break;
    }
    try {
      return committee.extend(link);
    } catch (error) {
      if (error instanceof InputError) return undefined;
      throw error;
    }
  }

  private switchTo(committee: Committee): void {
    if (committee === this.committee || this.fork !== undefined) return;
    const ended = this.epochLifetime;
    this.committee = committee;
    this.epochLifetime = this.relay.deadline();
    this.stoppedAtMillis.clear();
    ended.end();
    for (const listener of this.listeners) queueMicrotask(() => listener(committee));
  }
}
