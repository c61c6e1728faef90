import type { Colour } from '../../protocol';

type Rgba = [red: number, green: number, blue: number, alpha: number];

/** Each colour with the hue in degrees at which it ends. */
const HUES: [Colour, number][] = [
  ['red', 15],
  ['orange', 70],
  ['green', 170],
  ['blue', 255],
  ['other', 335],
  ['red', 360],
];

/** Separates Grafana's bluish greys (at most 0.13) from its palest colour (0.19). */
const MIN_CHROMA = 0.15;

/** The colour of the background behind an element's text if that is coloured, else of the text. */
export function colourOf(element: Element): Colour {
  let text = element;
  while (text.firstElementChild?.textContent) text = text.firstElementChild;
  for (let box: Element | null = text; box; box = box.parentElement) {
    const { backgroundImage, backgroundColor } = getComputedStyle(box);
    const background = parse(backgroundImage) ?? parse(backgroundColor);
    if (!background) continue;
    const colour = classify(background);
    if (colour !== 'neutral') return colour;
    break;
  }
  const foreground = parse(getComputedStyle(text).color);
  return foreground ? classify(foreground) : 'neutral';
}

/** Averages the stops of a gradient. Returns nothing for a transparent colour. */
function parse(css: string): Rgba | undefined {
  const stops = [...css.matchAll(/rgba?\(([^)]+)\)/g)].map(([, channels = '']) =>
    channels.split(',').map(Number),
  );
  const mean = (channel: number) =>
    stops.reduce((sum, stop) => sum + (stop[channel] ?? 1), 0) / stops.length;
  return mean(3) > 0 ? [mean(0), mean(1), mean(2), mean(3)] : undefined;
}

function classify([red, green, blue]: Rgba): Colour {
  const chroma = (Math.max(red, green, blue) - Math.min(red, green, blue)) / 255;
  if (chroma < MIN_CHROMA) return 'neutral';
  const radians = Math.atan2(Math.sqrt(3) * (green - blue), 2 * red - green - blue);
  const hue = ((radians * 180) / Math.PI + 360) % 360;
  return HUES.find(([, end]) => hue < end)?.[0] ?? 'other';
}
