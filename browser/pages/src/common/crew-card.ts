/**
 * Whether a card holds the organiser's money, and pays only at stalls; see `CardCode.java`.
 * The serial must be the printed one: that of a scanned code is padded to 12 digits.
 */
export const isCrewCard = (serial: string): boolean => /^8000\d{4}$/.test(serial);
