import { defineText } from '../common/index.js';
import type { Reply } from './visitor-api.js';

export const useCardText = defineText(
  'card',
  {
    title: 'Your card',
    serial: 'Card number',
    blocked: 'This card is blocked. Ask the organiser.',
    replaced: 'This card has been replaced. Use your new card.',
    history: 'Latest payments',
    empty: 'No payments yet.',
    to: (name: string) => `To ${name}`,
    refund: (name: string) => `Refund from ${name}`,
    topUp: 'Top-up',
    cashOut: 'Withdrawal',
    bankOut: 'Bank withdrawal',
    sent: 'Moved from this card',
    received: 'Received',
    crew: 'This crew card pays only at stalls. What you do not spend goes back to the organiser.',
    takenBack: 'Back to the organiser',
    notKept: 'This page forgets the card when you close it.',
    close: 'Close',
    retry: 'Try again',
    move: 'Move the money to this phone',
    backToCard: 'Back to the card',
    moveTitle: 'Move to this phone',
    moveHint:
      'All the money leaves the card and goes into the wallet on this phone. Do this only on your own phone.',
    stubCode: 'Code on the stub',
    stubCodeHint: 'The 10 digits on the part that you tore off. Without it, ask the organiser.',
    pin: 'PIN of the card',
    moveButton: 'Move the money',
    moveUnknown:
      'There was no answer. The money is not lost: it is on the card or in this wallet. Try again; it moves only once.',
    moved: 'Money moved',
    movedHint: 'The money is now in your wallet.',
    atDesk: 'The cash desk pays out what you do not spend.',
    noBank:
      'The organiser cannot pay by bank transfer yet. Ask the organiser how to get your money back.',
    toBank: 'Send the money to my bank account',
    bankTitle: 'To your bank account',
    next: 'Continue',
    bankHint: 'Check the IBAN. All the money leaves the card, and you cannot cancel this.',
    redirectHint: 'Check the IBAN. You can change it again only if this transfer comes back too.',
    bankButton: 'Send the money',
    bankUnknown: 'There was no answer. Try again; the money is sent only once.',
    bankOrdered: 'Transfer ordered',
    bankOrderedHint:
      'The organiser will transfer the money. This can take a few days. Keep the card and its stub until then.',
    openWallet: 'Open my wallet',
  },
  {
    title: 'Ihre Karte',
    serial: 'Kartennummer',
    blocked: 'Diese Karte ist gesperrt. Fragen Sie den Veranstalter.',
    replaced: 'Diese Karte wurde ersetzt. Verwenden Sie Ihre neue Karte.',
    history: 'Letzte Zahlungen',
    empty: 'Noch keine Zahlungen.',
    to: (name) => `An ${name}`,
    refund: (name) => `Erstattung von ${name}`,
    topUp: 'Aufladung',
    cashOut: 'Auszahlung',
    bankOut: 'Überweisung',
    sent: 'Von dieser Karte übertragen',
    received: 'Erhalten',
    crew: 'Diese Crew-Karte zahlt nur an den Ständen. Was Sie nicht ausgeben, geht an den Veranstalter zurück.',
    takenBack: 'Zurück an den Veranstalter',
    notKept: 'Diese Seite vergisst die Karte, wenn Sie sie schließen.',
    close: 'Schließen',
    retry: 'Erneut versuchen',
    move: 'Geld auf dieses Handy holen',
    backToCard: 'Zurück zur Karte',
    moveTitle: 'Aufs Handy holen',
    moveHint:
      'Das ganze Geld geht von der Karte in das Wallet auf diesem Handy. Tun Sie das nur auf Ihrem eigenen Handy.',
    stubCode: 'Code auf dem Abschnitt',
    stubCodeHint: 'Die 10 Ziffern auf dem abgetrennten Teil. Ohne ihn hilft der Veranstalter.',
    pin: 'PIN der Karte',
    moveButton: 'Geld übertragen',
    moveUnknown:
      'Es kam keine Antwort. Das Geld ist nicht verloren: Es ist auf der Karte oder in diesem Wallet. Versuchen Sie es erneut; es wird nur einmal übertragen.',
    moved: 'Geld übertragen',
    movedHint: 'Das Geld ist jetzt in Ihrem Wallet.',
    atDesk: 'Was Sie nicht ausgeben, zahlt der Schalter aus.',
    noBank:
      'Der Veranstalter kann noch nicht überweisen. Fragen Sie ihn, wie Sie Ihr Geld zurückbekommen.',
    toBank: 'Geld auf mein Konto überweisen',
    bankTitle: 'Auf Ihr Bankkonto',
    next: 'Weiter',
    bankHint:
      'Prüfen Sie die IBAN. Das ganze Geld verlässt die Karte, und Sie können das nicht stornieren.',
    redirectHint:
      'Prüfen Sie die IBAN. Sie können sie nur dann noch einmal ändern, wenn auch diese Überweisung zurückkommt.',
    bankButton: 'Geld überweisen',
    bankUnknown:
      'Es kam keine Antwort. Versuchen Sie es erneut; das Geld wird nur einmal überwiesen.',
    bankOrdered: 'Überweisung beauftragt',
    bankOrderedHint:
      'Der Veranstalter überweist das Geld. Das kann einige Tage dauern. Behalten Sie Karte und Abschnitt so lange.',
    openWallet: 'Mein Wallet öffnen',
  },
);

