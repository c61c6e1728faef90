// Fits the module grid of a QR code to the grey levels of a picture. The decoder works on black and
// white pixels, which place the corners too roughly when a blurred code is seen in perspective.
import { searchFinders, type Finder } from './finder-search.js';
import type { GreyImage } from './grey-image.js';

const SIZE_MIN = 21;
const SIZE_MAX = 121;

/**
 * A perspective view: the centres of the three finder patterns in pixels, how much farther away the
 * right and the bottom one are than the top left one, and the code's side in modules.
 */
type View = Record<
  'x' | 'y' | 'rightX' | 'rightY' | 'bottomX' | 'bottomY' | 'rightDepth' | 'bottomDepth' | 'size',
  number
>;

/** Modules that every code has (ISO/IEC 18004, 6.3): column, row, and a weight that is negative if dark. */
type Pattern = (readonly [number, number, number])[];

/** Concentric squares, with one weight for each ring. The weights add up to zero. */
function rings(weights: readonly number[]): Pattern {
  const pattern: Pattern = [];
  for (let y = 1 - weights.length; y < weights.length; y++) {
    for (let x = 1 - weights.length; x < weights.length; x++) {
      pattern.push([x, y, weights[Math.max(Math.abs(x), Math.abs(y))] ?? 0]);
    }
  }
  return pattern;
}

const FINDER = rings([-1, -1, 1, -1, 17 / 32]);

const ALIGNMENT = rings([-4, 2.5, -1]);

/** The alternating modules between the top left finder and the right or the bottom one. */
function timing(size: number, toward: 'rightDepth' | 'bottomDepth'): Pattern {
  return Array.from({ length: size - 17 }, (_, i) => {
    const weight = i % 2 ? 1 : -1;
    return toward === 'rightDepth' ? [8 + i, 6, weight] : [6, 8 + i, weight];
  });
}

/** The grey level at the centre of a module, interpolated between four pixels. */
function sample({ width, data }: GreyImage, view: View, column: number, row: number): number {
  const s = (column - 3) / (view.size - 7);
  const t = (row - 3) / (view.size - 7);
  const corner = 1 - s - t;
  const right = s * view.rightDepth;
  const bottom = t * view.bottomDepth;
  const depth = corner + right + bottom;
  const x = (corner * view.x + right * view.rightX + bottom * view.bottomX) / depth;
  const y = (corner * view.y + right * view.rightY + bottom * view.bottomY) / depth;
  const i = Math.floor(y) * width + Math.floor(x);
  if (!(i >= 0 && i + width + 1 < data.length)) return 0;
  const dx = x - Math.floor(x);
  const dy = y - Math.floor(y);
  const above = (data[i] ?? 0) * (1 - dx) + (data[i + 1] ?? 0) * dx;
  const below = (data[i + width] ?? 0) * (1 - dx) + (data[i + width + 1] ?? 0) * dx;
  return above * (1 - dy) + below * dy;
}

function match(image: GreyImage, view: View, pattern: Pattern, column = 0, row = 0): number {
  let sum = 0;
  for (const cell of pattern) sum += cell[2] * sample(image, view, column + cell[0], row + cell[1]);
  return sum;
}

function matchFinders(image: GreyImage, view: View): number {
  const far = view.size - 4;
  const at = (column: number, row: number): number => match(image, view, FINDER, column, row);
  return at(3, 3) + at(far, 3) + at(3, far);
}

/** Hill climbing: changes one value at a time by its step, and halves the steps when stuck. */
function climb(start: View, steps: Partial<View>, score: (view: View) => number): View {
  const view = { ...start };
  let best = score(view);
  for (let round = 0, scale = 1; round < 16 && scale > 0.2; round++) {
    const before = best;
    for (const [name, step] of Object.entries(steps) as [keyof View, number][]) {
      for (const change of [scale * step, -scale * step]) {
        view[name] += change;
        const next = score(view);
        if (next > best) {
          best = next;
          break;
        }
        view[name] -= change;
      }
    }
    if (best === before) scale /= 2;
  }
  return view;
}

const CORNER_STEPS = { x: 1, y: 1, rightX: 1, rightY: 1, bottomX: 1, bottomY: 1 };

