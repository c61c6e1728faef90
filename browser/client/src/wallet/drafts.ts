// Validates what the user asks for, before anything is read or signed.
import {
  AMOUNT_MAX,
  checkExternalRecipient,
  type Committee,
  equalBytes,
  InputError,
  isAcceptableKey,
  type Order,
  parseAddress,
  parseOrderId,
  payoutCode,
  payoutCommitment,
  randomOrderId,
  sharedTimestampMicros,
  type SigningKey,
  signTransfer,
  signWithdrawal,
} from '../protocol/index.js';
import { nowMicros } from './ledger.js';
import { refuse } from './refusal.js';
import type { Draft } from './signing.js';
import type { Refused, Transfer, Withdrawal } from './types.js';

const EXPIRY_DEFAULT_MILLIS = 7 * 24 * 60 * 60 * 1_000;

/** @param timestampMicros the time that every device signs, if the order id does not determine it */
export function draftTransfer(
  committee: Committee,
  key: SigningKey,
  transfer: Transfer,
  timestampMicros?: bigint,
): Draft | Refused {
  const terms = termsOf(committee, transfer);
  if ('status' in terms) return terms;
  const { to } = transfer;
  const recipient = typeof to === 'string' ? unlessInvalid(() => parseAddress(to)) : to.slice();
  if (recipient === undefined || !isAcceptableKey(recipient)) return refuse('invalidRecipient');
  return {
    ...terms,
    recipient,
    names: (order: Order) =>
      order.kind === 'transfer' && order.id === terms.id && equalBytes(order.recipient, recipient),
    sign: (sequenceNumber) =>
      signTransfer(committee, key, {
        ...terms,
        recipient,
        sequenceNumber,
        timestampMicros:
          timestampMicros ??
          (terms.isRepeatable ? sharedTimestampMicros(terms.id, nowMicros()) : nowMicros()),
      }),
  };
}

export function draftWithdrawal(
  committee: Committee,
  key: SigningKey,
  withdrawal: Withdrawal,
): (Draft & { readonly externalRecipient: string }) | Refused {
  const terms = termsOf(committee, withdrawal);
  if ('status' in terms) return terms;
  if (committee.gateways.every(({ retired }) => retired)) return refuse('noGateway');
  const text = unlessInvalid(() => checkExternalRecipient(withdrawal.to));
  if (!text?.trim() || /\p{Cc}/u.test(text)) return refuse('invalidRecipient');
  const externalRecipient = payoutCommitment({ code: payoutCode(key, terms.id), text });
  const lifetimeMicros = BigInt(withdrawal.expiresInMillis ?? EXPIRY_DEFAULT_MILLIS) * 1_000n;
  return {
    ...terms,
    externalRecipient,
    names: (order: Order) =>
      order.kind === 'withdrawal' &&
      order.id === terms.id &&
      // An earlier release may have used the id, with the text itself in the order.
      [externalRecipient, text].includes(order.externalRecipient),
    sign: (sequenceNumber) => {
      const timestampMicros = nowMicros();
      const times = { timestampMicros, expiryMicros: timestampMicros + lifetimeMicros };
      return signWithdrawal(committee, key, {
        ...terms,
        ...times,
        externalRecipient,
        sequenceNumber,
      });
    },
  };
}

/** Returns undefined if the parser rejects its input. */
export function unlessInvalid<T>(parse: () => T): T | undefined {
  try {
    return parse();
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

function termsOf(
  committee: Committee,
  { token, amount, id: givenId, isLocalId }: Transfer | Withdrawal,
): Pick<Draft, 'id' | 'token' | 'amount' | 'isRepeatable'> | Refused {
  const known = committee.tokenBySymbol(typeof token === 'string' ? token : token.symbol);
  if (known === undefined) return refuse('unknownToken');
  if (typeof amount !== 'bigint' || amount < 1n || amount > AMOUNT_MAX) {
    return refuse('invalidAmount');
  }
  const id = givenId === undefined ? randomOrderId() : unlessInvalid(() => parseOrderId(givenId));
  if (id === undefined) return refuse('invalidId');
  return { id, token: known.id, amount, isRepeatable: givenId !== undefined && !isLocalId };
}
