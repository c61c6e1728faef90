// The client of the till API, which the web node forwards to the gateway.

/** Longer than the node's timeouts for the gateway. */
const TIMEOUT_MILLIS = 20_000;

export interface LoginResponse {
  readonly terminal: { readonly name: string };
  readonly stall: { readonly address: string; readonly name: string };
  /** In hexadecimal. */
  readonly readKey: string;
  readonly token: string;
  readonly refundRemainingUnits: string;
  readonly salesEnded: boolean;
}

/** The payment and the refund's number are the idempotency key. */
export interface RefundRequest {
  readonly payer: string;
  readonly sequenceNumber: string;
  readonly orderId: string;
  readonly number: number;
  readonly units: string;
  readonly pin: string;
}

export interface RefundResponse {
  /** Whether an earlier request had paid it. */
  readonly repeated: boolean;
  readonly refundRemainingUnits: string;
}

export type Reply<T> = Readonly<
  | { kind: 'ok'; value: T }
  | { kind: 'refused'; code: string; message: string }
  /** This request was not processed, but an earlier one may have been. */
  | { kind: 'unauthorized' }
  | { kind: 'unknown' }
>;

export const requestLogin = (code: string): Promise<Reply<LoginResponse>> =>
  post('login', code, {});

export const requestRefund = (
  code: string,
  refund: RefundRequest,
): Promise<Reply<RefundResponse>> => post('refund', code, refund);

/** Never rejects: whatever is not a recognized response leaves the outcome unknown. */
async function post<T>(operation: string, loginCode: string, body: object): Promise<Reply<T>> {
  // AbortSignal.timeout needs iOS 16.
  const abort = new AbortController();
  const timer = setTimeout(() => abort.abort(), TIMEOUT_MILLIS);
  try {
    const response = await fetch(`/api/till/${operation}`, {
      method: 'POST',
      headers: { Authorization: `Bearer ${loginCode}`, 'Content-Type': 'application/json' },
      body: JSON.stringify(body),
      signal: abort.signal,
    });
    const json = (await response.json()) as { code?: unknown; message?: unknown };
    const { code, message } = json;
    if (response.status === 200) return { kind: 'ok', value: json as T };
    if (code === 'UNAUTHORIZED') return { kind: 'unauthorized' };
    return typeof code === 'string' && [400, 409].includes(response.status)
      ? { kind: 'refused', code, message: String(message) }
      : { kind: 'unknown' };
  } catch {
    return { kind: 'unknown' };
  } finally {
    clearTimeout(timer);
  }
}
