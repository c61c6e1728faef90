// Requests to the web node (docs/reference/site-api.md).

/** Longer than the node's timeouts for the gateway, except those of the console. */
const TIMEOUT_MILLIS = 20_000;

/** The outcome of a request. `Failure` is what an API makes of the errors that it recognizes. */
export type ApiReply<T, Failure> = Readonly<
  { kind: 'ok'; value: T } | Failure | { kind: 'unknown' }
>;

/** A type of `contract.ts` whose fields of these names are converted, as `Api.revive` does. */
export type Revived<T, Name extends string, To> = T extends readonly (infer Element)[]
  ? Revived<Element, Name, To>[]
  : T extends object
    ? {
        [K in keyof T]: K extends Name
          ? To | Extract<T[K], null | undefined>
          : Revived<T[K], Name, To>;
      }
    : T;

export interface Api<Failure> {
  readonly loginCode?: string;
  readonly timeoutMillis?: number;
  /** Converts the fields of a response, as for `JSON.parse`. */
  readonly revive?: (name: string, value: unknown) => unknown;
  /** Returns undefined for an error that it does not recognize. */
  readonly failure: (status: number, code: string, message: string) => Failure | undefined;
}

export const toJson = (body: object): string =>
  JSON.stringify(body, (_, value: unknown) => (typeof value === 'bigint' ? String(value) : value));

/** Resolves to undefined if the request fails or times out, which includes reading its body. */
export async function tryFetch<T>(
  path: string,
  timeoutMillis: number,
  init: RequestInit,
  read: (response: Response) => Promise<T>,
): Promise<T | undefined> {
  // AbortSignal.timeout needs iOS 16.
  const abort = new AbortController();
  const timer = setTimeout(() => abort.abort(), timeoutMillis);
  try {
    return await read(await fetch(path, { ...init, signal: abort.signal }));
  } catch {
    return undefined;
  } finally {
    clearTimeout(timer);
  }
}

/** Never rejects: whatever is not a recognized response leaves the outcome unknown. */
export async function post<T, Failure>(
  path: string,
  body: object,
  { loginCode, timeoutMillis = TIMEOUT_MILLIS, revive, failure }: Api<Failure>,
): Promise<ApiReply<T, Failure>> {
  const login = loginCode !== undefined && { Authorization: `Bearer ${loginCode}` };
  const headers = { ...login, 'Content-Type': 'application/json' };
  const init = { method: 'POST', headers, body: toJson(body) };
  const outcome = await tryFetch(path, timeoutMillis, init, async (response) => {
    const json = JSON.parse(await response.text(), revive) as Record<string, unknown>;
    const { code, message } = json;
    if (response.status === 200) return { kind: 'ok', value: json as T } as const;
    return typeof code === 'string' ? failure(response.status, code, String(message)) : undefined;
  });
  return outcome ?? { kind: 'unknown' };
}
