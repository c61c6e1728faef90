// The page's one camera. It remembers which codes it has reported, across screens, so that a card
// that stays in the picture does not pay the next sale too.
//
// A code is absent or presented. Entering the picture reports `onCode`, staying in it repeats
// `onStillPresented`, and leaving it reports `onGone`. Only time in which the camera has looked for
// a code counts towards its leaving, so turning the camera off and on does not make a card new.
import type { OnCode } from './code-inputs.js';
import { readFrame, startDecoder } from './qr-reader.js';

const FRAME_INTERVAL_MILLIS = 100;
const STILL_PRESENTED_INTERVAL_MILLIS = 2000;
/** A code has left the picture when the camera has looked for it in vain for this long. */
const GONE_MILLIS = 1500;
/** One frame counts for no more than this, however long a busy page took for it. */
const FRAME_MILLIS_MAX = 300;
/** While a camera sets its focus and exposure, an unreadable picture proves nothing. */
const WARM_UP_MILLIS = 1000;

export type Facing = 'environment' | 'user';

export interface CameraViewer {
  readonly onCode: OnCode;
  readonly onStillPresented: OnCode;
  readonly onGone: OnCode;
  readonly onFailure: () => void;
}

/** The codes that have been reported and have not yet left the picture. */
const presented = new Map<string, { unseenMillis: number; reportedMillis: number }>();
let viewer: CameraViewer | undefined;
let running: { facing: Facing; video: HTMLVideoElement; stream?: MediaStream } | undefined;
let lingering: ReturnType<typeof setTimeout> | undefined;

function observe(text: string | undefined, elapsedMillis: number): void {
  for (const [other, code] of presented) {
    code.unseenMillis = other === text ? 0 : code.unseenMillis + elapsedMillis;
    if (code.unseenMillis < GONE_MILLIS) continue;
    presented.delete(other);
    viewer?.onGone(other);
  }
  if (text === undefined || !viewer) return;
  const [known, now] = [presented.get(text), performance.now()];
  if (known && now - known.reportedMillis < STILL_PRESENTED_INTERVAL_MILLIS) return;
  presented.set(text, { unseenMillis: 0, reportedMillis: now });
  (known ? viewer.onStillPresented : viewer.onCode)(text);
}

async function run(camera: NonNullable<typeof running>): Promise<void> {
  const { facing, video } = camera;
  startDecoder();
  const constraints = { video: { facingMode: facing, width: { ideal: 1280 } } };
  const stream = (camera.stream = await navigator.mediaDevices.getUserMedia(constraints));
  try {
    if (running !== camera) return;
    video.srcObject = stream;
    await video.play();
    let countedMillis = performance.now() + WARM_UP_MILLIS;
    while (running === camera) {
      if (!stream.active) throw new Error('the camera was unplugged or taken by another app');
      if (video.paused) {
        // iOS pauses the video for a call or a dialog. Its last picture says nothing about a code.
        video.play().catch(() => undefined);
        countedMillis = performance.now() + WARM_UP_MILLIS;
      }
      const isLooking = !video.paused && (viewer || presented.size > 0);
      const text = isLooking ? await readFrame(video) : undefined;
      if (running !== camera) return;
      const now = performance.now();
      observe(text, Math.min(Math.max(now - countedMillis, 0), FRAME_MILLIS_MAX));
      countedMillis = Math.max(countedMillis, now);
      video.classList.toggle('has-code', presented.size > 0);
      await new Promise((resolve) => setTimeout(resolve, FRAME_INTERVAL_MILLIS));
    }
  } finally {
    stream.getTracks().forEach((track) => track.stop());
  }
}

export function stopCamera(): void {
  running?.stream?.getTracks().forEach((track) => track.stop());
  running?.video.remove();
  running = undefined;
}

function startCamera(facing: Facing): HTMLVideoElement {
  stopCamera();
  const video = Object.assign(document.createElement('video'), { muted: true, playsInline: true });
  video.setAttribute('aria-hidden', 'true');
  video.classList.add(`facing-${facing}`);
  const camera = (running = { facing, video });
  run(camera).catch(() => {
    if (running !== camera) return;
    stopCamera();
    viewer?.onFailure();
  });
  return video;
}

/**
 * Shows the camera inside `frame`, and reports to `next` until the returned function is called.
 * The camera then stays open for `lingerMillis`, ready for the next screen.
 */
export function viewCamera(
  frame: Element,
  facing: Facing,
  next: CameraViewer,
): (lingerMillis: number) => void {
  clearTimeout(lingering);
  viewer = next;
  presented.forEach((code) => (code.reportedMillis = -Infinity));
  const video = running?.facing === facing ? running.video : startCamera(facing);
  frame.append(video);
  return (lingerMillis) => {
    if (viewer !== next) return;
    viewer = undefined;
    if (lingerMillis === 0 || document.hidden || running?.video !== video) return stopCamera();
    // A video pauses outside the document (HTML, "Playing the media resource").
    document.body.append(video);
    lingering = setTimeout(stopCamera, lingerMillis);
  };
}

globalThis.document?.addEventListener('visibilitychange', () => document.hidden && stopCamera());

// The service worker keeps the decoder for use offline. Without one, it is loaded while there is a connection.
globalThis.addEventListener?.('load', () => navigator.serviceWorker ?? startDecoder());
