import { utf8ToBytes } from '../protocol/index.js';
import { isRecent } from './clock.js';
import type { Context } from './context.js';
import { nowMicros } from './ledger.js';
import type { AccountState, KnownState } from './types.js';

const KEY = 'last';
/** How often an unchanged state is written again, to update its time. */
const REWRITE_INTERVAL_MILLIS = 60_000;

/** The stored form: decimal strings, because JSON has no 64-bit integers. */
interface StoredState {
  readonly readMicros: string;
  readonly nextSequenceNumber: string;
  readonly frozen: boolean;
  /** Balance, spendable and locked amount of each token, in the committee's order. */
  readonly amounts: readonly (readonly string[])[];
}

/**
 * The last state that was read, for display and for signing offline. With a connection, signing never
 * uses it, because another device may have signed since.
 */
export class StateCache {
  private saved: { content: string; atMicros: bigint } | undefined;

  constructor(private readonly context: Context) {}

  async save(state: AccountState): Promise<void> {
    if (state.status === 'unknown') return;
    const { nextSequenceNumber, frozen, balances } = state;
    const amounts = balances.map((b) => [b.balance, b.spendable, b.locked].map(String));
    const fields = { nextSequenceNumber: String(nextSequenceNumber), frozen, amounts };
    const content = JSON.stringify(fields);
    const atMicros = nowMicros();
    const { saved } = this;
    if (
      saved?.content === content &&
      isRecent(Number(saved.atMicros / 1_000n), REWRITE_INTERVAL_MILLIS)
    )
      return;
    const stored: StoredState = { ...fields, readMicros: String(atMicros) };
    // A slow read, or one of lagging authorities, must not replace a later state.
    const previous = await this.load().catch(() => undefined);
    if (previous && previous.nextSequenceNumber > nextSequenceNumber) return;
    try {
      await this.context.ledger.put('state', KEY, utf8ToBytes(JSON.stringify(stored)));
      this.saved = { content, atMicros };
    } catch {
      // The state is valid without its copy, and the next read writes it again.
    }
  }

  async clear(): Promise<void> {
    this.saved = undefined;
    await this.context.ledger.put('state', KEY);
  }

  async load(): Promise<(KnownState & { readonly readMicros: bigint }) | undefined> {
    await this.context.follower.load();
    const bytes = await this.context.ledger.get('state', KEY);
    if (!bytes?.length) return undefined;
    const stored = JSON.parse(new TextDecoder().decode(bytes)) as StoredState;
    return {
      status: 'known',
      readMicros: BigInt(stored.readMicros),
      nextSequenceNumber: BigInt(stored.nextSequenceNumber),
      frozen: stored.frozen,
      balances: this.context.committee.tokens.map((token, index) => {
        const [balance = 0n, spendable = 0n, locked = 0n] =
          stored.amounts[index]?.map(BigInt) ?? [];
        return { token, balance, spendable, locked };
      }),
    };
  }
}
