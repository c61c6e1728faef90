import { defineText } from '../common/index.js';
import { useOnCardText } from './card-text.js';

export const useText = defineText(
  {
    desk: 'Cash desk',
    noDesk: 'This site has no cash desk here. Ask the organiser.',
    logInHint: 'Scan the login code that the organiser gave you.',
    notALogin: 'This is not a login code for the cash desk.',
    unauthorized: 'This login is revoked or unknown here. Ask the organiser for a new one.',
    unavailable:
      'The desk has no connection. Do not take or hand out cash. Check the Wi-Fi, or tell the organiser.',
    storageFailed:
      'This browser cannot use its storage, so the desk cannot work safely. Reload the page, or use another browser.',
    retry: 'Try again',
    logOut: 'Log out',
    cashier: 'Cashier',
    remaining: 'Left of your 24-hour limit',
    scan: 'Scan a visitor’s code',
    scanTitle: 'Visitor’s code',
    notAVisitor:
      'This is neither a card nor a wallet’s code. Ask the visitor to open “Top up or receive”, or their cash withdrawal.',
    visitor: 'Visitor',
    topUp: 'Top-up',
    cashOut: 'Cash-out',
    continue: 'Continue',
    noWithdrawal: 'No withdrawal in your currency matches this code. Do not pay out.',
    paid: 'Already paid out',
    paidBy: (cashier: string) => `by ${cashier}`,
    voided: 'Cancelled. Do not pay out.',
    checkAgain: 'Check again',
    overLimit: (remaining: string) => `Above your limit. You can top up ${remaining} more.`,
    overCap: (room: string) => `Too much for this wallet. It can take ${room} more.`,
    salesEnded: 'Sales have ended. Do not take any more cash. You can still pay out.',
    askTitle: 'Is this right?',
    askLarge: 'This is an unusually large top-up. Check the amount.',
    askRepeated: (cashier: string, time: string) =>
      `This wallet already got this amount at ${time}, from ${cashier}. Go on only if the visitor is paying a second time.`,
    notRight: 'No, go back',
    isRight: (amount: string) => `Yes, top up ${amount}`,
    correction: 'Correction',
    correct: 'Correct top-up',
    correctOne: 'Correct a top-up',
    tapToCorrect: 'Tap to correct',
    rightAmount: (amount: string) => `Right amount, instead of ${amount}:`,
    onlyLower: 'Enter a lower amount. To add money, make another top-up.',
    takeBackAll: 'Take it all back',
    nothingToCorrect:
      'There is nothing here for you to correct. The top-up may already have been taken back.',
    awaitVisitor: 'Visitor confirms',
    correctionCode: 'Code for the correction',
    awaitVisitorHint:
      'Ask the visitor to scan this code with their wallet and to confirm. Give back no cash yet.',
    correctionWaits: (cashier: string) =>
      `This visitor has confirmed a correction that ${cashier} must still finish.`,
    corrected: 'Top-up corrected',
    correctedHint:
      'This amount has left the wallet. If you took it in cash, give it back. If you only mistyped, give nothing back.',
    giveBackOnce: 'This correction was already recorded. Do not give cash back twice.',
    payable: 'Ready to pay out',
    pending: 'Not confirmed yet. Check again shortly.',
    blocked: 'Do not pay out. Ask the organiser.',
    confirmTopUp: 'Take the cash',
    confirmTopUpHint:
      'Count the cash before you confirm. You can correct a top-up only together with the visitor.',
    confirmTopUpButton: 'Confirm top-up',
    confirmCashOut: 'Check the withdrawal',
    confirmCashOutHint: 'Pay only when the next screen says so.',
    confirmCashOutButton: 'Confirm cash-out',
    confirmCorrection: 'Check the correction',
    confirmCorrectionHint: 'Show this to the visitor before you confirm. Give back no cash yet.',
    confirmCorrectionButton: 'Confirm correction',
    sending: 'Please wait',
    toppedUp: 'Topped up',
    toppedUpHint: 'The money is in the visitor’s wallet.',
    notArrived: 'Not in the wallet yet',
    notArrivedHint:
      'The top-up is booked, but has not reached the wallet. Keep the cash and do not enter it again. If this lasts, tell the organiser.',
    notArrivedList:
      'These top-ups are booked, but have not reached their wallets or cards. Do not enter them again. If this lasts, tell the organiser.',
    nextVisitor: 'Next visitor',
    earlierEntry: 'This is an earlier entry that was not closed. It may be another visitor’s.',
    earlierCashOut: 'Earlier cash-out not closed',
    otherCode: 'This is not the code that you have just scanned. That one opens next.',
    earlierCashOutHint:
      'This cash-out was recorded earlier. Do not pay it a second time. If it is still unpaid, pay it now, but only to the visitor below.',
    lateCashOutHint:
      'This cash-out was interrupted, and was recorded only now. Pay it now, but only to the visitor below. If they have left, put the cash aside and tell the organiser.',
    closeEarlier: 'Close it and continue',
    recorded: 'Recorded',
    amount: 'Amount',
    latest: 'Your last entry',
    handOut: 'Hand out the cash',
    handOutOnce:
      'This cash-out was already recorded. If you have handed out the cash, do not hand it out again.',
    handedOut: 'Cash handed out',
    done: 'Done',
    unknown: 'Outcome unknown',
    retrying: 'This page keeps trying, also after a reload.',
    setAside: 'Set aside and serve others',
    setAsideList:
      'The outcome of these entries is unknown. Tap each to finish it while its visitor is here. Do not enter it again.',
    notStarted: 'Nothing was entered',
    notStartedHint:
      'First finish the earlier entry below. Then repeat this one, unless it is the same.',
    revokedMeanwhile: 'Your login is no longer valid. Show this screen to the organiser.',
    reference: 'Reference',
    returnCash: 'Give the cash back.',
    owedIfGone: 'If this visitor has left, show this screen to the organiser before you close it.',
    shift: 'Your shift',
    topUps: (count: number) => `Top-ups (${count})`,
    cashOuts: (count: number) => `Cash-outs (${count})`,
    corrections: (count: number) => `Corrections (${count})`,
    expected: 'Your drawer should hold',
    float: 'Starting cash',
    fromSafe: 'From the safe',
    toSafe: 'To the safe',
    counted: 'Counted',
    difference: 'Difference',
    countedCash: 'Cash in the drawer',
    inCash: 'Cash',
    byBankCard: 'Bank card',
    terminalExpected: (count: number) => `By bank card (${count}), not in the drawer`,
    terminalTotal: 'The card terminal’s total, if only you have used it',
    terminalPayments: 'The card terminal’s payments, if only you have used it',
    terminalRefunds: 'The card terminal’s refunds, if only you have used it',
    terminalRefunded: 'Of that, refunds to bank cards',
    refundOnTerminal: 'Refund to the bank card',
    paidByBankCard: (amount: string) => `Up to ${amount} can go back to the visitor’s bank card.`,
    terminalRefundHint: 'Refund this amount to the bank card that paid. Give no cash.',
    declined: 'The terminal declined',
    tapIfDeclined: 'Tap if declined',
    reversal: 'Declined refund',
    drawerShort: 'Your drawer may not hold this much. Look first, or ask the organiser for cash.',
    terminalDifference: 'Difference of the card terminal',
    emptyDrawer: 'The drawer is empty',
    blindCount: 'You see the sums after you have counted your drawer.',
    countDiffers: 'Your count differs. Count again with the organiser, who can correct it.',
    recent: 'Latest entries',
    closeShift: 'Close shift',
    closeTitle: 'Close the shift?',
    closeHint:
      'Count all the cash in your drawer, and then hand it in. Your next shift starts from zero; your limit does not.',
    closeButton: 'Close shift now',
    closed: 'Shift closed',
  },
  {
    desk: 'Schalter',
    noDesk: 'Hier ist kein Schalter eingerichtet. Fragen Sie den Veranstalter.',
    logInHint: 'Scannen Sie den Anmeldecode, den Sie vom Veranstalter erhalten haben.',
    notALogin: 'Das ist kein Anmeldecode für den Schalter.',
    unauthorized:
      'Diese Anmeldung ist gesperrt oder hier unbekannt. Bitten Sie den Veranstalter um eine neue.',
    unavailable:
      'Der Schalter hat keine Verbindung. Nehmen Sie kein Bargeld an und zahlen Sie keines aus. Prüfen Sie das WLAN oder informieren Sie den Veranstalter.',
    storageFailed:
      'Dieser Browser kann seinen Speicher nicht nutzen, daher arbeitet der Schalter nicht sicher. Laden Sie die Seite neu oder verwenden Sie einen anderen Browser.',
    retry: 'Erneut versuchen',
    logOut: 'Abmelden',
    cashier: 'Angemeldet als',
    remaining: 'Rest Ihres 24-Stunden-Limits',
    scan: 'Code scannen',
    scanTitle: 'Code des Gasts',
    notAVisitor:
      'Das ist weder eine Karte noch ein Wallet-Code. Bitten Sie den Gast, „Aufladen, empfangen“ oder die Barauszahlung zu öffnen.',
    visitor: 'Gast',
    topUp: 'Aufladung',
    cashOut: 'Auszahlung',
    continue: 'Weiter',
    noWithdrawal: 'Zu diesem Code gibt es keine Auszahlung in Ihrer Währung. Nicht auszahlen.',
    paid: 'Bereits ausgezahlt',
    paidBy: (cashier) => `von ${cashier}`,
    voided: 'Storniert. Nicht auszahlen.',
    checkAgain: 'Erneut prüfen',
    overLimit: (remaining) => `Über Ihrem Limit. Sie können noch ${remaining} aufladen.`,
    overCap: (room) => `Zu viel für dieses Wallet. Es fasst noch ${room}.`,
    salesEnded:
      'Der Verkauf ist beendet. Nehmen Sie kein Bargeld mehr an. Auszahlen können Sie weiterhin.',
    askTitle: 'Stimmt das?',
    askLarge: 'Diese Aufladung ist ungewöhnlich hoch. Prüfen Sie den Betrag.',
    askRepeated: (cashier, time) =>
      `Dieses Wallet hat den Betrag schon um ${time} von ${cashier} erhalten. Fahren Sie nur fort, wenn der Gast ein zweites Mal zahlt.`,
    notRight: 'Nein, zurück',
    isRight: (amount) => `Ja, ${amount} aufladen`,
    correction: 'Korrektur',
    correct: 'Korrektur',
    correctOne: 'Aufladung korrigieren',
    tapToCorrect: 'Zum Korrigieren tippen',
    rightAmount: (amount) => `Richtiger Betrag statt ${amount}:`,
    onlyLower: 'Geben Sie einen niedrigeren Betrag ein. Für mehr Geld laden Sie noch einmal auf.',
    takeBackAll: 'Alles zurücknehmen',
    nothingToCorrect:
      'Hier gibt es für Sie nichts zu korrigieren. Die Aufladung wurde vielleicht schon zurückgenommen.',
    awaitVisitor: 'Gast bestätigt',
    correctionCode: 'Code für die Korrektur',
    awaitVisitorHint:
      'Bitten Sie den Gast, diesen Code mit dem Wallet zu scannen und zu bestätigen. Geben Sie noch kein Geld zurück.',
    correctionWaits: (cashier) =>
      `Dieser Gast hat eine Korrektur bestätigt, die ${cashier} noch abschließen muss.`,
    corrected: 'Korrigiert',
    correctedHint:
      'Dieser Betrag wurde vom Wallet abgebucht. Haben Sie ihn bar angenommen, geben Sie ihn zurück. Haben Sie sich nur vertippt, geben Sie nichts zurück.',
    giveBackOnce: 'Diese Korrektur war bereits gebucht. Geben Sie das Geld nicht zweimal zurück.',
    payable: 'Bereit zur Auszahlung',
    pending: 'Noch nicht bestätigt. Gleich erneut prüfen.',
    blocked: 'Nicht auszahlen. Fragen Sie den Veranstalter.',
    confirmTopUp: 'Bargeld annehmen',
    confirmTopUpHint:
      'Zählen Sie das Geld, bevor Sie bestätigen. Eine Aufladung können Sie nur zusammen mit dem Gast korrigieren.',
    confirmTopUpButton: 'Aufladung bestätigen',
    confirmCashOut: 'Auszahlung prüfen',
    confirmCashOutHint:
      'Geben Sie das Geld erst heraus, wenn der nächste Bildschirm Sie dazu auffordert.',
    confirmCashOutButton: 'Auszahlung bestätigen',
    confirmCorrection: 'Korrektur prüfen',
    confirmCorrectionHint:
      'Zeigen Sie das dem Gast, bevor Sie bestätigen. Geben Sie noch kein Geld zurück.',
    confirmCorrectionButton: 'Korrektur bestätigen',
    sending: 'Bitte warten',
    toppedUp: 'Aufgeladen',
    toppedUpHint: 'Das Geld ist im Wallet des Gasts.',
    notArrived: 'Noch nicht im Wallet',
    notArrivedHint:
      'Die Aufladung ist gebucht, aber noch nicht im Wallet. Behalten Sie das Geld und geben Sie sie nicht erneut ein. Bleibt das so, informieren Sie den Veranstalter.',
    notArrivedList:
      'Diese Aufladungen sind gebucht, aber noch nicht angekommen. Geben Sie sie nicht erneut ein. Bleibt das so, informieren Sie den Veranstalter.',
    nextVisitor: 'Nächster Gast',
    earlierEntry:
      'Das ist eine frühere Buchung, die noch offen ist. Sie kann zu einem anderen Gast gehören.',
    earlierCashOut: 'Frühere Auszahlung noch offen',
    otherCode: 'Das ist nicht der Code, den Sie gerade gescannt haben. Er öffnet sich danach.',
    earlierCashOutHint:
      'Diese Auszahlung wurde früher gebucht. Zahlen Sie sie kein zweites Mal aus. Steht sie noch aus, zahlen Sie sie jetzt aus, aber nur an den unten genannten Gast.',
    lateCashOutHint:
      'Diese Auszahlung wurde unterbrochen und erst jetzt gebucht. Zahlen Sie sie jetzt aus, aber nur an den unten genannten Gast. Ist er gegangen, legen Sie das Geld beiseite und informieren Sie den Veranstalter.',
    closeEarlier: 'Schließen und weiter',
    recorded: 'Gebucht',
    amount: 'Betrag',
    latest: 'Ihre letzte Buchung',
    handOut: 'Bargeld auszahlen',
    handOutOnce:
      'Diese Auszahlung war bereits gebucht. Wenn Sie das Geld schon herausgegeben haben, zahlen Sie es nicht noch einmal aus.',
    handedOut: 'Bargeld übergeben',
    done: 'Fertig',
    unknown: 'Ergebnis unbekannt',
    retrying: 'Diese Seite versucht es weiter, auch nach dem Neuladen.',
    setAside: 'Zurückstellen und andere bedienen',
    setAsideList:
      'Das Ergebnis dieser Buchungen ist unbekannt. Tippen Sie jede an, um sie abzuschließen, solange ihr Gast da ist. Geben Sie sie nicht erneut ein.',
    notStarted: 'Nichts wurde gebucht',
    notStartedHint:
      'Schließen Sie zuerst die frühere Buchung unten ab. Wiederholen Sie dann diese, falls es nicht dieselbe ist.',
    revokedMeanwhile:
      'Ihre Anmeldung gilt nicht mehr. Zeigen Sie diesen Bildschirm dem Veranstalter.',
    reference: 'Referenz',
    returnCash: 'Geben Sie das Geld zurück.',
    owedIfGone:
      'Ist dieser Gast gegangen, zeigen Sie diesen Bildschirm dem Veranstalter, bevor Sie ihn schließen.',
    shift: 'Ihre Schicht',
    topUps: (count) => `Aufladungen (${count})`,
    cashOuts: (count) => `Auszahlungen (${count})`,
    corrections: (count) => `Korrekturen (${count})`,
    expected: 'In Ihrer Kasse sollten sein',
    float: 'Wechselgeld',
    fromSafe: 'Aus dem Tresor',
    toSafe: 'In den Tresor',
    counted: 'Gezählt',
    difference: 'Differenz',
    countedCash: 'Bargeld in der Kasse',
    inCash: 'Bargeld',
    byBankCard: 'Bankkarte',
    terminalExpected: (count) => `Per Bankkarte (${count}), nicht in der Kasse`,
    terminalTotal: 'Summe des Kartenterminals, wenn nur Sie es benutzt haben',
    terminalPayments: 'Zahlungen am Kartenterminal, wenn nur Sie es benutzt haben',
    terminalRefunds: 'Erstattungen am Kartenterminal, wenn nur Sie es benutzt haben',
    terminalRefunded: 'Davon auf Bankkarten erstattet',
    refundOnTerminal: 'Auf die Bankkarte erstatten',
    paidByBankCard: (amount) => `Bis zu ${amount} können auf die Bankkarte des Gasts zurückgehen.`,
    terminalRefundHint:
      'Erstatten Sie diesen Betrag auf die Bankkarte, mit der bezahlt wurde. Geben Sie kein Bargeld heraus.',
    declined: 'Terminal hat abgelehnt',
    tapIfDeclined: 'Bei Ablehnung tippen',
    reversal: 'Rückbuchung',
    drawerShort:
      'So viel ist womöglich nicht in Ihrer Kasse. Sehen Sie erst nach, oder bitten Sie den Veranstalter um Bargeld.',
    terminalDifference: 'Differenz des Kartenterminals',
    emptyDrawer: 'Die Kasse ist leer',
    blindCount: 'Die Summen sehen Sie, nachdem Sie Ihre Kasse gezählt haben.',
    countDiffers:
      'Ihre Zählung weicht ab. Zählen Sie mit dem Veranstalter nach; er kann sie korrigieren.',
    recent: 'Letzte Buchungen',
    closeShift: 'Schicht abschließen',
    closeTitle: 'Schicht abschließen?',
    closeHint:
      'Zählen Sie alles Bargeld in Ihrer Kasse und geben Sie es dann ab. Die nächste Schicht beginnt bei null, Ihr Limit nicht.',
    closeButton: 'Jetzt abschließen',
    closed: 'Schicht beendet',
  },
);

