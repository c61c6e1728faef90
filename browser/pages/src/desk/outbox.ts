import {
  type Completed,
  type DeskApi,
  type Operation,
  type Refusal,
  type VisitorOperation,
  isCardChange,
  reversedKey,
  successorSerial,
} from './api.js';

/** Durable storage that all tabs share. */
export interface Storage {
  get(key: string): Promise<unknown>;
  put(key: string, value: unknown): Promise<void>;
  add(key: string, value: unknown): Promise<void>;
  update<T>(key: string, change: (value: T) => T): Promise<T | undefined>;
  delete(key: string): Promise<void>;
  entries(prefix: string): Promise<[string, unknown][]>;
}

interface Stored {
  readonly operation: Operation;
  readonly isRepeated?: true;
  readonly refusal?: Refusal | 'UNAUTHORIZED';
  readonly completed?: Completed;
}

/** The pause before an operation whose outcome is unknown is sent again. */
export const RETRY_MILLIS = 3000;

export type Result = Readonly<
  | { kind: 'done'; completed: Completed }
  /** No money has moved, and the operation is never sent again. */
  | { kind: 'refused'; code: Refusal | 'UNAUTHORIZED' }
  /** The operation stays stored. With a revoked login, only the organiser can find the outcome. */
  | { kind: 'unknown'; isRevoked: boolean }
  /** Another tab has finished with the operation, or has set it aside. */
  | { kind: 'gone' }
>;

/**
 * Stores each operation before sending it, and keeps it until the cashier has seen its outcome. A
 * reloaded page therefore repeats the same idempotency key, and the cashier never has to guess.
 *
 * ```
 * `add` -> stored -the desk refuses or completes it-> stored with its outcome
 * either -`remove`-> gone
 * ```
 *
 * - Only a stored operation is sent, and never once its outcome is stored: a ledger that is restored
 *   with gaps may have lost the key. A top-up has its outcome when it is in the wallet.
 * - An operation that is set aside stays stored, and lets the cashier serve other visitors. No other
 *   operation is added for its account, which could repeat it under a new key. The shift stays open,
 *   unless the operation is a card change that waits for its holder.
 * - A rejected login counts as a refusal only if no tab has repeated the operation. Otherwise, money
 *   may have moved.
 * - Tabs change a stored operation only atomically, so none overwrites what it has not seen.
 */
export class Outbox {
  private readonly prefix: string;
  private readonly asidePrefix: string;
  /** The keys of the set-aside operations that wait for a new login. */
  private readonly revoked = new Set<string>();
  /** The key of the last operation whose first attempt has ended in this tab. */
  private attemptedKey?: string;

  /** `scope` names the committee and the cashier: nobody else may repeat these operations. */
  constructor(
    private readonly storage: Storage,
    private readonly api: Pick<DeskApi, 'perform'>,
    scope: string,
  ) {
    this.prefix = `desk/outbox/${scope}/`;
    this.asidePrefix = `desk/set-aside/${scope}/`;
  }

  /** Returns an operation that the cashier must finish or set aside before any other. */
  async unfinished(): Promise<Operation | undefined> {
    return (await this.operations(false))[0];
  }

  async setAsideOperations(): Promise<VisitorOperation[]> {
    return (await this.operations(true)).filter((each) => each.kind !== 'CLOSE_SHIFT');
  }

  private async operations(isSetAside: boolean): Promise<Operation[]> {
    const marks = new Map(await this.storage.entries(this.asidePrefix));
    return (await this.storage.entries(this.prefix))
      .map(([, stored]) => (stored as Stored).operation)
      .filter(({ key }) => marks.has(this.asidePrefix + key) === isSetAside);
  }

  /** The mark has a record of its own, so that it cannot overwrite a refusal that another tab stores. */
  setAside(operation: VisitorOperation): Promise<void> {
    return this.storage.put(this.asidePrefix + operation.key, true);
  }

  resume(operation: Operation): Promise<void> {
    return this.storage.delete(this.asidePrefix + operation.key);
  }

  /**
   * Sends the set-aside top-ups and blocks that may not have arrived. Otherwise another cashier would
   * enter a top-up again. All other operations wait, because they must not happen in the visitor's absence.
   */
  async repeatSetAside(): Promise<void> {
    for (const operation of await this.setAsideOperations()) {
      if (needsVisitor(operation) || this.revoked.has(operation.key)) continue;
      const result = await this.transmit(operation, false);
      if (result.kind === 'unknown' && result.isRevoked) this.revoked.add(operation.key);
    }
  }

  /** False once any tab has finished with the operation. */
  async has(operation: Operation): Promise<boolean> {
    return (await this.read(operation)) !== undefined;
  }

