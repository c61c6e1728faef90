// The rounds and seeds of randomized tests. Seeds are chosen as in io.meshpay.testing.Seed.
import { spawnSync } from 'node:child_process';
import { createHash, randomInt } from 'node:crypto';

const SEED_LIMIT = 2 ** 31;
const setting = process.env.MESHPAY_SEED ?? '';

if (!/^(|random|-?\d+)$/.test(setting)) {
  throw new Error(`invalid MESHPAY_SEED ${setting}: expected a number or random`);
}

/** The seed that MESHPAY_SEED gives to repeat a run, if any. */
export const GIVEN_SEED = setting === '' || setting === 'random' ? undefined : Number(setting);

/** Returns a test's seed: by default, a hash of its name and of the commit's tree. */
export function seedFor(test: string): number {
  if (GIVEN_SEED !== undefined) return GIVEN_SEED;
  if (setting === 'random') return randomInt(SEED_LIMIT);
  // Outside a git checkout, the seeds are constant.
  const git = spawnSync('git', ['rev-parse', 'HEAD^{tree}'], { encoding: 'utf8' });
  const tree = git.status === 0 ? git.stdout.trim() : '';
  return createHash('sha256').update(`${tree} ${test}`).digest().readUInt32BE() % SEED_LIMIT;
}

/** Returns a function that draws the seed's next integer from 0 to below a limit. */
export function drawsFrom(seed: number): (limit: number) => number {
  let counter = 0;
  return (limit) =>
    createHash('sha256').update(`${seed} ${counter++}`).digest().readUInt32BE() % limit;
}

/** Chooses the size of a test: `few`, unless MESHPAY_ROUNDS is `full`. */
export function rounds<T>(few: T, full: T): T {
  const size = process.env.MESHPAY_ROUNDS || 'few';
  if (size !== 'few' && size !== 'full') {
    throw new Error(`invalid MESHPAY_ROUNDS ${size}: expected few or full`);
  }
  return size === 'few' ? few : full;
}
