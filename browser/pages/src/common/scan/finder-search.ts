// Looks for the three large squares in the corners of a QR code (ISO/IEC 18004, 6.3.3).
import { blur, type GreyImage } from './grey-image.js';

export interface Finder {
  x: number;
  y: number;
  modulePixels: number;
  /** Grows with the number of rows that cross it, and with how well they fit. */
  weight: number;
}

const BLOCK_SHIFT = 2;
const NOISE_LEVELS = 2;
const FINDERS_MAX = 8;
/** How far the runs of one line may be off in all, in modules. */
const MISFIT_MAX = 3;

/** 1 for each pixel that is darker than its surroundings. */
function darkPixels({ width, height, data }: GreyImage): Uint8Array {
  const [columns, rows] = [(width >> BLOCK_SHIFT) + 1, (height >> BLOCK_SHIFT) + 1];
  const sums = new Uint16Array(columns * rows);
  for (let y = 0, i = 0; y < height; y++) {
    for (let x = 0; x < width; x++, i++) {
      const block = (y >> BLOCK_SHIFT) * columns + (x >> BLOCK_SHIFT);
      sums[block] = (sums[block] ?? 0) + (data[i] ?? 0);
    }
  }
  const blocks = new Uint8Array(sums.map((sum) => sum >> (2 * BLOCK_SHIFT)));
  const means = blur({ width: columns, height: rows, data: blocks }, 4).data;
  const dark = new Uint8Array(width * height);
  for (let y = 0, i = 0; y < height; y++) {
    const row = (y >> BLOCK_SHIFT) * columns;
    for (let x = 0; x < width; x++, i++) {
      dark[i] = (data[i] ?? 0) < (means[row + (x >> BLOCK_SHIFT)] ?? 0) - NOISE_LEVELS ? 1 : 0;
    }
  }
  return dark;
}

/** Measures a line through a dark pixel, if its runs are about 1:1:3:1:1 modules long. */
function cross(
  dark: Uint8Array,
  start: number,
  step: number,
): { offset: number; length: number; misfit: number } | undefined {
  const edge = (from: number, direction: number, color: number): number => {
    let distance = from;
    while (dark[start + direction * distance * step] === color) distance++;
    return distance;
  };
  const [coreBefore, coreAfter] = [edge(0, -1, 1), edge(0, 1, 1)];
  const [gapBefore, gapAfter] = [edge(coreBefore, -1, 0), edge(coreAfter, 1, 0)];
  const [ringBefore, ringAfter] = [edge(gapBefore, -1, 1), edge(gapAfter, 1, 1)];
  // Distances between like edges do not depend on how far blur and threshold widen the dark runs.
  const length = (ringBefore + gapBefore + gapAfter + ringAfter - 2) / 2;
  const misfit =
    Math.abs((6 * (ringBefore - coreBefore)) / length - 2) +
    Math.abs((6 * (ringAfter - coreAfter)) / length - 2) +
    Math.abs((6 * (gapBefore + coreAfter - 1)) / length - 4) +
    Math.abs((6 * (gapAfter + coreBefore - 1)) / length - 4);
  const offset = (coreAfter + gapAfter - coreBefore - gapBefore) / 4;
  return length >= 12 && misfit < MISFIT_MAX ? { offset, length, misfit } : undefined;
}

/** Returns the most likely finder patterns. */
export function searchFinders(image: GreyImage): Finder[] {
  const { width } = image;
  const dark = darkPixels(image);
  const finders: Finder[] = [];
  for (let i = 0, runStart = 0; i < dark.length; i++) {
    if (dark[i] === 1) continue;
    const middle = (runStart + i) >> 1;
    const across = i - runStart >= 5 && cross(dark, middle, 1);
    runStart = i + 1;
    const down = across && cross(dark, middle, width);
    if (!down || down.length > 1.5 * across.length || across.length > 1.5 * down.length) continue;
    const center = middle + Math.round(down.offset) * width;
    const [rising, falling] = [cross(dark, center, width - 1), cross(dark, center, width + 1)];
    if (!rising || !falling) continue;
    const [x, y] = [(middle % width) + across.offset, Math.floor(middle / width) + down.offset];
    const weight = 1 / (1 + across.misfit + down.misfit + rising.misfit + falling.misfit);
    const diagonal = Math.SQRT2 * (rising.length + falling.length);
    const modulePixels = Math.min(across.length + down.length, diagonal) / 12;
    const known = finders.find((other) => Math.hypot(other.x - x, other.y - y) < 2 * modulePixels);
    if (!known) {
      finders.push({ x, y, modulePixels, weight });
      continue;
    }
    known.weight += weight;
    known.x += ((x - known.x) * weight) / known.weight;
    known.y += ((y - known.y) * weight) / known.weight;
  }
  return finders.sort((a, b) => b.weight - a.weight).slice(0, FINDERS_MAX);
}
