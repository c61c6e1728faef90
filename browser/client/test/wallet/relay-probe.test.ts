import { afterEach, expect, it, vi } from 'vitest';
import { Relay, type RelaySocket } from '../../src/net/relay.js';

afterEach(() => vi.useRealTimers());

it('opens no socket while the web node is unreachable, and one soon after its return', async () => {
  vi.useFakeTimers();
  let [isUp, sockets] = [false, 0];
  class Socket implements RelaySocket {
    binaryType = '';
    constructor() {
      sockets++;
    }
    addEventListener(type: string, listener: (event: { data: unknown }) => void): void {
      if (type === (isUp ? 'open' : 'error')) setTimeout(listener, 10);
    }
    send = vi.fn();
    close = vi.fn();
  }
  const isReachable = (): Promise<boolean> => Promise.resolve(isUp);
  const relay = Relay.connect('ws://node/relay', { WebSocket: Socket, isReachable });

  await vi.advanceTimersByTimeAsync(160_000);
  expect([relay.status, sockets]).toEqual(['disconnected', 1]);
  isUp = true;
  await vi.advanceTimersByTimeAsync(2_100);
  expect([relay.status, sockets]).toEqual(['connected', 2]);
  await vi.advanceTimersByTimeAsync(60_000);
  expect([relay.status, sockets]).toEqual(['connected', 2]);
  relay.close();
});
