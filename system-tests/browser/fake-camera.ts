import { renameSync, writeFileSync } from 'node:fs';
import { type Page, expect } from '@playwright/test';
import { encodeQR } from 'qr';

type Size = readonly [width: number, height: number];

export const CAMERA_SIZE: Size = [640, 480];
/** A till reads ten frames a second. At full size, blank ones alone take about a sixth of a core. */
const BLANK_SIZE: Size = [64, 48];
const [BLACK, WHITE, NO_COLOR] = [16, 235, 128];

/**
 * Writes a video of a QR code for Chromium's `--use-file-for-fake-video-capture`: one YUV 4:2:0
 * frame in a Y4M file, which Chromium repeats. Call it before the page opens the camera. Without a
 * text, the video is blank.
 */
export function writeCameraFile(path: string, text: string | undefined): void {
  const [[width, height], framesPerSecond] =
    text === undefined ? [BLANK_SIZE, 2] : [CAMERA_SIZE, 10];
  const modules = text === undefined ? [[false]] : encodeQR(text, 'raw', { border: 4 });
  const scale = Math.floor((0.8 * height) / modules.length);
  const size = scale * modules.length;
  const [left, top] = [(width - size) >> 1, (height - size) >> 1];
  const luma = Buffer.alloc(width * height, WHITE);
  for (let y = 0; y < size; y++) {
    for (let x = 0; x < size; x++) {
      const isDark = modules[Math.floor(y / scale)]?.[Math.floor(x / scale)];
      if (isDark) luma[(top + y) * width + left + x] = BLACK;
    }
  }
  const header = `YUV4MPEG2 W${width} H${height} F${framesPerSecond}:1 Ip A1:1 C420jpeg\nFRAME\n`;
  const chroma = Buffer.alloc((width * height) / 2, NO_COLOR);
  // A camera that is still open must keep its file, whose frames may have another size.
  writeFileSync(`${path}.new`, Buffer.concat([Buffer.from(header), luma, chroma]));
  renameSync(`${path}.new`, path);
}

/** Properties of `window`. In Firefox, each WebDriver script has its own `globalThis`. */
interface CameraGlobals {
  /** The picture as one string per row of modules, with 1 for a dark one. */
  cameraPicture: string[];
  lastCameraPicture?(): Promise<string[]>;
}

export function pictureOf(text: string): string[] {
  return encodeQR(text, 'raw', { border: 4 }).map((row) => row.map(Number).join(''));
}

/** Runs in the page. */
export function showPicture(picture: string[]): void {
  (window as unknown as CameraGlobals).cameraPicture = picture;
}

/**
 * Runs in the page: replaces its camera with a canvas that shows `cameraPicture`. The optional
 * second size applies while the picture is empty.
 */
export function installCamera([width, height, blankWidth = width, blankHeight = height]: readonly [
  ...Size,
  number?,
  number?,
]): void {
  const globals = window as unknown as CameraGlobals;
  if (!navigator.mediaDevices) return;
  localStorage.setItem('meshpay.camera', localStorage.getItem('meshpay.camera') ?? 'on');
  globals.cameraPicture = [];
  MediaDevices.prototype.getUserMedia = async () => {
    if (globals.lastCameraPicture) globals.cameraPicture = await globals.lastCameraPicture();
    const canvas = Object.assign(document.createElement('canvas'), { width, height });
    const context = canvas.getContext('2d') as CanvasRenderingContext2D;
    // Without a frame rate, the video stops after two frames in WebKitGTK 2.50.
    const stream = canvas.captureStream(10);
    let drawn: string[] | undefined;
    let ticks = 0;
    const timer = setInterval(() => {
      if (!stream.active) clearInterval(timer);
      // A canvas sends a frame only when it is drawn on, and a busy browser may drop a frame.
      if (drawn === globals.cameraPicture && ++ticks % 25 !== 0) return;
      drawn = globals.cameraPicture;
      const size =
        drawn.length > 0 ? { width, height } : { width: blankWidth, height: blankHeight };
      if (canvas.width !== size.width) Object.assign(canvas, size);
      context.fillStyle = '#fff';
      context.fillRect(0, 0, width, height);
      context.fillStyle = '#000';
      const scale = Math.floor((0.9 * height) / drawn.length);
      for (const [y, row] of drawn.entries()) {
        for (const { index, 0: run } of row.matchAll(/1+/g)) {
          context.fillRect(100 + index * scale, 20 + y * scale, run.length * scale, scale);
        }
      }
    }, 10);
    return stream;
  };
}

/** A camera for one page, whose picture a test can change. The picture survives a reload. */
export class FakeCamera {
  private picture: string[] = [];

  private constructor(private readonly page: Page) {}

  /** Call this before the page is opened. The camera counts as allowed. */
  static async attach(page: Page): Promise<FakeCamera> {
    const camera = new FakeCamera(page);
    await page.exposeFunction('lastCameraPicture', () => camera.picture);
    await page.addInitScript(installCamera, [...CAMERA_SIZE, ...BLANK_SIZE] as const);
    return camera;
  }

  async show(text: string): Promise<void> {
    await this.draw(pictureOf(text));
  }

  /** Empties the picture, and waits until the page has noticed that the code is gone. */
  async clear(): Promise<void> {
    await this.draw([]);
    await expect(this.page.locator('video.has-code')).toHaveCount(0);
  }

  private async draw(picture: string[]): Promise<void> {
    this.picture = picture;
    await this.page.evaluate(showPicture, picture);
  }
}

/** Presses keys one millisecond apart, by their time stamps, however busy the machine is. */
export async function pressKeys(
  page: Page,
  keys: readonly { key: string; code?: string; shiftKey?: boolean }[],
): Promise<void> {
  const session = await page.context().newCDPSession(page);
  const startMillis = Date.now();
  await Promise.all(
    keys.map(({ key, code, shiftKey }, i) =>
      session.send('Input.dispatchKeyEvent', {
        type: 'keyDown',
        key,
        code,
        text: key === 'Enter' ? '\r' : key.length === 1 ? key : undefined,
        modifiers: shiftKey ? 8 : 0,
        timestamp: (startMillis + i) / 1000,
      }),
    ),
  );
  await session.detach();
}

/** Types a code as a USB scanner does, followed by Enter. */
export async function typeCode(page: Page, text: string): Promise<void> {
  await pressKeys(
    page,
    [...text, 'Enter'].map((key) => ({ key })),
  );
}