/** What replaces the words about cash if the visitor pays by bank card. */
const useOnTerminalText = defineText(
  {
    confirmTopUp: 'Charge the bank card',
    confirmTopUpHint:
      'Enter this amount on the card terminal. Confirm only when the terminal has approved the payment.',
    returnCash: 'Refund the payment on the card terminal. Give no cash.',
    notArrivedHint:
      'The top-up is booked, but has not arrived. Do not charge or enter it again. If this lasts, tell the organiser.',
    correctedHint:
      'This top-up was paid by bank card, so give no cash. If the terminal charged too much as well, refund this amount there.',
    giveBackOnce: 'This correction was already recorded. Do not refund it twice.',
    handOut: 'Refund on the terminal',
    handedOut: 'Refunded on the terminal',
    handOutOnce:
      'This refund was already recorded. If the terminal has made it, do not make it again.',
    earlierCashOut: 'Earlier refund to a bank card not closed',
    earlierCashOutHint:
      'This refund was recorded earlier. If the terminal has not made it, make it now, only for the visitor below. Give no cash.',
    lateCashOutHint:
      'This refund was interrupted, and was recorded only now. Make it on the terminal, only for the visitor below. If they have left, tell the organiser.',
  },
  {
    confirmTopUp: 'Bankkarte belasten',
    confirmTopUpHint:
      'Geben Sie diesen Betrag am Kartenterminal ein. Bestätigen Sie erst, wenn das Terminal die Zahlung genehmigt hat.',
    returnCash: 'Erstatten Sie die Zahlung am Kartenterminal. Geben Sie kein Bargeld heraus.',
    notArrivedHint:
      'Die Aufladung ist gebucht, aber noch nicht angekommen. Belasten und buchen Sie sie nicht erneut. Bleibt das so, informieren Sie den Veranstalter.',
    correctedHint:
      'Diese Aufladung wurde per Bankkarte bezahlt; geben Sie also kein Bargeld heraus. Hat auch das Terminal zu viel abgebucht, erstatten Sie diesen Betrag dort.',
    giveBackOnce: 'Diese Korrektur war bereits gebucht. Erstatten Sie sie nicht zweimal.',
    handOut: 'Am Terminal erstatten',
    handedOut: 'Am Terminal erstattet',
    handOutOnce:
      'Diese Erstattung war bereits gebucht. Hat das Terminal sie schon ausgeführt, wiederholen Sie sie nicht.',
    earlierCashOut: 'Frühere Erstattung auf eine Bankkarte noch offen',
    earlierCashOutHint:
      'Diese Erstattung wurde früher gebucht. Hat das Terminal sie noch nicht ausgeführt, holen Sie das jetzt nach, nur für den unten genannten Gast. Geben Sie kein Bargeld heraus.',
    lateCashOutHint:
      'Diese Erstattung wurde unterbrochen und erst jetzt gebucht. Führen Sie sie am Terminal aus, nur für den unten genannten Gast. Ist er gegangen, informieren Sie den Veranstalter.',
  },
);

