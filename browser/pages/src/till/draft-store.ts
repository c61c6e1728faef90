import { type Account, type Token, toHex } from '@meshpay/client';
import { keyValues } from '../common/index.js';
import { type Basket, EMPTY_BASKET } from './basket.js';

const RECORD_VERSION = 1;
/** The customer of an older basket has left, and the next one must not pay for it unnoticed. */
export const DRAFT_AGE_MAX_MILLIS = 30 * 60_000;

/** The next sale, and the buttons with which the seller enters it. */
export interface Draft {
  readonly basket: Basket;
  readonly token?: Token;
  /** Whether the keypad replaces the product buttons. */
  readonly hasKeypad?: boolean;
  /** The key of the open tab. */
  readonly tab?: string;
}

type DraftRecord = Readonly<{ version: number; savedMillis: number; draft: Draft }>;

/**
 * Keeps the next sale across screens and reloads. It is not stored while it is being submitted, so
 * a reload never offers a basket again that may already be charged or paid out.
 */
export class DraftStore {
  isLoaded = false;
  draft: Draft = { basket: EMPTY_BASKET };

  private readonly key: string;
  private isSubmitting = false;

  constructor(
    stall: Account,
    private readonly onChange: () => void,
  ) {
    this.key = `till/draft/${toHex(stall.committee.genesis.id)}/${stall.address}`;
  }

  async load(): Promise<void> {
    // The till's model reads the same storage, and reports its failure.
    const record = (await keyValues.get(this.key).catch(console.warn)) as DraftRecord | undefined;
    const isUsable =
      record?.version === RECORD_VERSION &&
      Math.abs(Date.now() - record.savedMillis) <= DRAFT_AGE_MAX_MILLIS;
    if (isUsable) this.draft = record.draft;
    this.isLoaded = true;
    this.onChange();
  }

  edit(change: (draft: Draft) => Draft): void {
    this.draft = change(this.draft);
    this.save();
    this.onChange();
  }

  /** Starts the next sale on the same tab. */
  clear(): void {
    this.edit(({ tab }) => ({ basket: EMPTY_BASKET, tab }));
  }

  /** Runs a task that charges or pays out the basket, and that calls `clear` if it may have. */
  async submit(task: () => Promise<void>): Promise<void> {
    this.isSubmitting = true;
    try {
      await keyValues.delete(this.key);
      await task();
    } finally {
      this.isSubmitting = false;
    }
    this.save();
  }

  private save(): void {
    if (this.isSubmitting) return;
    const record = { version: RECORD_VERSION, savedMillis: Date.now(), draft: this.draft };
    keyValues.put(this.key, record satisfies DraftRecord).catch(console.warn);
  }
}
