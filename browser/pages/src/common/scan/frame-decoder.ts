// Finds a QR code in a picture, also in a dim, blurred and tilted one.
import { decodeQR, type DecodeOpts } from 'qr/decode.js';
import { blur, type GreyImage } from './grey-image.js';
import { sampleModules } from './grid-fit.js';

/** Four bytes per pixel, as in ImageData. */
export interface Frame {
  readonly width: number;
  readonly height: number;
  readonly data: Uint8ClampedArray;
}

const BORDER_MODULES = 2;
const MODULE_PIXELS = 3;
const CONTRAST_LEVELS_MIN = 8;

function decode(image: GreyImage, options: DecodeOpts = {}): string | undefined {
  try {
    // Of a planar format, the decoder reads only the first plane (qr/decode.d.ts, DecodeOpts).
    return decodeQR(image, { format: 'I420', ...options });
  } catch {
    // The decoder throws when it finds no code.
    return undefined;
  }
}

/** The green channel, amplified until the brightest pixel is white. Undefined if it is featureless. */
function brighten({ width, height, data }: Frame): GreyImage | undefined {
  let [darkest, brightest] = [255, 0];
  for (let i = 1; i < data.length; i += 4) {
    darkest = Math.min(darkest, data[i] ?? 0);
    brightest = Math.max(brightest, data[i] ?? 0);
  }
  if (brightest - darkest < CONTRAST_LEVELS_MIN) return undefined;
  const gain = Math.floor((255 * 256) / brightest);
  const grey = new Uint8Array(width * height);
  for (let i = 0; i < grey.length; i++) grey[i] = ((data[4 * i + 1] ?? 0) * gain) >> 8;
  return { width, height, data: grey };
}

/**
 * Draws sampled modules in black and white. Blur mixes a module with its neighbours, so `sharpening`
 * is their share in its threshold; the rest is the brightness of the wider area.
 */
function redraw(modules: GreyImage, sharpening: number): GreyImage {
  const [near, wide] = [blur(modules, 1).data, blur(modules, 24).data];
  const side = modules.width * MODULE_PIXELS;
  const data = new Uint8Array(side * side).fill(255);
  for (let row = BORDER_MODULES; row < modules.height - BORDER_MODULES; row++) {
    for (let column = BORDER_MODULES; column < modules.width - BORDER_MODULES; column++) {
      const i = row * modules.width + column;
      const threshold = sharpening * (near[i] ?? 0) + (1 - sharpening) * (wide[i] ?? 0);
      if ((modules.data[i] ?? 0) > threshold) continue;
      for (let y = 0; y < MODULE_PIXELS; y++) {
        const start = (row * MODULE_PIXELS + y) * side + column * MODULE_PIXELS;
        data.fill(0, start, start + MODULE_PIXELS);
      }
    }
  }
  return { width: side, height: side, data };
}

/** Samples a code that the decoder could not, and gives it a clean copy to decode. */
function refit(image: GreyImage): string | undefined {
  const modules = sampleModules(blur(image, 1), BORDER_MODULES);
  return modules && (decode(redraw(modules, 0.7)) ?? decode(redraw(modules, 0.3)));
}

export function decodeFrame(frame: Frame, options: DecodeOpts = {}): string | undefined {
  const image = brighten(frame);
  return image && (decode(image, options) ?? refit(image));
}
