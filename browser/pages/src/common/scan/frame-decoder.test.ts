import { describe, expect, test } from 'vitest';
import { GIVEN_SEED, rounds } from '../../../../client/test/seed.js';
import { qrModules } from '../ui/QrCode.js';
import { decodeFrame } from './frame-decoder.js';
import { poorFrame, seededRandom } from './poor-frame.js';

// A single frame may fail by chance, so the seed is fixed unless one is given.
const seed = GIVEN_SEED ?? 1;
const FRAMES = Number(process.env.MESHPAY_FRAMES ?? rounds(5, 12));
/** The decoder's retries would otherwise depend on the machine's speed. */
const UNHURRIED = { timeLimit: Infinity };

describe(`MESHPAY_SEED=${seed}`, () => {
  const random = seededRandom(seed);
  const draw = (alphabet: string, count: number): string =>
    Array.from({ length: count }, () => alphabet[Math.floor(random() * alphabet.length)]).join('');
  const digits = (count: number): string => draw('0123456789', count);
  const request = (items: string): string =>
    `https://pay.example.org/#meshpay:mp1${draw('acdefghjk023456789', 58)}?amount=23.50&token=EUR` +
    `&order=${draw('0123456789abcdef', 36)}&for=${encodeURIComponent(items)}`;

  test.each([
    ['a card', () => `https://pay.example.org/#card=${digits(44)}`],
    ['an order code', () => `1${digits(415)}`],
    ['a request with a basket', () => request('2× Beer, 1× Cola, 1× Fries, 3× Cup deposit, Tip')],
    ['the longest request of a till', () => request('2× Beer, '.repeat(20)).slice(0, 425)],
  ])('%s is read from blurred, tilted, dim and noisy frames', (name, newText) => {
    let read = 0;
    for (let i = 0; i < FRAMES; i++) {
      const text = newText();
      const result = decodeFrame(poorFrame(qrModules(text), random), UNHURRIED);
      expect([text, undefined]).toContain(result);
      if (result === text) read++;
    }
    console.info(`${name}: ${read} of ${FRAMES} frames`);
    // A camera delivers several frames a second.
    expect(read).toBeGreaterThanOrEqual(0.8 * FRAMES);
  });

  test('noise, even light and tiny pictures show no code', () => {
    for (const [width, height] of [
      [1, 1],
      [3, 200],
      [200, 3],
      [320, 240],
    ] as const) {
      for (const pixel of [() => 0, () => 255, () => 256 * random()]) {
        const data = new Uint8ClampedArray(4 * width * height).map(pixel);
        expect(decodeFrame({ width, height, data })).toBeUndefined();
      }
    }
  });
});
