import { defineText } from '../common/index.js';

/** Replaces the voucher screen's words when the money comes from a recovery card, such as a till's. */
export const useSweepText = defineText(
  'sweep',
  {
    title: 'Move money to this wallet',
    checking: 'Checking the other wallet…',
    unknown: 'The other wallet’s balance is unknown, because the payment network does not answer.',
    hint: 'The whole balance, such as a stall’s takings, moves to your wallet. A till keeps working, but needs new takings before it can refund.',
    redeeming: 'Moving the money…',
    unfinished: 'Not all of the money has moved yet. Keep the recovery card, and try again.',
    reference: 'From a recovery card',
    redeemed: 'Money moved',
    repeated: 'Already moved',
    repeatedHint: 'The other wallet is empty. You moved this money earlier.',
  },
  {
    title: 'Geld in dieses Wallet holen',
    checking: 'Das andere Wallet wird geprüft…',
    unknown:
      'Das Guthaben des anderen Wallets ist unbekannt, weil das Zahlungsnetz nicht antwortet.',
    hint: 'Das ganze Guthaben, etwa die Einnahmen eines Stands, geht in Ihr Wallet. Eine Kasse arbeitet weiter, kann aber erst nach neuen Einnahmen erstatten.',
    redeeming: 'Geld wird übertragen…',
    unfinished:
      'Noch ist nicht alles übertragen. Behalten Sie die Sicherungskarte und versuchen Sie es erneut.',
    reference: 'Von einer Sicherungskarte',
    redeemed: 'Geld übertragen',
    repeated: 'Schon übertragen',
    repeatedHint: 'Das andere Wallet ist leer. Sie haben dieses Geld bereits übertragen.',
  },
);
