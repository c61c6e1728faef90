// Decodes off the main thread, so that looking for a code never delays a tap or a payment.
import type { DecodeOpts } from 'qr/decode.js';
import { decodeFrame, type Frame } from './frame-decoder.js';

export interface DecodeRequest {
  readonly frame: Frame;
  readonly options: DecodeOpts;
}

addEventListener('message', ({ data }: MessageEvent<DecodeRequest>) => {
  postMessage(decodeFrame(data.frame, data.options));
});
