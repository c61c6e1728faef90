import { randomBytes, toHex } from '@meshpay/client';
import type { KeyValues } from '../common/storage/key-values.js';
import type { Body, CommandName } from './responses.js';

const KEY_BYTES = 16;

/** A request that changes something. `subject` and `units` describe it to the organiser. */
export type Command = Readonly<
  { [K in CommandName]: { operation: K; body: Body<K> } }[CommandName] & {
    subject?: string;
    units?: bigint;
  }
>;

export type StoredCommand = Command & { readonly key: string };

/**
 * Stores each command with its idempotency key before it is sent, and keeps it until its outcome is
 * known. An operation has at most one such command, so nobody enters the same thing twice in doubt.
 */
export class Outbox {
  private readonly prefix: string;

  /** `scope` names the committee and the organiser. */
  constructor(
    private readonly storage: Pick<KeyValues, 'put' | 'delete' | 'entries'>,
    scope: string,
  ) {
    this.prefix = `console/outbox/${scope}/`;
  }

  async unfinished(): Promise<StoredCommand[]> {
    return (await this.storage.entries(this.prefix)).map(([, value]) => value as StoredCommand);
  }

  /** Stores the command, unless an earlier one of its operation must be finished first. */
  async add(command: Command): Promise<{ stored: StoredCommand; isEarlier: boolean }> {
    const earlier = (await this.unfinished()).find((each) => each.operation === command.operation);
    if (earlier) return { stored: earlier, isEarlier: true };
    const stored = { ...command, key: toHex(randomBytes(KEY_BYTES)) };
    await this.storage.put(this.prefix + stored.key, stored);
    return { stored, isEarlier: false };
  }

  remove({ key }: StoredCommand): Promise<void> {
    return this.storage.delete(this.prefix + key);
  }
}
