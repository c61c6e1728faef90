import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import { encodeQR } from 'qr';

/** The quiet zone that ISO/IEC 18004 requires. */
const BORDER_MODULES = 4;
/** A camera with 640 by 480 pixels blurs the modules of a larger code (frame-decoder.test.ts). */
const SIDE_MODULES_MAX = 69;

/** The dark modules of a QR code, including the quiet zone. A long text gets less error correction. */
export function qrModules(text: string): boolean[][] {
  const rows = encodeQR(text, 'raw', { ecc: 'medium', border: BORDER_MODULES });
  if (rows.length <= SIDE_MODULES_MAX + 2 * BORDER_MODULES) return rows;
  return encodeQR(text, 'raw', { ecc: 'low', border: BORDER_MODULES });
}

/** The modules of a QR code as an SVG path, one unit per module, including the quiet zone. */
export function qrPath(text: string): { size: number; path: string } {
  const rows = qrModules(text);
  const path = rows
    .flatMap((row, y) => row.map((dark, x) => (dark ? `M${x} ${y}h1v1h-1z` : '')))
    .join('');
  return { size: rows.length, path };
}

/** A QR code. It stays black on white in dark mode, because not every reader accepts the inverse. */
export function QrCode({ text, label }: { text: string; label: string }): VNode {
  const { size, path } = useMemo(() => qrPath(text), [text]);
  return (
    <svg class="qr" role="img" aria-label={label} data-text={text} viewBox={`0 0 ${size} ${size}`}>
      <rect width={size} height={size} fill="#fff" />
      <path d={path} fill="#000" shape-rendering="crispEdges" />
    </svg>
  );
}
