// For tests and benchmarks: what a cheap camera makes of a code at a dark bar.
import { blur } from './grey-image.js';

const [WIDTH, HEIGHT] = [640, 480];
/** The code with its quiet zone, seen from the front. Turned and tilted, it just fits. */
const SIDE_PIXELS = 340;
const ANGLE = Math.PI / 6;
/** A horizontal field of view of 60 degrees. */
const FOCAL_LENGTH_PIXELS = 554;
/** A standard deviation of 1.4 pixels. */
const BLUR_PASSES = 4;
/** Grey levels out of 255. The light falls by another 30 % toward the right edge. */
const LEVELS = { white: 60, black: 12, background: 24, noise: 4 };

/**
 * Returns the RGBA pixels of a frame in which the code is turned by 30 degrees, tilted by 30 degrees
 * in a random direction, blurred, dim and noisy.
 */
export function poorFrame(
  modules: readonly boolean[][],
  random: () => number,
): { width: number; height: number; data: Uint8ClampedArray<ArrayBuffer> } {
  const tilt = 2 * Math.PI * random();
  const turn = tilt + (random() < 0.5 ? ANGLE : -ANGLE) + (Math.floor(4 * random()) * Math.PI) / 2;
  const [tiltCos, tiltSin] = [Math.cos(tilt), Math.sin(tilt)];
  const [turnCos, turnSin] = [Math.cos(turn), Math.sin(turn)];
  const [cos, sin] = [Math.cos(ANGLE), Math.sin(ANGLE)];
  // The near side looks larger, so the code is moved away from it to stay in the picture.
  const centerX = WIDTH / 2 + 100 * (random() - 0.5);
  const centerY = HEIGHT / 2 + 40 * tiltSin + random();
  const moduleAt = (pixels: number): number =>
    Math.floor((pixels / SIDE_PIXELS + 0.5) * modules.length);
  const gain = 255 / LEVELS.white;

  const light = new Uint8Array(WIDTH * HEIGHT);
  for (let i = 0; i < light.length; i++) {
    const x = i % WIDTH;
    const dx = x - centerX;
    const dy = (i - x) / WIDTH - centerY;
    const along = dx * tiltCos + dy * tiltSin;
    const across = (dy * tiltCos - dx * tiltSin) * cos;
    const scale = 1 / (cos - (along * sin) / FOCAL_LENGTH_PIXELS);
    const column = moduleAt(scale * (along * turnCos - across * turnSin));
    const row = moduleAt(scale * (along * turnSin + across * turnCos));
    const isInside = Math.min(column, row) >= 0 && Math.max(column, row) < modules.length;
    const level = !isInside
      ? LEVELS.background
      : modules[row]?.[column]
        ? LEVELS.black
        : LEVELS.white;
    light[i] = gain * level * (1 - (0.3 * x) / WIDTH);
  }
  const blurred = blur({ width: WIDTH, height: HEIGHT, data: light }, BLUR_PASSES).data;
  const data = new Uint8ClampedArray(4 * light.length).fill(255);
  for (let i = 0; i < light.length; i++) {
    // The sum of three uniform numbers is nearly normal, with a standard deviation of a half.
    const noise = 2 * LEVELS.noise * (random() + random() + random() - 1.5);
    data[4 * i] = data[4 * i + 1] = data[4 * i + 2] = (blurred[i] ?? 0) / gain + noise;
  }
  return { width: WIDTH, height: HEIGHT, data };
}

/** Marsaglia's xorshift32, as numbers from 0 up to 1. */
export function seededRandom(seed: number): () => number {
  let state = Math.imul(seed, 0x9e3779b1) || 1;
  return () => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) / 2 ** 32;
  };
}
