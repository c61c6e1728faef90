import { describe, expect, it } from 'vitest';
import { bankRecipient } from './withdrawal-recipient.js';

const IBAN = 'DE02 1203 0000 0000 2020 51';

describe('bankRecipient', () => {
  it('normalizes the IBAN and the name', () => {
    expect(bankRecipient('de02120300000000202051', ' Café\n\u202eNord ')).toEqual({
      to: `${IBAN}, Café Nord`,
    });
  });

  it('reads the digits of an Arabic keyboard', () => {
    expect(bankRecipient('DE٠٢١٢٠٣٠٠٠٠٠٠٠٠٢٠٢٠٥١', 'Café')).toEqual({ to: `${IBAN}, Café` });
  });

  it('adds the town that some banks want', () => {
    const withTown = (town: string, country: string): unknown =>
      bankRecipient(IBAN, 'Café', { town, country });
    expect(withTown(' St. Gallen', 'ch')).toEqual({ to: `${IBAN}, Café @ St. Gallen, CH` });
    expect(withTown('9000 St. Gallen', 'CH')).toEqual({ invalid: 'town' });
    expect(withTown('London', 'UK')).toEqual({ invalid: 'country' });
  });

  it('refuses an IBAN with a wrong digit', () => {
    expect(bankRecipient(IBAN.replace('51', '52'), 'Café Nord')).toEqual({ invalid: 'iban' });
    const qrIban = 'CH44 3199 9123 0008 8901 2';
    expect(bankRecipient(qrIban, 'Café Nord')).toEqual({ invalid: 'iban' });
  });

  it.each([
    ['is empty', ' '],
    ['has no letter', '---'],
    ['is too long for a bank order', 'a'.repeat(71)],
    ['is too long for a withdrawal order', 'ü'.repeat(50)],
    ['contains a second IBAN', 'Café GB82 WEST 1234 5698 7654 32'],
  ])('refuses a name that %s', (_, holder) => {
    expect(bankRecipient(IBAN, holder)).toEqual({ invalid: 'holder' });
  });
});
