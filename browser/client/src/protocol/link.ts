// Links to the pages. Their content is in the fragment, which browsers never send to the web node.
import { formatAddress, parsePayee } from './address.js';
import { fromBase64Url, toBase64Url } from './bytes.js';
import type { Committee } from './committee.js';
import { InputError } from './input-error.js';
import { parseOrderCode } from './order-code.js';
import type { TransferOrder } from './order.js';
import { PaymentRequest, URI_SCHEME } from './payment-request.js';
import { ReadKey } from './read-key.js';
import { checkSeed } from './signature.js';
import { withoutGaps } from './text.js';

export type Link = Readonly<
  | { kind: 'request'; request: PaymentRequest }
  | { kind: 'address'; address: Uint8Array }
  | { kind: 'voucher'; seed: Uint8Array }
  | { kind: 'restore'; seed: Uint8Array }
  | { kind: 'watch'; address: Uint8Array; readKey?: ReadKey | undefined }
  | { kind: 'login'; code: string }
>;

/** A printed card. `digits` is its whole secret code, which begins with its `serial`. */
export type CardLink = Readonly<{ kind: 'card'; digits: string; serial: string }>;

/** Anything that a scanner may read. `Link` stays as it is, because programs switch over its kinds. */
export type Code = Link | CardLink | Readonly<{ kind: 'order'; order: TransferOrder }>;

const CHARACTERS_MAX = 2_300;
const CARD_DIGITS = 44;
const SERIAL_DIGITS = 12;
const READ_KEY_FIELD = '&read=';
const LOGIN_CODE = /^[\w.~-]{1,256}$/;

/**
 * Parses a scanned or pasted code: a URL, its fragment, a `meshpay:` URI or a bare address. The
 * URL's origin and path are ignored. Error messages never quote the text, which may hold a secret.
 */
export function parseLink(text: string, committee: Committee): Link {
  const content = contentOf(text);
  if (/^meshpay:.*\?/i.test(content)) {
    return { kind: 'request', request: PaymentRequest.parse(content, committee) };
  }
  if (/^(?:meshpay:|mp1)/i.test(content)) {
    return { kind: 'address', address: parsePayee(content.replace(/^meshpay:/i, '')) };
  }
  const [, kind, value = ''] = /^([a-z]+)=(.*)$/.exec(content) ?? [];
  switch (kind) {
    case 'voucher':
    case 'restore':
      return { kind, seed: checkSeed(fromBase64Url(value) ?? new Uint8Array()) };
    case 'watch':
      return parseWatch(value, committee);
    case 'login':
      if (!LOGIN_CODE.test(value)) throw invalid('the login code is damaged');
      return { kind, code: value };
    default:
      throw invalid('expected a MeshPay address, payment request, voucher or recovery card');
  }
}

/** Like {@link parseLink}, but also reads an order code, and a card's link or bare digits. */
export function parseCode(text: string, committee: Committee): Code {
  const content = contentOf(text);
  const [, isCard, digits] = /^(card=)?(\d+)$/.exec(content) ?? [];
  if (digits === undefined) return parseLink(text, committee);
  if (digits.length === CARD_DIGITS) {
    return { kind: 'card', digits, serial: digits.slice(0, SERIAL_DIGITS) };
  }
  if (isCard) throw invalid('the card code is damaged');
  return { kind: 'order', order: parseOrderCode(digits) };
}

function contentOf(text: string): string {
  if (text.length > CHARACTERS_MAX) throw invalid('the text is too long');
  return withoutGaps(text).replace(/^(?:https?:\/\/[^#]*|\/[^#]*)?#/i, '');
}

function parseWatch(value: string, committee: Committee): Link {
  const [payee = '', ...secrets] = value.split(READ_KEY_FIELD);
  const address = parsePayee(payee);
  if (secrets.length === 0) return { kind: 'watch', address };
  const bytes = fromBase64Url(secrets.join(READ_KEY_FIELD));
  const readKey = bytes && ReadKey.fromBytes(committee, address, bytes);
  if (readKey === undefined) throw invalid('the read key is damaged, or is for another account');
  return { kind: 'watch', address, readKey };
}

/** Returns the URL of a link. `path` overrides the page that normally opens this kind of link. */
export function formatLink(
  origin: string,
  link: Link | Omit<CardLink, 'serial'>,
  path: string = defaultPath(link),
): string {
  return `${origin.replace(/\/$/, '')}${path}#${fragment(link)}`;
}

function defaultPath({ kind }: Pick<Code, 'kind'>): string {
  if (kind === 'watch') return '/till';
  return kind === 'login' ? '/desk' : '/';
}

function fragment(link: Link | Omit<CardLink, 'serial'>): string {
  switch (link.kind) {
    case 'request':
      return link.request.toString();
    case 'address':
      return URI_SCHEME + formatAddress(link.address);
    case 'voucher':
    case 'restore':
      return `${link.kind}=${toBase64Url(checkSeed(link.seed))}`;
    case 'watch':
      return `watch=${formatAddress(link.address)}${link.readKey ? READ_KEY_FIELD + toBase64Url(link.readKey.toBytes()) : ''}`;
    case 'login':
      return `login=${link.code}`;
    case 'card':
      return `card=${link.digits}`;
  }
}

function invalid(reason: string): InputError {
  return new InputError('invalidLink', `invalid link: ${reason}`);
}
