import { defineText } from '../common/index.js';
import type { Reply } from './card-api.js';

export const useCardText = defineText(
  'card',
  {
    title: 'Your card',
    serial: 'Card number',
    blocked: 'This card is blocked. Ask at the desk.',
    replaced: 'This card has been replaced. Use your new card.',
    history: 'Latest payments',
    empty: 'No payments yet.',
    to: (name: string) => `To ${name}`,
    refund: (name: string) => `Refund from ${name}`,
    topUp: 'Top-up',
    cashOut: 'Paid out at the desk',
    sent: 'Moved from this card',
    received: 'Received',
    notKept: 'This page forgets the card when you close it.',
    close: 'Close',
    retry: 'Try again',
    move: 'Move the money to this phone',
    backToCard: 'Back to the card',
    moveTitle: 'Move to this phone',
    moveHint:
      'All the money leaves the card and goes into the wallet on this phone. Do this only on your own phone.',
    stubCode: 'Code on the stub',
    stubCodeHint: 'The 10 digits on the part that you tore off. Without it, ask at the desk.',
    pin: 'PIN of the card',
    moveButton: 'Move the money',
    moveUnknown:
      'There was no answer. The money is not lost: it is on the card or in this wallet. Try again; it moves only once.',
    moved: 'Money moved',
    movedHint: 'The money is now in your wallet. You can top up the card again.',
    openWallet: 'Open my wallet',
  },
  {
    title: 'Ihre Karte',
    serial: 'Kartennummer',
    blocked: 'Diese Karte ist gesperrt. Fragen Sie am Schalter.',
    replaced: 'Diese Karte wurde ersetzt. Verwenden Sie Ihre neue Karte.',
    history: 'Letzte Zahlungen',
    empty: 'Noch keine Zahlungen.',
    to: (name) => `An ${name}`,
    refund: (name) => `Erstattung von ${name}`,
    topUp: 'Aufladung',
    cashOut: 'Am Schalter ausgezahlt',
    sent: 'Von dieser Karte übertragen',
    received: 'Erhalten',
    notKept: 'Diese Seite vergisst die Karte, wenn Sie sie schließen.',
    close: 'Schließen',
    retry: 'Erneut versuchen',
    move: 'Geld auf dieses Handy holen',
    backToCard: 'Zurück zur Karte',
    moveTitle: 'Aufs Handy holen',
    moveHint:
      'Das ganze Geld geht von der Karte in das Wallet auf diesem Handy. Tun Sie das nur auf Ihrem eigenen Handy.',
    stubCode: 'Code auf dem Abschnitt',
    stubCodeHint: 'Die 10 Ziffern auf dem abgetrennten Teil. Ohne ihn hilft der Schalter.',
    pin: 'PIN der Karte',
    moveButton: 'Geld übertragen',
    moveUnknown:
      'Es kam keine Antwort. Das Geld ist nicht verloren: Es ist auf der Karte oder in diesem Wallet. Versuchen Sie es erneut; es wird nur einmal übertragen.',
    moved: 'Geld übertragen',
    movedHint: 'Das Geld ist jetzt in Ihrem Wallet. Sie können die Karte wieder aufladen.',
    openWallet: 'Mein Wallet öffnen',
  },
);

const useProblemText = defineText(
  'cardProblem',
  {
    unknown: 'There is no answer. Check that you are on the event’s Wi-Fi, and try again.',
    other: 'This is not possible right now. Ask at the desk.',
    CARD_MISREAD: 'The card was not read correctly. Scan it again.',
    UNKNOWN_CARD: 'This card is not valid here.',
    CARD_BLOCKED: 'This card is blocked. Ask at the desk.',
    CARD_EMPTY: 'The card is empty. If you have just moved the money, look in your wallet.',
    WRONG_STUB_CODE: 'This code is wrong. Check the digits on the stub.',
    STUB_CODE_LOCKED: 'Too many wrong codes. Try again later, or ask at the desk.',
    WRONG_PIN: 'The PIN is wrong.',
    PIN_LOCKED: 'Too many wrong PINs. Try again later, or ask at the desk.',
  },
  {
    unknown:
      'Es kommt keine Antwort. Prüfen Sie, ob Sie im WLAN der Veranstaltung sind, und versuchen Sie es erneut.',
    other: 'Das geht gerade nicht. Fragen Sie am Schalter.',
    CARD_MISREAD: 'Die Karte wurde nicht richtig gelesen. Scannen Sie sie noch einmal.',
    UNKNOWN_CARD: 'Diese Karte gilt hier nicht.',
    CARD_BLOCKED: 'Diese Karte ist gesperrt. Fragen Sie am Schalter.',
    CARD_EMPTY:
      'Die Karte ist leer. Wenn Sie das Geld gerade übertragen haben, sehen Sie in Ihr Wallet.',
    WRONG_STUB_CODE: 'Dieser Code ist falsch. Prüfen Sie die Ziffern auf dem Abschnitt.',
    STUB_CODE_LOCKED:
      'Zu viele falsche Codes. Versuchen Sie es später oder fragen Sie am Schalter.',
    WRONG_PIN: 'Die PIN ist falsch.',
    PIN_LOCKED: 'Zu viele falsche PINs. Versuchen Sie es später oder fragen Sie am Schalter.',
  },
);

/** Explains a request that has failed. */
export function useProblem(reply: Reply<unknown> | undefined): string | undefined {
  const t = useProblemText();
  if (reply?.kind === 'unknown') return t.unknown;
  if (reply?.kind !== 'refused') return undefined;
  return Object.entries(t).find(([code]) => code === reply.code)?.[1] ?? t.other;
}
