// Hands pictures to the decoder, which is loaded on demand because it is large.
import type { DecodeRequest } from './decoder-worker.js';

const FRAME_SIDE_MAX_PIXELS = 960;
/** A code that fills a photo reads best scaled down; a distant one needs the pixels. */
const PHOTO_SIDES_PIXELS = [1024, 2048, 512];
/** The decoder's default effort and time limit suit video frames (qr/decode.d.ts, DecodeOpts). */
const PHOTO_OPTIONS = { effort: 8, timeLimit: 500 };

let canvas: HTMLCanvasElement | undefined;
let worker: Worker | undefined;
/** The worker answers in the order of the requests. */
const waiting: { resolve: (text?: string) => void; reject: (error: Error) => void }[] = [];

export function startDecoder(): Worker {
  if (worker) return worker;
  worker = new Worker(new URL('./decoder-worker.ts', import.meta.url));
  worker.onmessage = ({ data }: MessageEvent<string | undefined>) => waiting.shift()?.resolve(data);
  worker.onerror = () => {
    worker?.terminate();
    worker = undefined;
    for (const { reject } of waiting.splice(0)) reject(new Error('the QR decoder failed to run'));
  };
  return worker;
}

async function read(
  source: CanvasImageSource,
  [width, height]: [number, number],
  sideMaxPixels: number,
  options = {},
): Promise<string | undefined> {
  canvas ??= document.createElement('canvas');
  const context = canvas.getContext('2d', { willReadFrequently: true });
  if (!context || width === 0 || height === 0) return undefined;
  const scale = Math.min(1, sideMaxPixels / Math.max(width, height));
  canvas.width = Math.ceil(width * scale);
  canvas.height = Math.ceil(height * scale);
  // Transparent pixels would read as black.
  context.fillStyle = '#fff';
  context.fillRect(0, 0, canvas.width, canvas.height);
  context.drawImage(source, 0, 0, canvas.width, canvas.height);
  const { data } = context.getImageData(0, 0, canvas.width, canvas.height);
  const frame = { width: canvas.width, height: canvas.height, data };
  startDecoder().postMessage({ frame, options } satisfies DecodeRequest, [data.buffer]);
  return new Promise((resolve, reject) => waiting.push({ resolve, reject }));
}

export function readFrame(video: HTMLVideoElement): Promise<string | undefined> {
  return read(video, [video.videoWidth, video.videoHeight], FRAME_SIDE_MAX_PIXELS);
}

/** Returns undefined if the file is not an image or shows no readable code. Rejects if the decoder fails. */
export async function readPhoto(file: Blob): Promise<string | undefined> {
  const image = new Image();
  image.src = URL.createObjectURL(file);
  try {
    const isImage = await image.decode().then(
      () => true,
      () => false,
    );
    if (!isImage) return undefined;
    for (const side of PHOTO_SIDES_PIXELS) {
      const text = await read(
        image,
        [image.naturalWidth, image.naturalHeight],
        side,
        PHOTO_OPTIONS,
      );
      if (text !== undefined) return text;
    }
    return undefined;
  } finally {
    URL.revokeObjectURL(image.src);
  }
}
