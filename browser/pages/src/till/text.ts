import { defineText } from '../common/index.js';

export const useText = defineText(
  {
    till: 'Till',
    retry: 'Try again',
    done: 'Done',
    storageFailed:
      'The till could not use this browser’s storage, so it may miss payments. Free some space and reload the page.',
    offline:
      'Offline. Join the event’s Wi-Fi again in the settings. If asked, stay connected without internet, and choose “Always connect” or “Don’t ask again for this network”. If that does not help, turn off mobile data.',
    linkIgnored: 'Link not opened',
    linkIgnoredHelp:
      'This device is already set up as a stall’s till. Nothing has changed. Open the link on another device.',
    backToTill: 'Back to the till',

    newSale: 'New sale',
    enterAmount: 'Enter an amount',
    charge: (amount: string) => `Charge ${amount}`,
    description: 'Description',
    descriptionOptional: 'Description (optional)',
    openSales: 'Open sales',
    openCount: (count: number) => `Open (${count})`,
    receivedCount: (count: number) => `Received (${count})`,
    noOpenSales: 'There are no open sales.',
    tooManySales: (count: number) =>
      `${count} sales are open. Close some before you start another.`,

    scanToPay: 'Scan to pay',
    paymentCode: 'Payment code',
    openLink: 'Open link',
    copyLink: 'Copy link',
    keepOpen: 'Keep open',
    cancelSale: 'Cancel sale',
    closeSale: 'Close sale',
    nextSale: 'Next sale',
    checking: 'Checking…',
    waiting: 'Waiting for payment',
    unknown: 'Status unknown',
    unknownHelp:
      'The till cannot check payments right now and keeps trying. Do not ask the customer to pay again.',
    paid: 'Paid',
    salePaid: (amounts: string) => `An open sale was paid: ${amounts}`,
    arrived: (amount: string) => `Received ${amount}`,
    arrivedCheck: 'Check the payment number:',
    arrivedMore: (count: number) => `${count} more`,
    backlog: (count: number) => `Loading earlier payments: ${count}`,
    saleAt: (time: string) => `Sale started at ${time}`,
    paidLate: 'This sale was paid after you cancelled it. Hand over the goods, or choose Refunds.',
    paidRepeatedly: 'Paid more than once',
    paidRepeatedlyHelp: 'This code was paid more than once. Refund the extra payments below.',
    wrongAmount: 'Wrong amount',
    wrongAmountHelp: (received: string, due: string) =>
      `Received ${received} instead of ${due}. Refund it and start a new sale, or settle the difference.`,
    viewOrRefund: 'View or refund',
    saleRefunded:
      'All that was paid for this sale has been refunded. To sell the goods, start a new sale.',

    refundTool: 'Refunds',
    takings: 'Takings',
    undated: (amount: string) =>
      `${amount} of this total came while this terminal was not watching, and may be from an earlier day.`,
    search: 'Search',
    searchHint: 'Amount, time (14:30), item or payment number',
    scanPayer: 'Scan card or wallet',
    scanPayerHelp: 'Scan the card, or the code under “Top up or receive” in the customer’s wallet.',
    scannedPayer: 'Payments from the scanned card or wallet',
    cardLookupFailed: 'The till cannot look up this card right now. Search by amount or time.',
    showAll: 'Show all',

    payment: 'Payment',
    time: 'Time',
    customer: 'Customer',
    orderId: 'Payment number',
    refundNoun: 'Refund',
    refundVerb: 'Refund',
    amountToRefund: 'Amount to refund',
    refundAmount: (amount: string) => `Refund ${amount}`,
    refundAtMost: (amount: string) => `You can refund up to ${amount}.`,
    refunded: 'Refunded',
    refundedHelp: 'The money was returned to the wallet or card that paid.',
    refundedElsewhere: 'Another terminal has just refunded this payment. Nothing more was sent.',
    fullyRefunded: 'This payment was refunded in full.',
    refundPending: 'Refund pending',
    refundPendingHelp:
      'A refund is pending. The till completes it when the network is back. Do not also refund it in cash.',
    refundNoQuorum:
      'Nothing was sent, because the payment network did not answer. Check the Wi-Fi and try again.',
    refundNoFunds:
      'Nothing was sent, because the stall’s balance is too low. Top it up at the cash desk.',
    refundFrozen:
      'Nothing was sent. The stall’s account is frozen because two devices paid at once.',
    refundBlocked: 'Refund blocked',
    refundBlockedHelp:
      'The stall’s account is frozen. Unfreezing it pays this refund, so do not also refund it in cash.',
    frozenBanner: 'The stall’s account is frozen.',
    frozenAction: 'What to do',
    frozenTitle: 'Account frozen',
    frozenHelp:
      'Two devices paid from the stall’s account at the same time. You can still take payments, and the money is safe. You cannot refund or withdraw until the account is unfrozen.',
    frozenWatchOnly:
      'This terminal is watch-only. Unfreeze the account on the till that holds the key.',
    frozenAskOperator:
      'This site has not turned on unfreezing. Ask the operator, who can do so with a committee change.',
    unfreeze: 'Unfreeze wallet',
    refundRefused: (reason: string) => `Nothing was sent: ${reason}`,

    stall: 'Stall',
    copyAddress: 'Copy address',
    unverifiedHelp:
      'Give this address to the site’s operator, so that customers see your stall’s name.',
    sticker: 'Sticker',
    stickerHelp:
      'Customers who scan the sticker enter the amount themselves. The till announces each payment, unless it is showing a sale.',
    print: 'Print',
    backup: 'Back up the key',
    removeKey: 'Remove the key from this device',
    addTerminal: 'Add a terminal',
    addTerminalHelp:
      'Scan this code with another phone. It can then take payments and see the takings, but not refund or spend. Show the code only to your staff.',
    watchOffer: 'Join an existing stall',
    watchScan: 'On the stall’s till, choose Stall, then Add a terminal, and scan the code.',
    watchInvalid: 'This is not a stall’s code. Scan the code under Add a terminal.',
    watchQuestion: 'Is this your stall?',
    watchHelp:
      'All payments at this terminal will go to this address. The terminal holds no key, so it cannot refund or spend.',
    watchConfirm: 'Take payments for this stall',
    watchOnly: 'This terminal is watch-only',
    watchCannotRefund: 'This terminal is watch-only. Refund on the till that holds the key.',
    stopWatching: 'Leave this stall',
    stopWatchingHelp:
      'This terminal stops taking payments for the stall. The stall’s money is not affected, and you can join again.',
  },
  {
    till: 'Standkasse',
    retry: 'Erneut versuchen',
    done: 'Fertig',
    storageFailed:
      'Die Kasse konnte den Speicher des Browsers nicht nutzen und übersieht womöglich Zahlungen. Geben Sie Speicherplatz frei und laden Sie die Seite neu.',
    offline:
      'Offline. Wählen Sie das WLAN in den Einstellungen neu. Bleiben Sie auch ohne Internet verbunden, und wählen Sie „Immer verbinden“ oder „Für dieses Netzwerk nicht mehr fragen“. Hilft das nicht, schalten Sie mobile Daten aus.',
    linkIgnored: 'Link nicht geöffnet',
    linkIgnoredHelp:
      'Dieses Gerät ist bereits als Kasse eines Stands eingerichtet. Nichts wurde geändert. Öffnen Sie den Link auf einem anderen Gerät.',
    backToTill: 'Zurück zur Kasse',

    newSale: 'Neuer Verkauf',
    enterAmount: 'Betrag eingeben',
    charge: (amount) => `${amount} kassieren`,
    description: 'Beschreibung',
    descriptionOptional: 'Beschreibung (optional)',
    openSales: 'Offene Verkäufe',
    openCount: (count) => `Offen (${count})`,
    receivedCount: (count) => `Erhalten (${count})`,
    noOpenSales: 'Es gibt keine offenen Verkäufe.',
    tooManySales: (count) =>
      `${count} Verkäufe sind offen. Schließen Sie einige, bevor Sie einen neuen beginnen.`,

    scanToPay: 'Bitte scannen',
    paymentCode: 'Zahlungscode',
    openLink: 'Link öffnen',
    copyLink: 'Link kopieren',
    keepOpen: 'Offen lassen',
    cancelSale: 'Abbrechen',
    closeSale: 'Verkauf schließen',
    nextSale: 'Nächster Verkauf',
    checking: 'Wird geprüft…',
    waiting: 'Warten auf Zahlung',
    unknown: 'Status unbekannt',
    unknownHelp:
      'Die Kasse kann Zahlungen gerade nicht prüfen und versucht es weiter. Lassen Sie nicht erneut zahlen.',
    paid: 'Bezahlt',
    salePaid: (amounts) => `Ein offener Verkauf wurde bezahlt: ${amounts}`,
    arrived: (amount) => `${amount} erhalten`,
    arrivedCheck: 'Zahlungsnummer vergleichen:',
    arrivedMore: (count) => `${count} weitere`,
    backlog: (count) => `Frühere Zahlungen laden: ${count}`,
    saleAt: (time) => `Verkauf begonnen um ${time}`,
    paidLate:
      'Dieser Verkauf wurde nach dem Abbruch bezahlt. Geben Sie die Ware aus oder wählen Sie „Erstatten“.',
    paidRepeatedly: 'Mehrfach bezahlt',
    paidRepeatedlyHelp:
      'Dieser Code wurde mehrfach bezahlt. Erstatten Sie die folgenden überzähligen Zahlungen.',
    wrongAmount: 'Falscher Betrag',
    wrongAmountHelp: (received, due) =>
      `${received} statt ${due} erhalten. Erstatten Sie den Betrag und kassieren Sie neu, oder gleichen Sie die Differenz aus.`,
    viewOrRefund: 'Zur Erstattung',
    saleRefunded:
      'Alles, was für diesen Verkauf gezahlt wurde, ist erstattet. Um die Ware zu verkaufen, beginnen Sie einen neuen Verkauf.',

    refundTool: 'Erstatten',
    takings: 'Einnahmen',
    undated: (amount) =>
      `${amount} dieser Summe kamen, während dieses Terminal nicht in Betrieb war, und stammen womöglich von einem früheren Tag.`,
    search: 'Suchen',
    searchHint: 'Betrag, Uhrzeit (14:30), Artikel oder Zahlungsnummer',
    scanPayer: 'Karte oder Wallet scannen',
    scanPayerHelp:
      'Scannen Sie die Karte oder den Code unter „Aufladen, empfangen“ im Wallet des Gasts.',
    scannedPayer: 'Zahlungen der gescannten Karte oder des Wallets',
    cardLookupFailed:
      'Die Kasse kann diese Karte gerade nicht nachschlagen. Suchen Sie nach Betrag oder Uhrzeit.',
    showAll: 'Alle anzeigen',

    payment: 'Zahlung',
    time: 'Zeit',
    customer: 'Gezahlt von',
    orderId: 'Zahlungsnummer',
    refundNoun: 'Erstattung',
    refundVerb: 'Erstatten',
    amountToRefund: 'Zu erstattender Betrag',
    refundAmount: (amount) => `${amount} erstatten`,
    refundAtMost: (amount) => `Sie können bis zu ${amount} erstatten.`,
    refunded: 'Erstattet',
    refundedHelp: 'Das Geld ging an das Wallet oder die Karte zurück.',
    refundedElsewhere:
      'Ein anderes Terminal hat diese Zahlung soeben erstattet. Es wurde nichts weiter gesendet.',
    fullyRefunded: 'Diese Zahlung wurde vollständig erstattet.',
    refundPending: 'Erstattung ausstehend',
    refundPendingHelp:
      'Eine Erstattung steht aus. Die Kasse schließt sie ab, sobald das Netz wieder da ist. Erstatten Sie nicht zusätzlich in bar.',
    refundNoQuorum:
      'Nichts wurde gesendet, weil das Zahlungsnetz nicht geantwortet hat. Prüfen Sie das WLAN und versuchen Sie es erneut.',
    refundNoFunds:
      'Nichts wurde gesendet, weil das Guthaben des Stands nicht reicht. Laden Sie es am Schalter auf.',
    refundFrozen:
      'Nichts wurde gesendet. Das Konto des Stands ist gesperrt, weil zwei Geräte gleichzeitig gezahlt haben.',
    refundBlocked: 'Erstattung blockiert',
    refundBlockedHelp:
      'Das Konto des Stands ist gesperrt. Das Entsperren zahlt diese Erstattung, erstatten Sie also nicht zusätzlich in bar.',
    frozenBanner: 'Das Konto des Stands ist gesperrt.',
    frozenAction: 'Was tun?',
    frozenTitle: 'Konto gesperrt',
    frozenHelp:
      'Zwei Geräte haben gleichzeitig vom Konto des Stands gezahlt. Sie können weiter kassieren, und das Geld ist sicher. Erstatten und auszahlen können Sie erst nach dem Entsperren.',
    frozenWatchOnly:
      'Dieses Terminal hat keinen Schlüssel. Entsperren Sie das Konto an der Kasse mit dem Schlüssel.',
    frozenAskOperator:
      'Das Entsperren ist hier nicht eingeschaltet. Fragen Sie den Veranstalter, der es mit einem Wechsel des Komitees einschalten kann.',
    unfreeze: 'Wallet entsperren',
    refundRefused: (reason) => `Nichts wurde gesendet. Grund (auf Englisch): ${reason}`,

    stall: 'Stand',
    copyAddress: 'Adresse kopieren',
    unverifiedHelp:
      'Geben Sie diese Adresse dem Veranstalter, damit Ihre Kundschaft den Namen des Stands sieht.',
    sticker: 'Aufkleber',
    stickerHelp:
      'Wer den Aufkleber scannt, gibt den Betrag selbst ein. Die Kasse meldet jede Zahlung, außer während sie einen Verkauf zeigt.',
    print: 'Drucken',
    backup: 'Schlüssel sichern',
    removeKey: 'Schlüssel von diesem Gerät entfernen',
    addTerminal: 'Terminal hinzufügen',
    addTerminalHelp:
      'Scannen Sie diesen Code mit einem weiteren Handy. Es kann dann kassieren und die Einnahmen sehen, aber nichts erstatten oder ausgeben. Zeigen Sie den Code nur Ihrem Personal.',
    watchOffer: 'Einem Stand beitreten',
    watchScan:
      'Wählen Sie an der Kasse des Stands „Stand“, dann „Terminal hinzufügen“, und scannen Sie den Code.',
    watchInvalid:
      'Das ist nicht der Code eines Stands. Scannen Sie den Code unter „Terminal hinzufügen“.',
    watchQuestion: 'Ist das Ihr Stand?',
    watchHelp:
      'Alle Zahlungen an diesem Terminal gehen an diese Adresse. Es hat keinen Schlüssel und kann daher nichts erstatten oder ausgeben.',
    watchConfirm: 'Für diesen Stand kassieren',
    watchOnly: 'Dieses Terminal hat keinen Schlüssel',
    watchCannotRefund:
      'Dieses Terminal hat keinen Schlüssel. Erstatten Sie an der Kasse mit dem Schlüssel.',
    stopWatching: 'Stand verlassen',
    stopWatchingHelp:
      'Dieses Terminal kassiert dann nicht mehr für den Stand. Das Guthaben bleibt unberührt, und Sie können erneut beitreten.',
  },
);
