/** The recipient of a withdrawal that the organiser keeps, as in `KeptWithdrawal.java`. */
export const DONATION_RECIPIENT = `cash:${'646f6e6174696f6e'.repeat(2)}`;
