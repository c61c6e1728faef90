import { describe, expect, it, vi } from 'vitest';
import * as p from '../../src/index.js';
import { CommitteeFollower } from '../../src/wallet/committee-follower.js';
import { World } from './world.js';

function setClockBack(): void {
  vi.setSystemTime(Date.now() - 7 * 86_400_000);
}

describe('after the clock is set back', () => {
  it('an old refusal is no sign of a committee change', () => {
    const world = new World();
    const follower = new CommitteeFollower(
      world.committee,
      {
        deadline: () => undefined,
      } as never,
      new p.MemoryStore(),
    );
    vi.spyOn(follower, 'poll').mockReturnValue();
    follower.onStopped(0);
    follower.onStopped(1);
    expect(follower.isChanging()).toBe(true);

    setClockBack();

    expect(follower.isChanging()).toBe(false);
  });

  it('a payment that a scan has missed is searched for again', async () => {
    const world = new World();
    const { wallet } = world.device(world.fundedKey());
    let requests = 0;
    world.intercept = ({ request, forward, reply }) => {
      if (request.type !== 'historyRequest') return forward();
      requests++;
      const { account } = request;
      reply({ type: 'historyResponse', account, nextBeforePosition: 0n, entries: [] });
    };
    const countRequests = async (): Promise<number> => {
      requests = 0;
      await world.run(wallet.syncHistory());
      return requests;
    };
    await countRequests();
    const withoutScan = await countRequests();
    expect(await countRequests()).toBe(withoutScan);

    setClockBack();

    expect(await countRequests()).toBeGreaterThan(withoutScan);
  });

  it('the stored balance gets the time of its latest read', async () => {
    const world = new World();
    const { wallet } = world.device(world.fundedKey());
    await world.run(wallet.syncHistory());

    setClockBack();
    await world.run(wallet.syncHistory());

    const last = await world.run(wallet.lastState());
    expect(Number(last!.readMicros / 1_000n)).toBeLessThanOrEqual(Date.now());
  });
});
