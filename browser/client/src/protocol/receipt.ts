// The text form of a certificate, as specified in docs/spec/encoding.md.
import { fromBase64Url, toBase64Url } from './bytes.js';
import {
  type AnyCertificate,
  type Certificate,
  decodeCertificate,
  encodeCertificate,
} from './certificate.js';
import { InputError } from './input-error.js';
import { withoutGaps } from './text.js';

const PREFIX = 'meshpay-receipt:1:';
const CHARACTERS_MAX = 128 * 1024;

export function formatReceipt(certificate: AnyCertificate): string {
  return PREFIX + toBase64Url(encodeCertificate(certificate));
}

/** Checks the layout only; pass the result to `verifyCertificate`. */
export function parseReceipt(text: string): Certificate {
  const receipt = text.length > CHARACTERS_MAX ? '' : withoutGaps(text);
  const bytes = receipt.startsWith(PREFIX) && fromBase64Url(receipt.slice(PREFIX.length));
  if (!bytes) {
    throw new InputError('invalidReceipt', `invalid receipt: expected ${PREFIX} and base64url`);
  }
  const { order, ...rest } = decodeCertificate(bytes);
  if (order.kind === 'thaw') {
    throw new InputError(
      'invalidReceipt',
      'invalid receipt: the certificate of a thaw does not prove a payment',
    );
  }
  return { order, ...rest };
}
