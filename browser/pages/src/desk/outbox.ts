import type { Completed, DeskApi, Operation, Refusal } from './api.js';

/** Durable storage that all tabs share. */
export interface Storage {
  get(key: string): Promise<unknown>;
  put(key: string, value: unknown): Promise<void>;
  delete(key: string): Promise<void>;
  entries(prefix: string): Promise<[string, unknown][]>;
}

interface Stored {
  readonly operation: Operation;
  readonly refusal?: Refusal | 'UNAUTHORIZED';
}

export type Result = Readonly<
  | { kind: 'done'; completed: Completed }
  /** No money has moved, and the operation is never sent again. */
  | { kind: 'refused'; code: Refusal | 'UNAUTHORIZED' }
  /** The operation stays stored. With a revoked login, only the operator can find the outcome. */
  | { kind: 'unknown'; isRevoked: boolean }
  /** Another tab has finished with the operation. */
  | { kind: 'gone' }
>;

/**
 * Stores each operation before sending it, and keeps it until the cashier has seen its outcome. A
 * reloaded page therefore repeats the same idempotency key, and the cashier never has to guess.
 *
 * ```
 * `add` -> stored -the desk refuses it-> stored as refused
 * either -`remove`-> gone
 * ```
 *
 * - Only a stored operation is sent, and one that is stored as refused is never sent again.
 * - Success is not stored: a repeat gets the same answer from the desk.
 * - A rejected login counts as a refusal only on the first attempt. Later, money may have moved.
 */
export class Outbox {
  private readonly prefix: string;

  /** `scope` names the committee and the cashier: nobody else may repeat these operations. */
  constructor(
    private readonly storage: Storage,
    private readonly api: Pick<DeskApi, 'perform'>,
    scope: string,
  ) {
    this.prefix = `desk/outbox/${scope}/`;
  }

  async unfinished(): Promise<Operation | undefined> {
    const [first] = await this.storage.entries(this.prefix);
    return (first?.[1] as Stored | undefined)?.operation;
  }

  /** False once any tab has finished with the operation. */
  async has(operation: Operation): Promise<boolean> {
    return (await this.storage.get(this.prefix + operation.key)) !== undefined;
  }

  add(operation: Operation): Promise<void> {
    return this.store({ operation });
  }

  /** Sends a stored operation. `isFirstAttempt` means that it cannot have been sent before. */
  async send(operation: Operation, isFirstAttempt: boolean): Promise<Result> {
    const stored = (await this.storage.get(this.prefix + operation.key)) as Stored | undefined;
    if (!stored) return { kind: 'gone' };
    if (stored.refusal) return { kind: 'refused', code: stored.refusal };
    const reply = await this.api.perform(operation);
    if (reply.kind === 'ok') return { kind: 'done', completed: reply.value };
    if (reply.kind === 'unknown' || (reply.kind === 'unauthorized' && !isFirstAttempt)) {
      return { kind: 'unknown', isRevoked: reply.kind === 'unauthorized' };
    }
    // The cashier will return the cash, so a reload must not send this again when it could succeed.
    const refusal = reply.kind === 'refused' ? reply.code : 'UNAUTHORIZED';
    await this.store({ operation, refusal });
    return { kind: 'refused', code: refusal };
  }

  private store(stored: Stored): Promise<void> {
    return this.storage.put(this.prefix + stored.operation.key, stored);
  }

  remove(operation: Operation): Promise<void> {
    return this.storage.delete(this.prefix + operation.key);
  }
}
