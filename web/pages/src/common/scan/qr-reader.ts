// Loaded on demand, because the decoder is large.
import { decodeQR } from 'qr/decode.js';

const FRAME_SIDE_MAX_PIXELS = 960;
/** A code that fills a photo reads best scaled down; a distant one needs the pixels. */
const PHOTO_SIDES_PIXELS = [1024, 2048, 512];
/** The decoder's default effort and time limit suit video frames (qr/decode.d.ts, DecodeOpts). */
const PHOTO_OPTIONS = { effort: 8, timeLimit: 500 };

const canvas = document.createElement('canvas');

function read(
  source: CanvasImageSource,
  [width, height]: [number, number],
  sideMaxPixels: number,
  options = {},
): string | undefined {
  const context = canvas.getContext('2d', { willReadFrequently: true });
  if (!context || width === 0 || height === 0) return undefined;
  const scale = Math.min(1, sideMaxPixels / Math.max(width, height));
  canvas.width = Math.ceil(width * scale);
  canvas.height = Math.ceil(height * scale);
  // Transparent pixels would read as black.
  context.fillStyle = '#fff';
  context.fillRect(0, 0, canvas.width, canvas.height);
  context.drawImage(source, 0, 0, canvas.width, canvas.height);
  try {
    return decodeQR(context.getImageData(0, 0, canvas.width, canvas.height), options);
  } catch {
    // The decoder throws when it finds no code.
    return undefined;
  }
}

export function readFrame(video: HTMLVideoElement): string | undefined {
  return read(video, [video.videoWidth, video.videoHeight], FRAME_SIDE_MAX_PIXELS);
}

/** Returns undefined if the file is not an image or shows no readable code. */
export async function readPhoto(file: Blob): Promise<string | undefined> {
  const image = new Image();
  image.src = URL.createObjectURL(file);
  try {
    await image.decode();
    for (const side of PHOTO_SIDES_PIXELS) {
      const text = read(image, [image.naturalWidth, image.naturalHeight], side, PHOTO_OPTIONS);
      if (text !== undefined) return text;
    }
    return undefined;
  } catch {
    return undefined;
  } finally {
    URL.revokeObjectURL(image.src);
  }
}
