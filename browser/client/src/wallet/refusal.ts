import type { OfflineRefused, RefusalCode, Refused } from './types.js';

const MESSAGES: Readonly<Record<RefusalCode, string>> = {
  invalidAmount: 'invalid amount: expected 1 to 2^63-1 of the smallest unit of the token',
  invalidRecipient: 'invalid recipient: check the address or the external account',
  payeeRevoked:
    'the recipient is a revoked gateway, whose account can never pay again: check the address',
  invalidId: 'invalid id: expected a UUID, or a refund number from 1 to 255',
  unknownToken: 'the committee has no such token: check the symbol',
  insufficientFunds: 'the balance does not cover the amount: top up, or pay less',
  noQuorum: 'no quorum of authorities answered, so nothing was signed: try again',
  earlierOrderPending: 'an earlier order is still pending, so nothing was signed: resume it first',
  frozen: 'the account is frozen by two orders with one sequence number: unfreeze it',
  notFrozen: 'the account has no conflicting orders, so there is nothing to unfreeze',
  unfreezeDisabled: 'this committee has not enabled unfreezing: contact the operator',
  notUnfreezable:
    'the conflict involves a withdrawal or more than four transfers: ask the operator for a committee change, and unfreeze the account after it',
  planChanged:
    'the conflicting orders have changed, so nothing was signed: plan the unfreezing again',
  historyUnavailable:
    'earlier payments could not be fetched, so this one might be paid twice: try again later',
  alreadyPaid: 'this id was already paid with another amount or token: use a new id',
  superseded: 'another device used the sequence number, so this order is void: pay again',
  dropped:
    'the authorities did not vote for the order, so it was dropped and the account can pay again: ask the operator before you repeat it',
  notRefundable: 'only a payment that this account received from another can be refunded',
  refundTooLarge: 'the refunds would exceed the payment: refund less',
  partitioned: 'no quorum accepts withdrawals now, so nothing was signed: try again later',
  noGateway: 'the committee has no active gateway, so it supports no withdrawals',
  withdrawalOpen: 'an earlier withdrawal has not ended: resume or cancel it first',
  noWithdrawal: 'there is no open withdrawal to cancel',
  voucherEmpty: 'the voucher has no money: it has been used, or was never funded',
  busy: 'too many payments of this account are in progress, so nothing was signed: try again',
};

const OFFLINE_MESSAGES: Readonly<Record<OfflineRefused['code'], string>> = {
  notSynced:
    'this device lacks a verified state or an earlier payment, so nothing was signed: connect and sync the history first',
  tooManyOrders:
    'too many shown orders have no certificate yet, so nothing was signed: connect and resume them first',
};

export function refuseOffline(code: OfflineRefused['code']): OfflineRefused {
  return { status: 'refused', code, message: OFFLINE_MESSAGES[code] };
}

export function refuse(code: RefusalCode, available?: bigint): Refused {
  const refused = { status: 'refused', code, message: MESSAGES[code] } as const;
  return available === undefined ? refused : { ...refused, available };
}