const useProblemText = defineText(
  'cardProblem',
  {
    unknown: 'There is no answer. Check your connection, and try again.',
    other: 'This is not possible right now. Ask the organiser.',
    CARD_MISREAD: 'The card was not read correctly. Scan it again.',
    UNKNOWN_CARD: 'This card is not valid here.',
    CARD_BLOCKED: 'This card is blocked. Ask the organiser.',
    CARD_EMPTY: 'The card is empty. Go back to see where its money went.',
    WRONG_STUB_CODE: 'This code is wrong. Check the digits on the stub.',
    STUB_CODE_LOCKED: 'Too many wrong codes. Try again later, or ask the organiser.',
    BAD_RECIPIENT:
      'The organiser’s bank cannot pay this account. Write the name in Latin letters, or use another account.',
    PAYOUT_VOIDED: 'That did not work, and the money is still on the card. Try again.',
    NOT_RETURNED: 'The account cannot be changed now. Go back to see where your money is.',
    WRONG_PIN: 'The PIN is wrong.',
    PIN_LOCKED: 'Too many wrong PINs. Try again later, or ask the organiser.',
  },
  {
    unknown: 'Es kommt keine Antwort. Prüfen Sie Ihre Verbindung und versuchen Sie es erneut.',
    other: 'Das geht gerade nicht. Fragen Sie den Veranstalter.',
    CARD_MISREAD: 'Die Karte wurde nicht richtig gelesen. Scannen Sie sie noch einmal.',
    UNKNOWN_CARD: 'Diese Karte gilt hier nicht.',
    CARD_BLOCKED: 'Diese Karte ist gesperrt. Fragen Sie den Veranstalter.',
    CARD_EMPTY: 'Die Karte ist leer. Gehen Sie zurück, um zu sehen, wohin das Geld ging.',
    WRONG_STUB_CODE: 'Dieser Code ist falsch. Prüfen Sie die Ziffern auf dem Abschnitt.',
    STUB_CODE_LOCKED:
      'Zu viele falsche Codes. Versuchen Sie es später oder fragen Sie den Veranstalter.',
    BAD_RECIPIENT:
      'An dieses Konto kann die Bank des Veranstalters nicht zahlen. Schreiben Sie den Namen in lateinischen Buchstaben oder nehmen Sie ein anderes Konto.',
    PAYOUT_VOIDED:
      'Das hat nicht geklappt, und das Geld ist noch auf der Karte. Versuchen Sie es erneut.',
    NOT_RETURNED:
      'Das Konto lässt sich jetzt nicht ändern. Gehen Sie zurück, um zu sehen, wo Ihr Geld ist.',
    WRONG_PIN: 'Die PIN ist falsch.',
    PIN_LOCKED: 'Zu viele falsche PINs. Versuchen Sie es später oder fragen Sie den Veranstalter.',
  },
);

/** Explains a request that has failed. */
export function useProblem(reply: Reply<unknown> | undefined): string | undefined {
  const t = useProblemText();
  if (reply?.kind === 'unknown') return t.unknown;
  if (reply?.kind !== 'refused') return undefined;
  return Object.entries(t).find(([code]) => code === reply.code)?.[1] ?? t.other;
}
