// The client of DemoApi. The fragment of the page's link is its secret.
import { post } from '../common/http.js';

export interface TillLogin {
  readonly stall: string;
  readonly code: string;
  readonly pin: string;
}

export interface Settings {
  readonly cashier: string;
  readonly organiser: string;
  readonly exampleSales: number;
  readonly topUpUnits: string;
  readonly tills: readonly [TillLogin, ...TillLogin[]];
}

export interface Authority {
  /** `waiting` means that its process runs, but has not said that it votes. */
  readonly state: 'voting' | 'waiting' | 'stopped';
  /** Counted since its process started. */
  readonly votes: number;
}

/** Resolves to undefined if the demo does not answer, or the link is not this demo's. */
async function call<T>(name: string): Promise<T | undefined> {
  const api = { loginCode: location.hash.slice(1), failure: () => undefined };
  const reply = await post<T, never>(`/demo/api/${name}`, {}, api);
  return reply.kind === 'ok' ? reply.value : undefined;
}

export const readSettings = (): Promise<Settings | undefined> => call('settings');

export const readAuthorities = (): Promise<Authority[] | undefined> => call('authorities');

export const setRunning = (index: number, isRunning: boolean): Promise<unknown> =>
  call(`${isRunning ? 'start' : 'stop'}/${index + 1}`);
