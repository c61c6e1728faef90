// The wire protocol and text formats: pure functions without I/O. Recovery words are in recovery.ts.
export {
  type AccountInfo,
  type BalanceEntry,
  encodeAccountInfo,
  verifySeal,
} from './account-info.js';
export { formatAddress, parseAddress, parsePayee } from './address.js';
export { AMOUNT_MAX, checkAmount, formatAmount, parseAmount, type Token } from './amount.js';
export {
  concatBytes,
  equalBytes,
  fromBase64Url,
  fromHex,
  randomBytes,
  toBase64Url,
  toHex,
  utf8ToBytes,
} from './bytes.js';
export * from './certificate.js';
export { Committee, type Domain } from './committee.js';
export type { Authority, Gateway } from './committee-fields.js';
export { LINK_BYTES_MAX } from './committee-link.js';
export * from './error-code.js';
export * from './iban.js';
export * from './input-error.js';
export * from './link.js';
export * from './message.js';
export * from './message-codec.js';
export {
  checkExternalRecipient,
  decodeOrder,
  type DepositOrder,
  EXTERNAL_RECIPIENT_BYTES_MAX,
  type Order,
  type OrderKind,
  type OrderOf,
  signTransfer,
  signWithdrawal,
  type TransferFields,
  type TransferOrder,
  verifyOrder,
  type WithdrawalFields,
  type WithdrawalOrder,
} from './order.js';
export { formatOrderCode } from './order-code.js';
export {
  hasRequestTime,
  parseOrderId,
  randomOrderId,
  requestOrderId,
  sharedTimestampMicros,
  versionedOrderId,
} from './order-id.js';
export {
  PaymentRequest,
  type PaymentRequestFields,
  REFERENCE_CHARACTERS_MAX,
} from './payment-request.js';
export * from './payout-details.js';
export { ReadKey, WITHHELD } from './read-key.js';
export * from './receipt.js';
export * from './refund.js';
export {
  compareSettlements,
  decodeSettlement,
  encodeSettlement,
  type Settlement,
  settlementDigest,
  signVoid,
  verifySettlement,
} from './settlement.js';
export { isAcceptableKey, SEED_BYTES, SigningKey, verify } from './signature.js';
export { leafHash, type SignedLeaf, verifyAcknowledgement, verifyVote } from './signed-leaf.js';
export * from './stall.js';
export {
  decodeThaw,
  isMerged,
  mergeDuplicates,
  paymentFor,
  paymentsOf,
  signThaw,
  THAW_ORDERS_MAX,
  type ThawOrder,
  verifyThaw,
} from './thaw.js';