  /** Returns the set-aside operations that must be finished before this one. */
  async awaitedBy(operation: Operation): Promise<VisitorOperation[]> {
    return (await this.setAsideOperations()).filter((each) => mustWait(operation, each));
  }

  /** Stores an operation, unless set-aside ones must be finished first. Returns those. */
  async add(operation: Operation): Promise<VisitorOperation[]> {
    const earlier = await this.awaitedBy(operation);
    if (earlier.length === 0) await this.storage.add(this.prefix + operation.key, { operation });
    return earlier;
  }

  /** Sends the operation on the screen. `isFirstAttempt` means that it cannot have been sent before. */
  async send(operation: Operation, isFirstAttempt: boolean): Promise<Result> {
    if (await this.storage.get(this.asidePrefix + operation.key)) return { kind: 'gone' };
    return this.transmit(operation, isFirstAttempt);
  }

  private async transmit(operation: Operation, isFirstAttempt: boolean): Promise<Result> {
    const known = resultOf(
      await (isFirstAttempt ? this.read(operation) : this.markRepeated(operation)),
    );
    if (known) return known;
    const reply = await this.api.perform(operation);
    if (isFirstAttempt) this.attemptedKey = operation.key;
    if (reply.kind === 'ok') {
      const completed = reply.value;
      // Money has moved, so the cashier must learn of it even if the storage fails.
      if (completed.arrived !== false)
        await this.update(operation, () => ({ operation, completed })).catch(console.error);
      return { kind: 'done', completed };
    }
    if (reply.kind === 'unknown' || (reply.kind === 'unauthorized' && !isFirstAttempt)) {
      return { kind: 'unknown', isRevoked: reply.kind === 'unauthorized' };
    }
    // The cashier will return the cash, so a reload must not send this again when it could succeed.
    // Another tab may have repeated, completed or closed the operation meanwhile.
    const refusal = reply.kind === 'refused' ? reply.code : 'UNAUTHORIZED';
    const latest = await this.update(operation, (stored) =>
      resultOf(stored) || (reply.kind === 'unauthorized' && stored.isRepeated)
        ? stored
        : { operation, refusal },
    );
    return resultOf(latest) ?? { kind: 'unknown', isRevoked: true };
  }

  /** Without the mark, a repeat is safe only if no other tab can be waiting for the first reply. */
  private async markRepeated(operation: Operation): Promise<Stored | undefined> {
    const stored = await this.read(operation);
    if (resultOf(stored) || stored?.isRepeated) return stored;
    return this.update(operation, (each) => ({ ...each, isRepeated: true })).catch(
      (error: unknown) => {
        if (operation.key !== this.attemptedKey) throw error;
        return stored;
      },
    );
  }

  private async read(operation: Operation): Promise<Stored | undefined> {
    return (await this.storage.get(this.prefix + operation.key)) as Stored | undefined;
  }

  private update(
    operation: Operation,
    change: (stored: Stored) => Stored,
  ): Promise<Stored | undefined> {
    return this.storage.update(this.prefix + operation.key, change);
  }

  async remove(operation: Operation): Promise<void> {
    await this.storage.delete(this.prefix + operation.key);
    await this.resume(operation);
  }
}

/** Returns nothing if the operation is stored without an outcome. */
function resultOf(stored: Stored | undefined): Result | undefined {
  if (!stored) return { kind: 'gone' };
  if (stored.refusal) return { kind: 'refused', code: stored.refusal };
  return stored.completed && { kind: 'done', completed: { ...stored.completed, repeat: true } };
}

const needsVisitor = ({ kind }: VisitorOperation): boolean =>
  kind !== 'TOP_UP' && kind !== 'CARD_BLOCK';

function mustWait(operation: Operation, earlier: VisitorOperation): boolean {
  // A card change is not in the drawer, and closing must not force it in its holder's absence.
  if (operation.kind === 'CLOSE_SHIFT') return !(isCardChange(earlier) && needsVisitor(earlier));
  // Blocking moves no money, and a lost card cannot wait.
  if (operation.kind === 'CARD_BLOCK') return false;
  // Only a block can be stored beside a refund, and the refund's record makes way for its reversal.
  if (earlier.kind === 'CARD_BLOCK' && reversedKey(operation) !== undefined) return false;
  const accounts = accountsOf(earlier);
  return accountsOf(operation).some((each) => accounts.includes(each));
}

/** The serials and addresses that an operation concerns. */
function accountsOf(operation: VisitorOperation): string[] {
  const successor =
    'newCard' in operation && operation.newCard
      ? successorSerial(operation.newCard, operation.serial)
      : undefined;
  return [operation.serial, operation.address, successor].filter((each) => each !== undefined);
}
