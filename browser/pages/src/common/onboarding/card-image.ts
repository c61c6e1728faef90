import { qrPath } from '../ui/QrCode.js';

export interface RecoveryCard {
  readonly title: string;
  readonly site: string;
  readonly warning: string;
  readonly link: string;
  readonly words: readonly string[];
}

const WIDTH = 900;
const HEIGHT = 1300;
const MARGIN = 60;
const CODE_SIDE = 560;
const WORDS_PER_COLUMN = 8;

/** Below this, a margin is not white. Some browsers add slight noise, which does no harm. */
const WHITE_MIN = 240;

/** Draws the card as a PNG image, which a phone can keep among its photos; null if that fails. */
export function drawCard(card: RecoveryCard): Promise<Blob | null> {
  const canvas = Object.assign(document.createElement('canvas'), { width: WIDTH, height: HEIGHT });
  const context = canvas.getContext('2d');
  if (!context) return Promise.resolve(null);
  const write = (text: string, font: string, x: number, y: number): void => {
    context.font = `${font} system-ui, sans-serif`;
    context.fillText(text, context.direction === 'rtl' ? WIDTH - x : x, y, WIDTH - x - MARGIN);
  };
  context.fillStyle = '#fff';
  context.fillRect(0, 0, WIDTH, HEIGHT);
  context.fillStyle = '#000';
  context.direction = document.dir === 'rtl' ? 'rtl' : 'ltr';
  write(card.title, 'bold 48px', MARGIN, 90);
  write(card.site, '30px', MARGIN, 140);
  write(card.warning, 'bold 30px', MARGIN, 1240);
  // The words are English in every language.
  context.direction = 'ltr';
  card.words.forEach((word, index) => {
    const x = MARGIN + Math.floor(index / WORDS_PER_COLUMN) * 270;
    write(`${index + 1}. ${word}`, '34px', x, 800 + (index % WORDS_PER_COLUMN) * 52);
  });
  const { size, path } = qrPath(card.link);
  // Whole pixels per module keep the edges sharp.
  const scale = Math.floor(CODE_SIDE / size);
  context.setTransform(scale, 0, 0, scale, Math.floor((WIDTH - size * scale) / 2), 180);
  context.fill(new Path2D(path));
  // With privacy.resistFingerprinting, Firefox returns a random pattern for every read of a canvas
  // (ImageExtraction::Placeholder in dom/canvas/CanvasUtils.cpp), which includes toBlob.
  const margin = context.getImageData(0, 0, WIDTH, 1).data;
  const code = context.getImageData(0, 180 + CODE_SIDE / 2, WIDTH, 1).data;
  const isDark = (value: number): boolean => value < WHITE_MIN;
  if (margin.some(isDark) || !code.some(isDark)) return Promise.resolve(null);
  return new Promise((resolve) => canvas.toBlob(resolve, 'image/png'));
}
