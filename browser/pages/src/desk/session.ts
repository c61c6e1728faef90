import type { Token } from '@meshpay/client';
import type { DeskApi, Operation } from './api.js';
import type { Outbox } from './outbox.js';

/** What the screens of a logged-in cashier share. */
export interface Session {
  readonly cashier: string;
  readonly token: Token;
  readonly api: DeskApi;
  readonly outbox: Outbox;
  readonly logOut: () => Promise<void>;
}

export interface Start {
  /** Stores an operation and shows its progress. `isNew` is false if it may have been sent before. */
  run: (operation: Operation, isNew: boolean) => Promise<void>;
  /** Leaves the screen if the operation cannot start yet, so that the cashier takes no money for it. */
  check: (operation: Operation) => Promise<void>;
}
