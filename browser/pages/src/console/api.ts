// The client of the console API (docs/reference/site-api.md).
import { post, type ApiReply } from '../common/http.js';
import { Observable } from '../common/observable.js';
import type { Body, CommandName, Queries } from './responses.js';

/** Longer than the node's longest timeout for the gateway. */
const TIMEOUT_MILLIS = 60_000;

/** This request changed nothing. */
type Failure = Readonly<{ kind: 'refused'; code: string; message: string }>;

export type Reply<T> = ApiReply<T, Failure>;

/** Amounts become bigints. Times become numbers, whether they were sent as strings or not. */
function revive(name: string, value: unknown): unknown {
  if (typeof value !== 'string') return value;
  if (name === 'units' || name.endsWith('Units')) return BigInt(value);
  return name.endsWith('Millis') ? Number(value) : value;
}

export class ConsoleApi {
  /** Becomes true when the node rejects the login. */
  readonly isRevoked = new Observable(false);
  /** Counts commands, after each of which the figures on display are read again. */
  readonly commands = new Observable(0);

  constructor(private readonly loginCode: string) {}

  query<K extends keyof Queries>(operation: K, body?: Body<K>): Promise<Reply<Queries[K]>> {
    return this.call(operation, body ?? {});
  }

  async command<T>(operation: CommandName, body: object): Promise<Reply<T>> {
    const reply = await this.call<T>(operation, body);
    this.commands.set(this.commands.value + 1);
    return reply;
  }

  private call<T>(operation: string, body: object): Promise<Reply<T>> {
    return post<T, Failure>(`/api/console/${operation}`, body, {
      loginCode: this.loginCode,
      timeoutMillis: TIMEOUT_MILLIS,
      revive,
      failure: (status, code, message) => {
        if (code === 'UNAUTHORIZED') this.isRevoked.set(true);
        return [400, 409, 413].includes(status) ? { kind: 'refused', code, message } : undefined;
      },
    });
  }
}
