import { defineText } from '../../common/index.js';

export const useText = defineText(
  {
    reconcile: 'Bank reconciliation',
    comparison: 'Bank and ledger',
    AGREES: 'The bank statements agree with the ledger.',
    DIFFERS:
      'The bank statements differ from the ledger. Import all of them, from the event’s first payment until today. Then check the transfers, the deposits and your bookings.',
    INCOMPLETE: 'There is a gap between the imported statements. Import the missing ones.',
    UNKNOWN:
      'The bank account has not been checked. Import a camt.053 statement, which has its balance.',
    waitingCount: (count: number) => `Statement entries that wait for your decision: ${count}.`,
    whereToBook: 'Book them under Payouts, in the bank reconciliation.',
    importedOther: (iban: string) =>
      `This statement is for ${iban}, which is not the account that pays the payouts. If it does not concern the event, book its entries as “Not the event’s money”.`,
    closing: (day: string) => `Balance on ${day}`,
    opening: 'Less the opening balance',
    others: 'Less other money',
    byStatements: 'According to the bank',
    byLedger: 'According to the ledger',
    unknown: 'unknown',
    openDeposit: (amount: string, time: string) =>
      `No entry is linked yet to the deposit of ${amount}, recorded on ${time}.`,
    notFinalized:
      'You can book entries and compare balances once your technician has finalized the upgrade. Import your statements again after that.',
    search: 'Search by name, IBAN, amount or reference',
    searchMore: 'Search to find others.',
    shown: (count: number, total: number) => `Showing ${count} of ${total}.`,
    waiting: 'Waiting entries',
    booked: 'Your latest bookings',
    entry: 'Entry',
    amount: 'Amount',
    why: 'Why',
    day: 'Date',
    otherAccount: 'On the account',
    party: 'From or to',
    text: 'Message',
    reference: 'Reference',
    book: 'Book',
    bookEntry: 'Book an entry',
    bookSeveral: 'Book several',
    bookAs: 'Book as',
    bookedAs: 'Booked as',
    all: 'All of these',
    what: 'What is it?',
    address: 'The wallet’s address (mp1…)',
    invalidAddress: 'This is not a valid address. Ask the payer to copy it from their wallet.',
    recipient: 'Recipient',
    charge: 'Charge',
    linked: 'This deposit is already recorded. It is linked, and not counted again.',
    recordedDeposit: (amount: string) => `A deposit of ${amount} is already recorded.`,
    chargeIfSame: (amount: string) => `If this is that deposit, enter a charge of ${amount}.`,
    afterWarning: 'Book despite a warning',
    ignoresPayout:
      'This entry names a payout or a wallet, or is a return. This booking ignores that, so someone may stay unpaid or be paid twice.',
    payoutsLeftOut:
      'Entries that name a payout or a wallet, or are a return, are not listed. Book each by itself.',
    confirmIgnored: 'I have checked that nobody is owed this money, and that nobody is paid twice.',
    confirmRisk: 'I have checked that this money has not been booked or paid in another way.',
    parts: 'Parts',
    part: (number: number) => `Part ${number}`,
    partOf: (number: number, whole: string) => `Part ${number} of ${whole}`,
    addPart: 'Add a part',
    lastPart: (amount: string) => `The rest, ${amount}, is the last part.`,
    partsTooLarge: (amount: string) => `The parts exceed the entry by ${amount}.`,
    undoSplitHelp: 'The entry waits again as a whole. Undo the bookings of its parts first.',
    order: 'Your bank file',
    orderFacts: (time: string, transfers: number, total: string) =>
      `${time}, transfers: ${transfers}, total: ${total}`,
    namesOrder:
      'It names one of your bank files, but no single transfer. If it is that file’s total, mark the file as executed, and book this as “Already in the ledger”.',
    importing: 'A long statement takes a while to import. Sales continue meanwhile.',
    storedEntries: (stored: number, total: number) =>
      `The import has stored ${stored} of ${total} entries.`,
    unfinishedImport:
      'None of them counts yet. If this number stays the same, import the file again.',
    undo: 'Undo',
    undoBooking: 'Undo a booking',
    undoHelp: 'The booking is reversed, and the entry waits again.',
    undoTopUp:
      'The wallet keeps the money, because a top-up is final. It counts as an overpayment, which you must reclaim.',
    transfer: 'Transfer',
    transfers: 'All transfers',
    state: 'State',
    whichTransfer: 'Which transfer?',
    noTransfer: 'No transfer fits this amount and search.',
    markFailed: 'Mark as failed',
    markPaid: 'Paid after all',
    failedHelp:
      'Do this only if the bank has rejected or returned the transfer. Otherwise the recipient is paid twice.',
    afterFailure:
      'Correct a stall’s IBAN before the next bank file. A visitor can enter another account, or you pay by hand.',
    paidHelp:
      'The transfer counts again. If you have ordered or paid this payout again since, that is an overpayment: stop the new transfer at the bank and mark it as failed, or reclaim the money.',
  },
  {
    reconcile: 'Kontoabgleich',
    comparison: 'Bank und Buchhaltung',
    AGREES: 'Die Kontoauszüge stimmen mit der Buchhaltung überein.',
    DIFFERS:
      'Die Kontoauszüge weichen von der Buchhaltung ab. Lesen Sie alle ein, von der ersten Zahlung der Veranstaltung bis heute. Prüfen Sie dann Überweisungen, Einzahlungen und Ihre Buchungen.',
    INCOMPLETE:
      'Zwischen den eingelesenen Kontoauszügen ist eine Lücke. Lesen Sie die fehlenden ein.',
    UNKNOWN:
      'Das Bankkonto ist nicht geprüft. Lesen Sie einen Kontoauszug als camt.053 ein; er enthält den Kontostand.',
    waitingCount: (count) => `Umsätze, die auf Ihre Entscheidung warten: ${count}.`,
    whereToBook: 'Buchen Sie diese unter Auszahlung im Kontoabgleich.',
    importedOther: (iban) =>
      `Dieser Auszug gehört zu ${iban} und nicht zum Konto für die Auszahlungen. Wenn er die Veranstaltung nicht betrifft, buchen Sie seine Umsätze als „Kein Geld der Veranstaltung“.`,
    closing: (day) => `Kontostand am ${day}`,
    opening: 'Abzüglich Anfangsbestand',
    others: 'Abzüglich anderer Umsätze',
    byStatements: 'Laut Bank',
    byLedger: 'Laut Buchhaltung',
    unknown: 'unbekannt',
    openDeposit: (amount, time) =>
      `Der Einzahlung von ${amount}, gebucht am ${time}, ist noch kein Umsatz zugeordnet.`,
    notFinalized:
      'Sie können Umsätze buchen und Kontostände vergleichen, sobald Ihre Technik das Upgrade abgeschlossen hat. Lesen Sie die Kontoauszüge danach erneut ein.',
    search: 'Name, IBAN, Betrag oder Referenz suchen',
    searchMore: 'Weitere finden Sie über die Suche.',
    shown: (count, total) => `Angezeigt: ${count} von ${total}.`,
    waiting: 'Offene Umsätze',
    booked: 'Ihre letzten Buchungen',
    entry: 'Umsatz',
    amount: 'Betrag',
    why: 'Grund',
    day: 'Datum',
    otherAccount: 'Auf dem Konto',
    party: 'Von oder an',
    text: 'Verwendungszweck',
    reference: 'Referenz',
    book: 'Buchen',
    bookEntry: 'Umsatz buchen',
    bookSeveral: 'Mehrere buchen',
    bookAs: 'Buchen als',
    bookedAs: 'Gebucht als',
    all: 'Alle diese Umsätze',
    what: 'Worum handelt es sich?',
    address: 'Adresse des Wallets (mp1…)',
    invalidAddress:
      'Das ist keine gültige Adresse. Lassen Sie sich die Adresse aus dem Wallet kopieren.',
    recipient: 'Empfänger',
    charge: 'Gebühr',
    linked: 'Diese Einzahlung ist schon gebucht. Sie wird zugeordnet und nicht erneut gezählt.',
    recordedDeposit: (amount) => `Eine Einzahlung von ${amount} ist schon gebucht.`,
    chargeIfSame: (amount) => `Wenn es diese ist, geben Sie ${amount} als Gebühr ein.`,
    afterWarning: 'Trotz Warnung buchen',
    ignoresPayout:
      'Dieser Umsatz nennt eine Auszahlung oder ein Wallet oder ist eine Rückgabe. Diese Buchung übergeht das, und jemand erhält sein Geld vielleicht gar nicht oder doppelt.',
    payoutsLeftOut:
      'Umsätze, die eine Auszahlung oder ein Wallet nennen oder Rückgaben sind, fehlen hier. Buchen Sie sie einzeln.',
    confirmIgnored:
      'Ich habe geprüft, dass dieses Geld niemandem zusteht und niemand doppelt bezahlt wird.',
    confirmRisk:
      'Ich habe geprüft, dass dieses Geld nicht schon anders gebucht oder gezahlt wurde.',
    parts: 'Teile',
    part: (number) => `Teil ${number}`,
    partOf: (number, whole) => `Teil ${number} von ${whole}`,
    addPart: 'Teil hinzufügen',
    lastPart: (amount) => `Der Rest von ${amount} ist der letzte Teil.`,
    partsTooLarge: (amount) => `Die Teile übersteigen den Umsatz um ${amount}.`,
    undoSplitHelp:
      'Der Umsatz ist wieder als Ganzes offen. Stornieren Sie zuerst die Buchungen seiner Teile.',
    order: 'Ihre Bankdatei',
    orderFacts: (time, transfers, total) => `${time}, Überweisungen: ${transfers}, Summe: ${total}`,
    namesOrder:
      'Er nennt eine Ihrer Bankdateien, aber keine einzelne Überweisung. Ist er deren Summe, buchen Sie die Datei als ausgeführt und ihn als „Schon gebucht“.',
    importing: 'Ein langer Kontoauszug braucht eine Weile. Der Verkauf läuft währenddessen weiter.',
    storedEntries: (stored, total) => `${stored} von ${total} Umsätzen sind eingelesen.`,
    unfinishedImport:
      'Noch zählt keiner davon. Bleibt diese Zahl stehen, lesen Sie die Datei erneut ein.',
    undo: 'Stornieren',
    undoBooking: 'Buchung stornieren',
    undoHelp: 'Die Buchung wird storniert, und der Umsatz ist wieder offen.',
    undoTopUp:
      'Das Wallet behält das Geld, denn eine Aufladung ist endgültig. Es zählt als Überzahlung, die Sie zurückfordern müssen.',
    transfer: 'Überweisung',
    transfers: 'Alle Überweisungen',
    state: 'Status',
    whichTransfer: 'Welche Überweisung?',
    noTransfer: 'Keine Überweisung passt zu Betrag und Suche.',
    markFailed: 'Als gescheitert buchen',
    markPaid: 'Doch ausgeführt',
    failedHelp:
      'Tun Sie das nur, wenn die Bank die Überweisung abgelehnt oder zurückgebucht hat. Sonst wird doppelt gezahlt.',
    afterFailure:
      'Korrigieren Sie die IBAN eines Stands vor der nächsten Bankdatei. Ein Gast kann ein anderes Konto angeben, oder Sie zahlen von Hand.',
    paidHelp:
      'Die Überweisung zählt wieder. Haben Sie die Auszahlung inzwischen erneut beauftragt oder gezahlt, ist das eine Überzahlung: Stoppen Sie die neue Überweisung bei der Bank und buchen Sie sie als gescheitert, oder fordern Sie das Geld zurück.',
  },
);