/** What replaces the words about a top-up if it reverses a declined refund. */
const useReversalText = defineText(
  {
    confirmTopUp: 'Refund declined?',
    confirmTopUpHint:
      'Go on only if the terminal has declined this refund. If you are unsure, check its receipts first. Do not charge the bank card.',
    confirmTopUpButton: 'Put the money back',
    toppedUp: 'Money put back',
    toppedUpHint:
      'The visitor has this balance again. Give no cash now. To pay it out, start a new cash-out.',
    returnCash: 'Give no cash. Call the organiser.',
  },
  {
    confirmTopUp: 'Erstattung abgelehnt?',
    confirmTopUpHint:
      'Fahren Sie nur fort, wenn das Terminal diese Erstattung abgelehnt hat. Prüfen Sie im Zweifel erst seine Belege. Belasten Sie die Bankkarte nicht.',
    confirmTopUpButton: 'Guthaben zurückbuchen',
    toppedUp: 'Zurückgebucht',
    toppedUpHint:
      'Der Gast hat dieses Guthaben wieder. Geben Sie jetzt kein Bargeld heraus. Beginnen Sie dafür eine neue Auszahlung.',
    returnCash: 'Geben Sie kein Bargeld heraus. Rufen Sie den Veranstalter.',
  },
);

/** The texts for a card with this serial or for a wallet, and for cash or a bank card. */
export function useTextFor(
  serial: string | undefined,
  onTerminal = false,
  isReversal = false,
): ReturnType<typeof useText> {
  const [text, onCard, byBankCard] = [useText(), useOnCardText(), useOnTerminalText()];
  const reversal = useReversalText();
  return {
    ...text,
    ...(serial !== undefined && onCard),
    ...(onTerminal && byBankCard),
    ...(isReversal && reversal),
  };
}

