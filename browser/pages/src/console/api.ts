// The client of the console API (docs/reference/site-api.md).
import { Observable } from '../common/observable.js';
import type { CommandName, Queries } from './responses.js';

/** Longer than the node's longest timeout for the gateway. */
const TIMEOUT_MILLIS = 60_000;

export type Reply<T> = Readonly<
  | { kind: 'ok'; value: T }
  /** This request changed nothing. */
  | { kind: 'refused'; code: string; message: string }
  | { kind: 'unknown' }
>;

/** Amounts become bigints. Times become numbers, whether they were sent as strings or not. */
function revive(name: string, value: unknown): unknown {
  if (typeof value !== 'string') return value;
  if (name === 'units' || name.endsWith('Units')) return BigInt(value);
  return name.endsWith('Millis') ? Number(value) : value;
}

export const fromJson = (text: string): unknown => JSON.parse(text, revive);

export const toJson = (body: object): string =>
  JSON.stringify(body, (_, value: unknown) => (typeof value === 'bigint' ? String(value) : value));

export class ConsoleApi {
  /** Becomes true when the node rejects the login. */
  readonly isRevoked = new Observable(false);
  /** Counts commands, after each of which the figures on display are read again. */
  readonly commands = new Observable(0);

  constructor(private readonly loginCode: string) {}

  query<K extends keyof Queries>(operation: K, body: object = {}): Promise<Reply<Queries[K]>> {
    return this.post(operation, body);
  }

  async command<T>(operation: CommandName, body: object): Promise<Reply<T>> {
    const reply = await this.post<T>(operation, body);
    this.commands.set(this.commands.value + 1);
    return reply;
  }

  /** Never rejects: whatever is not a recognized response leaves the outcome unknown. */
  private async post<T>(operation: string, body: object): Promise<Reply<T>> {
    // AbortSignal.timeout needs iOS 16.
    const abort = new AbortController();
    const timer = setTimeout(() => abort.abort(), TIMEOUT_MILLIS);
    try {
      const response = await fetch(`/api/console/${operation}`, {
        method: 'POST',
        headers: { Authorization: `Bearer ${this.loginCode}`, 'Content-Type': 'application/json' },
        body: toJson(body),
        signal: abort.signal,
      });
      const json = fromJson(await response.text()) as Record<string, unknown>;
      if (response.status === 200) return { kind: 'ok', value: json as T };
      const { code, message } = json;
      if (code === 'UNAUTHORIZED') this.isRevoked.set(true);
      return [400, 409, 413].includes(response.status) && typeof code === 'string'
        ? { kind: 'refused', code, message: String(message) }
        : { kind: 'unknown' };
    } catch {
      return { kind: 'unknown' };
    } finally {
      clearTimeout(timer);
    }
  }
}