export const useTransferState = defineText(
  {
    OPEN: 'Ordered',
    DONE: 'Paid',
    FAILED: 'Failed',
  },
  {
    OPEN: 'Beauftragt',
    DONE: 'Ausgeführt',
    FAILED: 'Gescheitert',
  },
);

export const useBookingName = defineText(
  {
    'top-up': 'Top-up',
    'failed-payout': 'Payout that came back',
    payout: 'Payout',
    'safe-deposit': 'Cash from or for the safe',
    'terminal-deposit': 'Card terminal takings',
    charge: 'Bank charge',
    overpayment: 'Overpayment or its repayment',
    recorded: 'Already in the ledger',
    'not-ours': 'Not the event’s money',
    split: 'Split into parts',
  },
  {
    'top-up': 'Aufladung',
    'failed-payout': 'Zurückgekommene Auszahlung',
    payout: 'Auszahlung',
    'safe-deposit': 'Bargeld aus dem oder für den Tresor',
    'terminal-deposit': 'Umsätze des Kartenterminals',
    charge: 'Bankgebühr',
    overpayment: 'Überzahlung oder ihre Rückzahlung',
    recorded: 'Schon gebucht',
    'not-ours': 'Kein Geld der Veranstaltung',
    split: 'In Teile aufgeteilt',
  },
);