/** The view with these finders in its corners, if a code can look like that. */
function viewOf(corner: Finder, right: Finder, bottom: Finder): View | undefined {
  const { x, y } = corner;
  const [width, height] = [
    Math.hypot(right.x - x, right.y - y),
    Math.hypot(bottom.x - x, bottom.y - y),
  ];
  const diagonal = Math.hypot(right.x - bottom.x, right.y - bottom.y);
  const area = (right.x - x) * (bottom.y - y) - (right.y - y) * (bottom.x - x);
  const longer = Math.max(width, height);
  if (area <= 0.45 * longer ** 2 || diagonal < 0.9 * longer) return undefined;
  const modulePixels = (corner.modulePixels + right.modulePixels + bottom.modulePixels) / 3;
  const size = Math.sqrt(area) / modulePixels + 7;
  if (size < SIZE_MIN - 4 || size > SIZE_MAX) return undefined;
  // In perspective, areas shrink with the third power of the distance.
  const depth = (finder: Finder): number => (corner.modulePixels / finder.modulePixels) ** (2 / 3);
  const corners = { x, y, rightX: right.x, rightY: right.y, bottomX: bottom.x, bottomY: bottom.y };
  return { ...corners, rightDepth: depth(right), bottomDepth: depth(bottom), size };
}

function pickFinders(image: GreyImage, finders: readonly Finder[]): View | undefined {
  let best: { view?: View; score: number } = { score: 0 };
  for (const corner of finders) {
    for (const right of finders) {
      for (const bottom of finders) {
        const view = viewOf(corner, right, bottom);
        if (!view) continue;
        const score = (corner.weight + right.weight + bottom.weight) * matchFinders(image, view);
        if (score > best.score) best = { view, score };
      }
    }
  }
  return best.view;
}

/** The finders leave the size and the perspective uncertain; the timing patterns settle both. */
function fitTiming(image: GreyImage, rough: View): View {
  let best = { view: rough, score: -Infinity };
  for (let size = SIZE_MIN; size <= SIZE_MAX; size += 4) {
    if (Math.abs(size - rough.size) > 0.2 * rough.size) continue;
    const view = { ...rough, size };
    let score = 0;
    for (const depth of ['rightDepth', 'bottomDepth'] as const) {
      const [pattern, trial] = [timing(size, depth), { ...view }];
      let highest = -Infinity;
      for (trial[depth] -= 0.15; trial[depth] < rough[depth] + 0.15; trial[depth] += 0.7 / size) {
        const next = match(image, trial, pattern) / Math.sqrt(pattern.length);
        if (next > highest) [highest, view[depth]] = [next, trial[depth]];
      }
      score += highest;
    }
    if (score > best.score) best = { view, score };
  }
  return best.view;
}

/** Of the views with nearly the same depths, the one that meets the fourth corner's alignment pattern. */
function fitAlignment(image: GreyImage, timed: View): View {
  const { size } = timed;
  const lines = [...timing(size, 'rightDepth'), ...timing(size, 'bottomDepth')];
  const score = (view: View): number =>
    match(image, view, lines) + match(image, view, ALIGNMENT, size - 7, size - 7);
  const step = 0.4 / size;
  let best = { view: timed, score: -Infinity };
  for (let right = -5; right <= 5; right++) {
    for (let bottom = -5; bottom <= 5; bottom++) {
      const rightDepth = timed.rightDepth + right * step;
      const view = { ...timed, rightDepth, bottomDepth: timed.bottomDepth + bottom * step };
      const next = score(view);
      if (next > best.score) best = { view, score: next };
    }
  }
  const steps = { ...CORNER_STEPS, rightDepth: step, bottomDepth: step };
  return climb(best.view, steps, (view) => score(view) + matchFinders(image, view));
}

/** Returns the grey level of each module, row by row, with `border` modules of the quiet zone. */
export function sampleModules(image: GreyImage, border: number): GreyImage | undefined {
  const flat = pickFinders(image, searchFinders(image));
  if (!flat) return undefined;
  const steps = { ...CORNER_STEPS, rightDepth: 0.04, bottomDepth: 0.04, size: 2 };
  const rough = climb(flat, steps, (view) => matchFinders(image, view));
  const view = fitAlignment(image, fitTiming(image, rough));
  const side = Math.round(view.size) + 2 * border;
  const data = new Uint8Array(side * side).map((_, i) =>
    sample(image, view, (i % side) - border, Math.floor(i / side) - border),
  );
  return { width: side, height: side, data };
}
