/** Why an input was rejected. The codes are stable, so that user interfaces can translate them. */
export type InputErrorCode =
  | 'malformedMessage'
  | 'invalidCommittee'
  | 'otherNetwork'
  | 'forkedCommittee'
  | 'invalidAddress'
  | 'invalidAmount'
  | 'tooManyDecimals'
  | 'amountZero'
  | 'amountTooLarge'
  | 'unknownToken'
  | 'invalidOrderId'
  | 'invalidRefundNumber'
  | 'invalidRequest'
  | 'referenceTooLong'
  | 'invalidRecipient'
  | 'invalidIban'
  | 'invalidLink'
  | 'invalidReceipt'
  | 'invalidSeed'
  | 'invalidStalls'
  | 'wrongWordCount'
  | 'unknownWord'
  | 'wrongWordChecksum';

/** The only error that parsers throw, whether the input comes from a user or from the network. */
export class InputError extends Error {
  override readonly name = 'InputError';

  constructor(
    readonly code: InputErrorCode,
    message: string,
  ) {
    super(message);
  }
}