export const useBookingHelp = defineText(
  {
    'top-up': 'The wallet gets the money at once, and you cannot take it back.',
    'failed-payout':
      'You owe the whole payout again, and bear the charge. Correct a stall’s IBAN before the next bank file.',
    payout: 'The bank has paid this transfer to a stall or a visitor.',
    'safe-deposit': 'The event’s cash, paid in or taken out at the bank.',
    'terminal-deposit': 'What the provider has kept of the takings is the charge.',
    charge: 'A cost that the event bears, or its refund.',
    overpayment:
      'Money that you must reclaim, such as a top-up that the bank has reversed, or that you have got back.',
    recorded:
      'Nothing is added. Use it for a repeated entry, or the total of a bank file that you have marked as executed.',
    'not-ours': 'Your other business, or either side of a transfer between your own accounts.',
    split: 'It is several payments. Each part then waits, and you book it by itself.',
  },
  {
    'top-up': 'Das Wallet erhält das Geld sofort, und Sie können es nicht zurückholen.',
    'failed-payout':
      'Sie schulden die ganze Auszahlung erneut und tragen die Gebühr. Korrigieren Sie die IBAN eines Stands vor der nächsten Bankdatei.',
    payout: 'Die Bank hat diese Überweisung an einen Stand oder Gast ausgeführt.',
    'safe-deposit': 'Bargeld der Veranstaltung, bei der Bank eingezahlt oder abgehoben.',
    'terminal-deposit': 'Was der Anbieter von den Umsätzen einbehalten hat, ist die Gebühr.',
    charge: 'Kosten, die die Veranstaltung trägt, oder ihre Erstattung.',
    overpayment:
      'Geld, das Sie zurückfordern müssen, etwa eine zurückgebuchte Aufladung, oder das Sie zurückerhalten haben.',
    recorded:
      'Es kommt nichts hinzu. Das gilt für einen doppelten Umsatz oder die Summe einer als ausgeführt gebuchten Bankdatei.',
    'not-ours': 'Ihre sonstigen Umsätze und beide Seiten einer Umbuchung zwischen eigenen Konten.',
    split:
      'Er besteht aus mehreren Zahlungen. Jeder Teil ist dann offen, und Sie buchen ihn einzeln.',
  },
);

