import { defineText } from '../../common/index.js';

export const useText = defineText(
  {
    importStatement: 'Import a statement',
    import: 'Import',
    importHelp:
      'Download the statement from your bank as camt.053 (XML, or a ZIP of several). Importing it records the transfers that the bank has paid or returned, and credits top-ups by bank transfer. You can import a file again; nothing is booked twice.',
    chooseFile: 'Choose the file',
    tooLarge: (mebibytes: number) =>
      `This file is larger than ${mebibytes} MiB. Put it into a ZIP file, or download a shorter period from your bank.`,
    unreadable: 'This file could not be read. Choose it again.',
    paidTransfers: 'Transfers that the bank has paid',
    newTopUps: (count: number) => `New top-ups (${count})`,
    returned: (amount: string, to: string) =>
      `The bank has returned ${amount} for ${to}. You owe it again.`,
    moveToBank: 'Record a bank deposit',
    safeToBank: 'Cash from the safe to the bank',
    bankToSafe: 'Cash from the bank to the safe',
    terminalToBank: 'Card takings to the bank',
    bankToTerminal: 'Undo card takings to the bank',
    moveHelp:
      'Enter only the event’s money, and pay your own float in separately. Undo a mistake with the opposite movement.',
    terminalHelp:
      'Enter the takings before the provider’s charges, which you book with the statement’s entry.',
    exceedsCash: (amount: string) =>
      `The event’s cash is only ${amount}. Leave out your own float.`,
    safe: 'Safe',
    terminal: 'Card terminal',
    bankAccount: 'Your bank account',
    paidFrom: (iban: string) => `They are paid from ${iban}.`,
    noAccount: 'You have entered no bank account, so wallets offer no bank transfer.',
    accountHelp:
      'Bank files pay stalls and visitors from this account. What you enter here replaces the details in site.toml, until that file has another IBAN.',
    detailsHelp: 'In the euro area, you can leave the rest empty. Other banks usually want it.',
    name: 'Account holder',
    iban: 'IBAN',
    bic: 'BIC',
    street: 'Street and number',
    postcode: 'Postcode',
    town: 'Town',
    manual: 'Withdrawals that no bank file pays',
    withdrawal: 'Withdrawal',
    amount: 'Amount',
    pay: 'Pay by hand',
    pickup: 'Cash from a wallet, not collected',
    card: 'Cash from a card, not collected',
    correction: 'Correction of a top-up, which its cashier must finish',
    pickupHelp:
      'Ask the visitor for the code under “Cash to collect” in their wallet. They can show it, or send you a screenshot.',
    cardHelp:
      'Ask to see the card or its stub, and enter its number. The number alone proves nothing, because every till sees it.',
    recipientHelp:
      'A bank file cannot reach this recipient. Make the transfer yourself, or pay in cash. Use another account only if it is in the same name.',
    codeRead: 'The code is from the right wallet.',
    otherCode: 'This is not the pickup code of this withdrawal.',
    serial: 'Number of the card',
    method: 'How you pay',
    cash: 'Cash from the safe',
    bank: 'Your own transfer',
    payHelp: 'Pay only when the next screen tells you to.',
    cashGranted: 'Hand out this amount from the safe now.',
    bankGranted: 'Transfer this amount from your bank account now.',
    payOnce: (time: string) => `This was recorded on ${time}. If you have paid, do not pay again.`,
  },
  {
    importStatement: 'Kontoauszug einlesen',
    import: 'Einlesen',
    importHelp:
      'Laden Sie den Kontoauszug bei Ihrer Bank als camt.053 herunter (XML oder mehrere als ZIP). Das Einlesen bucht ausgeführte und zurückgekommene Überweisungen und schreibt Aufladungen per Überweisung gut. Sie können eine Datei erneut einlesen; nichts wird doppelt gebucht.',
    chooseFile: 'Datei wählen',
    tooLarge: (mebibytes) =>
      `Diese Datei ist größer als ${mebibytes} MiB. Packen Sie sie in eine ZIP-Datei, oder laden Sie bei Ihrer Bank einen kürzeren Zeitraum herunter.`,
    unreadable: 'Diese Datei ließ sich nicht lesen. Wählen Sie sie erneut.',
    paidTransfers: 'Ausgeführte Überweisungen',
    newTopUps: (count) => `Neue Aufladungen (${count})`,
    returned: (amount, to) =>
      `Die Bank hat ${amount} für ${to} zurückgebucht. Sie schulden den Betrag erneut.`,
    moveToBank: 'Einzahlung bei der Bank buchen',
    safeToBank: 'Bargeld aus dem Tresor zur Bank',
    bankToSafe: 'Bargeld von der Bank in den Tresor',
    terminalToBank: 'Kartenumsätze auf das Bankkonto',
    bankToTerminal: 'Kartenumsätze zurückbuchen',
    moveHelp:
      'Geben Sie nur Geld der Veranstaltung ein, und zahlen Sie Ihr eigenes Wechselgeld getrennt ein. Einen Fehler heben Sie mit der Gegenbuchung auf.',
    terminalHelp:
      'Geben Sie die Umsätze vor Abzug der Gebühren des Anbieters ein; diese buchen Sie mit dem Umsatz im Kontoauszug.',
    exceedsCash: (amount) =>
      `Die Veranstaltung hat nur ${amount} Bargeld. Lassen Sie Ihr eigenes Wechselgeld weg.`,
    safe: 'Tresor',
    terminal: 'Kartenterminal',
    bankAccount: 'Ihr Bankkonto',
    paidFrom: (iban) => `Sie werden von ${iban} bezahlt.`,
    noAccount:
      'Sie haben kein Bankkonto eingetragen, daher bieten die Wallets keine Überweisung an.',
    accountHelp:
      'Bankdateien bezahlen Stände und Gäste von diesem Konto. Ihre Eingaben ersetzen die Angaben in site.toml, bis dort eine andere IBAN steht.',
    detailsHelp: 'Im Euroraum können Sie den Rest leer lassen. Andere Banken verlangen ihn meist.',
    name: 'Kontoinhaber',
    iban: 'IBAN',
    bic: 'BIC',
    street: 'Straße und Hausnummer',
    postcode: 'Postleitzahl',
    town: 'Ort',
    manual: 'Auszahlungen, die keine Bankdatei bezahlt',
    withdrawal: 'Auszahlung',
    amount: 'Betrag',
    pay: 'Von Hand auszahlen',
    pickup: 'Bargeld aus einem Wallet, nicht abgeholt',
    card: 'Bargeld von einer Karte, nicht abgeholt',
    correction: 'Korrektur einer Aufladung, die ihre Kassenkraft abschließen muss',
    pickupHelp:
      'Bitten Sie den Gast um den Abholcode aus dem Wallet. Er kann ihn zeigen oder Ihnen ein Bildschirmfoto schicken.',
    cardHelp:
      'Lassen Sie sich die Karte oder ihren Abschnitt zeigen und geben Sie die Nummer ein. Die Nummer allein beweist nichts, weil jede Kasse sie sieht.',
    recipientHelp:
      'Eine Bankdatei erreicht diesen Empfänger nicht. Überweisen Sie selbst oder zahlen Sie bar. Nutzen Sie ein anderes Konto nur, wenn es auf denselben Namen lautet.',
    codeRead: 'Der Code stammt aus dem richtigen Wallet.',
    otherCode: 'Das ist nicht der Abholcode dieser Auszahlung.',
    serial: 'Nummer der Karte',
    method: 'Wie Sie zahlen',
    cash: 'Bar aus dem Tresor',
    bank: 'Eigene Überweisung',
    payHelp: 'Zahlen Sie erst, wenn der nächste Bildschirm Sie dazu auffordert.',
    cashGranted: 'Geben Sie diesen Betrag jetzt aus dem Tresor heraus.',
    bankGranted: 'Überweisen Sie diesen Betrag jetzt von Ihrem Bankkonto.',
    payOnce: (time) =>
      `Das wurde am ${time} gebucht. Wenn Sie schon gezahlt haben, zahlen Sie nicht noch einmal.`,
  },
);
