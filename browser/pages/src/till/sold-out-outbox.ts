import { keyValues } from '../common/index.js';
import { requestTill } from './api.js';

interface Mark {
  readonly name: string;
  readonly soldOut: boolean;
  isDelivered?: boolean;
}

/**
 * This till's changes to what is sold out. A mark is stored until the gateway has answered it, and
 * overrides the login's list until a login that began after that answer.
 */
export class SoldOutOutbox {
  private readonly prefix: string;
  private readonly marks = new Map<string, Mark>();
  private isSending = false;

  constructor(stallAddress: string) {
    this.prefix = `till/sold-out/${stallAddress}/`;
  }

  async load(): Promise<void> {
    for (const [key, value] of await keyValues.entries(this.prefix)) {
      const name = key.slice(this.prefix.length);
      if (!this.marks.has(name)) this.marks.set(name, { name, soldOut: value === true });
    }
  }

  get(name: string): boolean | undefined {
    return this.marks.get(name)?.soldOut;
  }

  add(name: string, soldOut: boolean): Promise<void> {
    // At the end of the map, a running `send` still reaches it.
    this.marks.delete(name);
    this.marks.set(name, { name, soldOut });
    return keyValues.put(this.prefix + name, soldOut);
  }

  /** Sends one mark at a time, so that none overtakes an earlier one. */
  async send(loginCode: string): Promise<void> {
    if (this.isSending) return;
    this.isSending = true;
    try {
      for (const mark of this.marks.values()) {
        if (mark.isDelivered) continue;
        const { name, soldOut } = mark;
        const reply = await requestTill('sold-out', loginCode, { name, soldOut });
        const isGone = reply.kind === 'refused' && reply.code === 'UNKNOWN_PRODUCT';
        if (reply.kind !== 'ok' && !isGone) return;
        mark.isDelivered = true;
        if (this.marks.get(name) === mark) await keyValues.delete(this.prefix + name);
      }
    } finally {
      this.isSending = false;
    }
  }

  delivered(): Mark[] {
    return [...this.marks.values()].filter(({ isDelivered }) => isDelivered);
  }

  forget(marks: readonly Mark[]): void {
    for (const mark of marks) if (this.marks.get(mark.name) === mark) this.marks.delete(mark.name);
  }
}