export const useWaitReason = defineText(
  {
    UNKNOWN_CREDIT: 'It names no wallet that can be topped up.',
    UNKNOWN_DEBIT: 'It names no payout.',
    BATCH: 'It is a total. Import the camt.054 file that lists its payments.',
    UNKNOWN_RETURN: 'A transfer came back without its reference.',
    UNPROVEN_RETURN: 'It names a payout, but the bank does not call it a return.',
    OTHER_AMOUNT: 'It names a payout of another amount.',
    UNKNOWN_PAYOUT: 'It names a payout that this event does not know.',
    REVERSAL: 'The bank has taken back a payment to you.',
    INTERRUPTED: 'Its import is unfinished. Import its file again.',
    UNDONE: 'Its booking was undone.',
    OTHER_ACCOUNT: 'It is not on the account that pays the payouts.',
    OWN_TRANSFER: 'It may have moved between your own accounts.',
    POSSIBLE_REPEAT: 'It may repeat a payment from another file.',
    POSSIBLY_REVERSED: 'The bank may have taken it back.',
    EARLIER_VERSION: 'It was imported before the upgrade, and may have been paid by hand.',
  },
  {
    UNKNOWN_CREDIT: 'Er nennt kein Wallet, das sich aufladen lässt.',
    UNKNOWN_DEBIT: 'Er nennt keine Auszahlung.',
    BATCH: 'Er ist eine Sammelbuchung. Lesen Sie die camt.054-Datei mit den Einzelposten ein.',
    UNKNOWN_RETURN: 'Eine Überweisung kam ohne ihre Referenz zurück.',
    UNPROVEN_RETURN: 'Er nennt eine Auszahlung, aber die Bank weist ihn nicht als Rückgabe aus.',
    OTHER_AMOUNT: 'Er nennt eine Auszahlung mit anderem Betrag.',
    UNKNOWN_PAYOUT: 'Er nennt eine Auszahlung, die diese Veranstaltung nicht kennt.',
    REVERSAL: 'Die Bank hat eine Zahlung an Sie zurückgebucht.',
    INTERRUPTED: 'Er ist nicht fertig eingelesen. Lesen Sie seine Datei erneut ein.',
    UNDONE: 'Seine Buchung wurde storniert.',
    OTHER_ACCOUNT: 'Er steht nicht auf dem Konto für die Auszahlungen.',
    OWN_TRANSFER: 'Er kann eine Umbuchung zwischen Ihren Konten sein.',
    POSSIBLE_REPEAT: 'Er steht vielleicht schon in einer anderen Datei.',
    POSSIBLY_REVERSED: 'Die Bank hat ihn vielleicht zurückgebucht.',
    EARLIER_VERSION: 'Er wurde vor dem Upgrade eingelesen und vielleicht schon von Hand erledigt.',
  },
);
