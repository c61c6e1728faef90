// A signed transfer as decimal digits, for a payer without a connection (docs/spec/encoding.md).
// QR codes store digits compactly, and scanners that type produce them on every keyboard layout.
import { fromHex, toHex } from './bytes.js';
import { InputError } from './input-error.js';
import { decodeOrder, ORDER_BYTES, type TransferOrder } from './order.js';

const VERSION = '1';
/** The length of the largest number of 172 bytes. */
const ORDER_DIGITS = 415;
const ORDER_CODE = new RegExp(`^${VERSION}\\d{${ORDER_DIGITS}}$`);

export function formatOrderCode({ bytes }: TransferOrder): string {
  return VERSION + String(BigInt(`0x${toHex(bytes)}`)).padStart(ORDER_DIGITS, '0');
}

/** Checks the layout only. The order's signature is its checksum; see `verifyOrder`. */
export function parseOrderCode(digits: string): TransferOrder {
  const hexDigits = 2 * ORDER_BYTES.transfer;
  const hex = ORDER_CODE.test(digits) ? BigInt(digits.slice(1)).toString(16) : undefined;
  if (hex === undefined || hex.length > hexDigits) {
    throw new InputError(
      'invalidLink',
      'invalid order code: it is damaged, or of a newer version; scan it again',
    );
  }
  return decodeOrder('transfer', fromHex(hex.padStart(hexDigits, '0')));
}
