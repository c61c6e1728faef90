// A visitor confirms the correction of a top-up by withdrawing the excess to a recipient that
// stands for that top-up. The desk shows the withdrawal as a link (docs/reference/site-api.md).
import {
  InputError,
  formatAddress,
  parseAddress,
  parseOrderId,
  type Committee,
  type Token,
} from '@meshpay/client';

/** The hash of a pickup secret starts with twelve zeros only once in 2^48. */
const RECIPIENT = /^cash:0{12}[0-9a-f]{20}$/;
const LINK = /(?:^|#)correct=(\w{1,90})\.(\d{1,10})\.([1-9]\d{0,18})\.(\w{32})\.([\w-]{36})$/;

export interface Correction {
  /** The wallet that received the top-up. */
  readonly address: Uint8Array;
  readonly to: string;
  readonly token: Token;
  readonly amount: bigint;
  /** The order id, so that confirming one code twice withdraws once. */
  readonly id: string;
}

export function isCorrectionRecipient(recipient: string): boolean {
  return RECIPIENT.test(recipient);
}

export function correctionLink(origin: string, correction: Correction): string {
  const { address, to, token, amount, id } = correction;
  const fields = [formatAddress(address), token.id, amount, to.replace('cash:', ''), id];
  return `${origin}/#correct=${fields.join('.')}`;
}

/** Parses a correction link or its fragment. Returns undefined for any other text. */
export function parseCorrection(text: string, committee: Committee): Correction | undefined {
  const [, address = '', tokenId, amount = '', hash, id = ''] = LINK.exec(text.trim()) ?? [];
  const to = `cash:${hash}`;
  const token = committee.token(Number(tokenId));
  if (!token || !isCorrectionRecipient(to)) return undefined;
  try {
    return {
      address: parseAddress(address),
      to,
      token,
      amount: BigInt(amount),
      id: parseOrderId(id),
    };
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}