/** What to do while the outcome is unknown, by kind of operation. */
export const useUnknownHint = defineText(
  {
    TOP_UP: 'Keep the cash and do not enter this top-up again.',
    TERMINAL: 'Do not charge the bank card or enter this top-up again.',
    CASH_OUT: 'Do not hand out the cash yet.',
    TERMINAL_REFUND: 'Do not refund anything on the terminal yet.',
    CORRECTION: 'Do not give back any cash yet.',
    CLOSE_SHIFT: 'The shift may not be closed yet.',
    NO_CASH: 'Ask the visitor to wait.',
  },
  {
    TOP_UP: 'Behalten Sie das Geld und geben Sie diese Aufladung nicht erneut ein.',
    TERMINAL:
      'Belasten Sie die Bankkarte nicht erneut und geben Sie diese Aufladung nicht noch einmal ein.',
    CASH_OUT: 'Geben Sie das Geld noch nicht heraus.',
    TERMINAL_REFUND: 'Erstatten Sie am Terminal noch nichts.',
    CORRECTION: 'Geben Sie noch kein Geld zurück.',
    CLOSE_SHIFT: 'Die Schicht ist möglicherweise noch nicht abgeschlossen.',
    NO_CASH: 'Bitten Sie den Gast zu warten.',
  },
);

