// The client of the card holder's API, which the web node forwards to the gateway.

/** Longer than the node's timeouts for the gateway. */
const TIMEOUT_MILLIS = 20_000;

export interface CardPayment {
  readonly kind: 'payment' | 'refund' | 'top-up' | 'cash-out' | 'sent' | 'received';
  readonly units: string;
  readonly atMillis: number;
  readonly stall?: string;
}

export interface CardHistory {
  readonly serial: string;
  readonly state: 'active' | 'blocked' | 'replaced';
  readonly hasPin: boolean;
  readonly balanceUnits: string;
  readonly token: string;
  /** Newest first. */
  readonly payments: readonly CardPayment[];
}

/** Moves the whole balance, once for each key. */
export interface CardMove {
  readonly key: string;
  readonly card: string;
  readonly stubCode: string;
  readonly pin?: string;
  readonly address: string;
}

export type Reply<T> = Readonly<
  { kind: 'ok'; value: T } | { kind: 'refused'; code: string } | { kind: 'unknown' }
>;

export const requestHistory = (card: string): Promise<Reply<CardHistory>> =>
  post('history', { card });

export const requestMove = (move: CardMove): Promise<Reply<{ units: string }>> =>
  post('move', move);

/** Never rejects: whatever is not a recognized response leaves the outcome unknown. */
async function post<T>(operation: string, body: object): Promise<Reply<T>> {
  // AbortSignal.timeout needs iOS 16.
  const abort = new AbortController();
  const timer = setTimeout(() => abort.abort(), TIMEOUT_MILLIS);
  try {
    const response = await fetch(`/api/card/${operation}`, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify(body),
      signal: abort.signal,
    });
    const json = (await response.json()) as { code?: unknown };
    if (response.status === 200) return { kind: 'ok', value: json as T };
    return typeof json.code === 'string' && [400, 409].includes(response.status)
      ? { kind: 'refused', code: json.code }
      : { kind: 'unknown' };
  } catch {
    return { kind: 'unknown' };
  } finally {
    clearTimeout(timer);
  }
}
