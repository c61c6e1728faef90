import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { TextField, defineText, useSite } from '../common/index.js';
import {
  HOLDER_CHARACTERS_MAX,
  TOWN_CHARACTERS_MAX,
  bankRecipient,
} from './withdrawal-recipient.js';

const useText = defineText(
  'bank',
  {
    iban: 'IBAN',
    badIban: 'This IBAN has a wrong or missing character. Check it.',
    holder: 'Account holder',
    badHolder: 'Enter only the account holder’s name. Shorten it if it is very long.',
    town: 'Town where you live',
    badTown: 'Enter only the name of the town, without a postcode.',
    country: 'Country code',
    badCountry: 'Enter two letters, such as CH, DE or GB.',
  },
  {
    iban: 'IBAN',
    badIban: 'In dieser IBAN ist ein Zeichen falsch oder es fehlt eines. Bitte prüfen Sie sie.',
    holder: 'Kontoinhaber',
    badHolder:
      'Geben Sie nur den Namen des Kontoinhabers ein. Kürzen Sie ihn, falls er sehr lang ist.',
    town: 'Wohnort',
    badTown: 'Geben Sie nur den Ortsnamen ein, ohne Postleitzahl.',
    country: 'Ländercode',
    badCountry: 'Geben Sie zwei Buchstaben ein, etwa CH, DE oder AT.',
  },
);

/** The fields of a bank account. `check` returns the recipient, or else marks the wrong field. */
export function useBankFields(): { fields: VNode; check: () => string | undefined } {
  const t = useText();
  const { needsTown } = useSite();
  const [iban, setIban] = useState('');
  const [holder, setHolder] = useState('');
  const [town, setTown] = useState('');
  const [typedCountry, setCountry] = useState<string>();
  const [showsErrors, setShowsErrors] = useState(false);
  const country = typedCountry ?? iban.trim().slice(0, 2).toUpperCase();
  const { to, invalid } = bankRecipient(iban, holder, needsTown ? { town, country } : undefined);
  const error = (field: typeof invalid, text: string): string | undefined =>
    showsErrors && invalid === field ? text : undefined;

  const fields = (
    <>
      <TextField
        label={t.iban}
        value={iban}
        onInput={setIban}
        error={error('iban', t.badIban)}
        verbatim
      />
      <TextField
        label={t.holder}
        value={holder}
        onInput={setHolder}
        error={error('holder', t.badHolder)}
        maxLength={HOLDER_CHARACTERS_MAX}
      />
      {needsTown && (
        <>
          <TextField
            label={t.town}
            value={town}
            onInput={setTown}
            error={error('town', t.badTown)}
            maxLength={TOWN_CHARACTERS_MAX}
          />
          <TextField
            label={t.country}
            value={country}
            onInput={setCountry}
            error={error('country', t.badCountry)}
            maxLength={2}
            verbatim
          />
        </>
      )}
    </>
  );
  const check = (): string | undefined => {
    setShowsErrors(true);
    return to;
  };
  return { fields, check };
}