/** The title of a refusal, by kind of operation. */
export const useRefusedTitle = defineText(
  {
    TOP_UP: 'Not topped up',
    CASH_OUT: 'Do not hand out cash',
    TERMINAL_REFUND: 'Do not refund',
    CORRECTION: 'Give back no cash',
    CLOSE_SHIFT: 'Shift not closed',
    NO_CASH: 'Not done',
  },
  {
    TOP_UP: 'Nicht aufgeladen',
    CASH_OUT: 'Nicht auszahlen',
    TERMINAL_REFUND: 'Nicht erstatten',
    CORRECTION: 'Nichts zurückgeben',
    CLOSE_SHIFT: 'Schicht noch offen',
    NO_CASH: 'Nicht ausgeführt',
  },
);

/** The reason for a refusal, by its code. */
export const useRefusalReason = defineText(
  {
    LIMIT_EXCEEDED: 'This would exceed your limit for 24 hours.',
    CAP_EXCEEDED: 'The visitor would have more than this event allows.',
    SALES_ENDED: 'Sales have ended.',
    NOT_CORRECTABLE: 'This top-up is not yours, or has already been corrected or refunded.',
    CREDIT_REJECTED: 'The gateway refused this address or amount.',
    NOT_PAYABLE:
      'This withdrawal has already been paid, is on hold, or is out of date. Scan again.',
    NOT_REFUNDABLE:
      'This is more than the visitor has paid by bank card. Scan again, and pay cash.',
    NOT_REVERSIBLE:
      'This refund has already been put back, its shift is closed, or the organiser has not finished an upgrade.',
    KEY_REUSED: 'The reference was already used for something else. Tell the organiser.',
    HOLDER_UNPROVEN: 'This needs the card’s PIN or the code on its stub. Open the card again.',
    OTHER_CURRENCY: 'Cards are in another currency. Send the visitor to another cashier.',
    CARD_REFUSED: 'This is not possible with this card. If it happens again, tell the organiser.',
    CARD_MISREAD: 'The card was not read correctly. Scan it again.',
    UNKNOWN_CARD: 'There is no such card here. If you typed something, check it.',
    CARD_BLOCKED: 'This card is blocked.',
    CARD_REPLACED: 'This card has already been replaced.',
    CARD_IN_USE: 'The new card has been used before. Take a blank one.',
    CARD_EMPTY: 'There is no money on this card.',
    WRONG_PIN: 'The PIN is wrong.',
    PIN_LOCKED: 'Too many wrong PINs. Use the code on the stub, or try again later.',
    WRONG_STUB_CODE: 'This is not the code on this card’s stub.',
    STUB_CODE_LOCKED: 'Too many wrong codes. Block the card if it is lost, or try again later.',
    INSUFFICIENT_BALANCE: 'There is not enough money on the card.',
    NOT_A_VISITOR: 'This is not a visitor’s wallet.',
    NOT_SIGNED:
      'The payment network does not answer. The money is still on the card. Try again later.',
    RESTORE_UNCONFIRMED:
      'Cards are paused. Tell the organiser to confirm the restore in the console.',
    PAYOUTS_PAUSED: 'Payouts are paused. Tell the organiser to check the backup drive.',
    INVALID_REQUEST: 'The desk did not understand the request. Reload the page.',
    UNAUTHORIZED: 'This login is revoked or unknown here. Ask the organiser for a new one.',
  },
  {
    LIMIT_EXCEEDED: 'Das würde Ihr Limit für 24 Stunden überschreiten.',
    CAP_EXCEEDED: 'Der Gast hätte dann mehr Guthaben, als hier erlaubt ist.',
    SALES_ENDED: 'Der Verkauf ist beendet.',
    NOT_CORRECTABLE:
      'Diese Aufladung ist nicht von Ihnen oder wurde schon korrigiert oder erstattet.',
    CREDIT_REJECTED: 'Das Gateway hat diese Adresse oder diesen Betrag abgelehnt.',
    NOT_PAYABLE:
      'Diese Auszahlung ist bereits erfolgt, gesperrt oder überholt. Scannen Sie noch einmal.',
    NOT_REFUNDABLE:
      'So viel hat der Gast nicht per Bankkarte bezahlt. Scannen Sie noch einmal und zahlen Sie bar aus.',
    NOT_REVERSIBLE:
      'Diese Erstattung ist schon zurückgebucht, ihre Schicht ist beendet, oder der Veranstalter hat ein Upgrade nicht abgeschlossen.',
    KEY_REUSED: 'Die Referenz wurde bereits anders verwendet. Informieren Sie den Veranstalter.',
    HOLDER_UNPROVEN:
      'Dafür ist die PIN oder der Code auf dem Abschnitt nötig. Öffnen Sie die Karte erneut.',
    OTHER_CURRENCY:
      'Karten haben eine andere Währung. Schicken Sie den Gast zu einem anderen Schalter.',
    CARD_REFUSED:
      'Das geht mit dieser Karte nicht. Passiert es wieder, informieren Sie den Veranstalter.',
    CARD_MISREAD: 'Die Karte wurde nicht richtig gelesen. Scannen Sie sie noch einmal.',
    UNKNOWN_CARD: 'Diese Karte gibt es hier nicht. Prüfen Sie Ihre Eingabe.',
    CARD_BLOCKED: 'Diese Karte ist gesperrt.',
    CARD_REPLACED: 'Diese Karte wurde schon ersetzt.',
    CARD_IN_USE: 'Die neue Karte wurde schon benutzt. Nehmen Sie eine unbenutzte.',
    CARD_EMPTY: 'Auf dieser Karte ist kein Geld.',
    WRONG_PIN: 'Die PIN ist falsch.',
    PIN_LOCKED:
      'Zu viele falsche PINs. Verwenden Sie den Code auf dem Abschnitt oder versuchen Sie es später.',
    WRONG_STUB_CODE: 'Das ist nicht der Code vom Abschnitt dieser Karte.',
    STUB_CODE_LOCKED:
      'Zu viele falsche Codes. Sperren Sie die Karte, wenn sie weg ist, oder versuchen Sie es später.',
    INSUFFICIENT_BALANCE: 'Auf der Karte ist nicht genug Geld.',
    NOT_A_VISITOR: 'Das ist nicht das Wallet eines Gasts.',
    NOT_SIGNED:
      'Das Zahlungsnetz antwortet nicht. Das Geld ist noch auf der Karte. Versuchen Sie es später.',
    RESTORE_UNCONFIRMED:
      'Karten sind angehalten. Der Veranstalter muss die Wiederherstellung in der Konsole bestätigen.',
    PAYOUTS_PAUSED:
      'Auszahlungen sind angehalten. Der Veranstalter muss das Sicherungslaufwerk prüfen.',
    INVALID_REQUEST: 'Der Schalter hat die Anfrage nicht verstanden. Laden Sie die Seite neu.',
    UNAUTHORIZED:
      'Diese Anmeldung ist gesperrt oder hier unbekannt. Bitten Sie den Veranstalter um eine neue.',
  },
);
