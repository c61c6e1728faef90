import { defineText } from '../common/index.js';

/** The texts of baskets, order codes and cards. */
export const useSaleText = defineText(
  {
    products: 'Products',
    keypad: 'Keypad',
    chooseProducts: 'Choose products',
    allProducts: 'All',
    otherProducts: 'Other',
    soldOut: 'Sold out',
    markSoldOut: 'Tap what is sold out',
    soldOutHelp: 'For all your tills. Tap again to undo.',
    basket: 'Basket',
    basketFull: 'The basket is full. Charge it, and start another sale.',
    emptyBasket: 'Empty the basket',
    oneMore: (name: string) => `One more ${name}`,
    oneLess: (name: string) => `One less ${name}`,
    items: 'Items',
    itemCount: (count: number) => (count === 1 ? '1 item' : `${count} items`),
    moreItems: (count: number) => (count === 1 ? '1 more item' : `${count} more items`),
    otherAmount: 'Other',
    deposit: 'Deposit',
    depositBack: 'Deposit back',
    tip: 'Tip',
    roundUp: 'Round up',
    noTip: 'No tip',
    nothingToPay: 'Nothing to pay',

    working: 'Taking the payment…',
    notConfirmed: 'Not confirmed yet',
    orderUnknown: 'Payment not confirmed yet',
    cardUnknown: 'Card payment not confirmed yet',
    attemptHelp:
      'The money may already be on its way, so do not charge again. The till keeps checking. Choose “Keep open” to serve the next customer.',
    notACode: 'This is not a payment code or a card. The customer scans your code first.',
    otherSale:
      'This code is for another sale and does not pay this one. The customer must scan your code.',
    otherPaid: (amount: string) =>
      `This code has just paid you ${amount} for another sale. If that was this purchase, cancel this sale and do not charge again. Otherwise refund it.`,
    otherUnknown:
      'This code is for another sale at this stall, and its money may be on its way. Check the open sales before you charge again.',
    orderWaiting:
      'A phone has already confirmed this sale, and its payment may still arrive. The customer could pay twice. Continue anyway?',
    cardBesideOrder:
      'A phone has already confirmed this sale. If its payment arrives too, the second payment is refunded automatically.',
    cancelUnconfirmed:
      'The payment may still arrive. It is then refunded automatically, or the sale reopens for you to refund it.',
    cancelAnyway: 'Cancel anyway',
    otherCancelled:
      'This code is for a cancelled sale and does not pay this one. The customer must scan your code.',
    saleCancelled: 'Sale cancelled',
    beingRefunded: 'Being refunded',
    automaticRefund: (amount: string) =>
      `${amount} is being refunded automatically. Do not pay cash.`,
    duplicateRefunded:
      'This sale was paid more than once. The extra payments are being refunded automatically.',
    cancelledRefunded:
      'A payment arrived after you cancelled this sale, and is being refunded automatically. Do not hand over the goods.',
    cancelledUnanswered:
      'This cancelled sale was paid. The till is asking the organiser’s server whether it refunds the payment. Do not hand over the goods or pay cash.',
    collected: (amount: string) => `The customer has also paid ${amount} for an earlier sale.`,
    paidCancelled: (amount: string) => `${amount} was paid for a cancelled sale.`,
    collectedRefunded: 'It has been refunded.',
    collectedBeingRefunded: 'It is being refunded automatically.',
    collectedUnanswered: 'You cancelled that sale, but its automatic refund is not confirmed yet.',
    collectedCancelled: 'You cancelled that sale, so refund it.',
    collectedKept: 'Refund it if that sale did not take place.',
    alreadyUsed:
      'This code was already used for another sale. The customer must scan your code for this one.',
    earlierMissing:
      'An earlier payment is missing. Ask the customer to tap “Show earlier codes”, and scan each code. Do not take another payment.',
    earlierDelivered: 'Earlier payment delivered. Scan the customer’s next code.',
    badSignature: 'This code is damaged, or is not from this site. Scan it again.',
    insufficientFunds:
      'There is not enough money in the wallet. If the payment arrives after a top-up, the sale reopens.',
    superseded:
      'This code is no longer valid, because the wallet has paid something else. Start a new sale once the wallet has been online.',
    frozen:
      'The customer’s wallet is frozen and must go online. If the payment arrives later, the sale reopens.',
    rejected:
      'The payment was refused. The customer’s wallet must go online. If the payment arrives later, the sale reopens.',

    balanceTool: 'Balance',
    cardBalance: 'Card balance',
    scanCard: 'Scan the card. It is not charged.',
    onCard: (digits: string) => `On the card …${digits}`,
    notACard: 'This is not a card. A phone shows its balance in the wallet.',
    balanceUnknown: 'The till cannot look up this card right now. Show it again in a moment.',
    leftOnCard: (amount: string) => `Left on the card: ${amount}`,
    sameCard: (digits: string) => `Same card as before (…${digits}). Should it pay this sale too?`,
    chargeCard: 'Charge this card',
    payOtherwise: 'Pay another way',
    cardPin: 'Card PIN',
    cardPinHint: 'Let the customer enter it.',
    pay: 'Pay',
    wrongCardPin: 'The PIN is wrong. The card was not charged.',
    cardPinLocked: 'Too many wrong PINs. The customer must wait, or get a new PIN at the desk.',
    cardMisread: 'The card was not read correctly. Show it again.',
    unknownCard: 'This card is not valid here.',
    cardBlocked: 'This card is blocked. Send the customer to the desk.',
    lowBalance: 'Not enough money on the card.',
    saleLimit: 'This is more than a card may pay at once.',
    limitIs: (amount: string) => `The limit is ${amount}.`,
    dayLimit: 'This sale would exceed the card’s limit for today.',
    cardSalesEnded: 'Sales have ended, so the card was not charged.',
    cardsAwaitRestore:
      'Cards are paused. Phones still pay. Tell the organiser, who must confirm a restored backup.',
    crewTip: 'A crew card pays no tip. Cancel the sale, and enter it without the tip.',
    cardsPaused: 'Cards are paused. Phones still pay.',
    cardNotCharged: 'The card was not charged. Show it again, or take another payment.',
    cardRefused: (reason: string) => `The card was not charged: ${reason}`,
    noLogin: 'This till cannot take cards. That needs a login from the organiser.',

    payOut: (amount: string) => `Pay out ${amount}`,
    cups: 'Cups',
    countCups: 'Tap once for each cup',
    overReturnLimit: 'Too many cups for today',
    returnLimitHelp: (amount: string) =>
      `This stall can give back only another ${amount} in deposits today. The organiser can raise its return limit.`,
    saleOverReturnLimit:
      'Return limit reached. You can still sell. Ask the organiser to raise it, or the stall may bear these deposits.',
    returnsContinue: 'You can still take cups back, see the takings and refund.',
    returnsEnded: 'Nothing was sent. The organiser has ended the return of deposits.',
    takeRest: (amount: string) => `Take the ${amount} that is left`,
    partlyPaid: 'Partly paid',
    stillToPay: 'Still to pay',
    partlyPaidHelp: (received: string, due: string) =>
      `You have received ${received} of ${due}. Take the rest in another way, such as cash, before you hand over the goods.`,
    restPaid: 'The rest is paid',
    payOutNow: 'Pay out',
    toCard: 'To card',
    toWallet: 'To wallet',
    scanOther: 'Scan another',
    returnLimit: 'Nothing was sent. It would exceed the stall’s return limit. Ask the organiser.',
    returnNoFunds: 'Nothing was sent, because the stall’s balance is too low. Ask the organiser.',
    pricesChanged: 'Nothing was sent, because the price list has changed. Fill the basket again.',
    notAVisitor: 'Nothing was sent. This is not a visitor’s card or wallet.',
    returnBanner: 'Check a deposit payout.',
    returnPaid: 'Deposit paid out',
    returnPaidHelp: 'The money is on the customer’s card or in their wallet.',
    returnNotPaid: 'Deposit not paid out',
    returnNotPaidHelp: 'Nothing was sent. Enter the return again.',
    returnUnknown: 'Payout not confirmed',
    returnUnknownHelp:
      'The deposit may already have been paid out. Do not enter it again, and do not pay cash. The till keeps checking.',
  },
  {
    products: 'Artikel',
    keypad: 'Betrag',
    chooseProducts: 'Artikel wählen',
    allProducts: 'Alle',
    otherProducts: 'Weitere',
    soldOut: 'Ausverkauft',
    markSoldOut: 'Ausverkauftes antippen',
    soldOutHelp: 'Gilt für alle Kassen. Erneut tippen hebt es auf.',
    basket: 'Warenkorb',
    basketFull: 'Der Warenkorb ist voll. Kassieren Sie ihn und beginnen Sie einen neuen Verkauf.',
    emptyBasket: 'Warenkorb leeren',
    oneMore: (name) => `Einmal mehr: ${name}`,
    oneLess: (name) => `Einmal weniger: ${name}`,
    items: 'Artikel',
    itemCount: (count) => `${count} Artikel`,
    moreItems: (count) => (count === 1 ? '1 weiterer Artikel' : `${count} weitere Artikel`),
    otherAmount: 'Sonstiges',
    deposit: 'Pfand',
    depositBack: 'Pfand zurück',
    tip: 'Trinkgeld',
    roundUp: 'Aufrunden',
    noTip: 'Keines',
    nothingToPay: 'Nichts zu zahlen',

    working: 'Zahlung läuft…',
    notConfirmed: 'Noch nicht bestätigt',
    orderUnknown: 'Zahlung noch nicht bestätigt',
    cardUnknown: 'Kartenzahlung noch nicht bestätigt',
    attemptHelp:
      'Das Geld ist womöglich schon unterwegs, kassieren Sie also nicht erneut. Die Kasse prüft weiter. Mit „Offen lassen“ bedienen Sie den nächsten Gast.',
    notACode: 'Das ist kein Zahlungscode und keine Karte. Der Gast scannt zuerst Ihren Code.',
    otherSale:
      'Dieser Code gehört zu einem anderen Verkauf und bezahlt diesen nicht. Der Gast muss Ihren Code scannen.',
    otherPaid: (amount) =>
      `Dieser Code hat Ihnen gerade ${amount} für einen anderen Verkauf gezahlt. War das dieser Einkauf, brechen Sie diesen Verkauf ab und kassieren Sie nicht erneut. Sonst erstatten Sie den Betrag.`,
    otherUnknown:
      'Dieser Code gehört zu einem anderen Verkauf dieses Stands, und das Geld ist womöglich unterwegs. Prüfen Sie die offenen Verkäufe, bevor Sie erneut kassieren.',
    orderWaiting:
      'Ein Handy hat diesen Verkauf schon bestätigt, und die Zahlung kann noch ankommen. Der Gast könnte doppelt zahlen. Trotzdem fortfahren?',
    cardBesideOrder:
      'Ein Handy hat diesen Verkauf schon bestätigt. Kommt auch seine Zahlung an, wird die zweite automatisch erstattet.',
    cancelUnconfirmed:
      'Die Zahlung kann noch ankommen. Dann wird sie automatisch erstattet, oder der Verkauf öffnet sich wieder, damit Sie sie erstatten.',
    cancelAnyway: 'Trotzdem abbrechen',
    otherCancelled:
      'Dieser Code gehört zu einem abgebrochenen Verkauf und bezahlt diesen nicht. Der Gast muss Ihren Code scannen.',
    saleCancelled: 'Verkauf abgebrochen',
    beingRefunded: 'Wird erstattet',
    automaticRefund: (amount) =>
      `${amount} werden automatisch erstattet. Zahlen Sie nicht bar aus.`,
    duplicateRefunded:
      'Dieser Verkauf wurde mehrfach bezahlt. Die überzähligen Zahlungen werden automatisch erstattet.',
    cancelledRefunded:
      'Nach dem Abbruch ist eine Zahlung angekommen. Sie wird automatisch erstattet. Geben Sie die Ware nicht aus.',
    cancelledUnanswered:
      'Dieser abgebrochene Verkauf wurde bezahlt. Die Kasse fragt den Server des Veranstalters, ob er die Zahlung erstattet. Geben Sie weder Ware noch Bargeld aus.',
    collected: (amount) => `Der Gast hat außerdem ${amount} für einen früheren Verkauf gezahlt.`,
    paidCancelled: (amount) => `${amount} kamen für einen abgebrochenen Verkauf an.`,
    collectedRefunded: 'Der Betrag wurde erstattet.',
    collectedBeingRefunded: 'Der Betrag wird automatisch erstattet.',
    collectedUnanswered:
      'Sie haben ihn abgebrochen, aber die automatische Erstattung ist noch nicht bestätigt.',
    collectedCancelled: 'Sie haben ihn abgebrochen, erstatten Sie also den Betrag.',
    collectedKept: 'Erstatten Sie den Betrag, falls dieser Verkauf nicht zustande kam.',
    alreadyUsed:
      'Dieser Code wurde schon für einen anderen Verkauf benutzt. Der Gast muss Ihren Code scannen.',
    earlierMissing:
      'Eine frühere Zahlung fehlt. Lassen Sie den Gast auf „Frühere Codes zeigen“ tippen und scannen Sie jeden Code. Kassieren Sie nicht auf anderem Weg.',
    earlierDelivered: 'Frühere Zahlung übermittelt. Scannen Sie den nächsten Code des Gasts.',
    badSignature: 'Dieser Code ist beschädigt oder gilt hier nicht. Scannen Sie ihn erneut.',
    insufficientFunds:
      'Im Wallet ist nicht genug Geld. Kommt die Zahlung nach einer Aufladung an, öffnet sich der Verkauf wieder.',
    superseded:
      'Dieser Code gilt nicht mehr, weil das Wallet etwas anderes bezahlt hat. Kassieren Sie neu, sobald das Wallet online war.',
    frozen:
      'Das Wallet des Gasts ist gesperrt und muss online gehen. Kommt die Zahlung später an, öffnet sich der Verkauf wieder.',
    rejected:
      'Die Zahlung wurde abgelehnt. Das Wallet des Gasts muss online gehen. Kommt die Zahlung später an, öffnet sich der Verkauf wieder.',

    balanceTool: 'Guthaben',
    cardBalance: 'Guthaben der Karte',
    scanCard: 'Scannen Sie die Karte. Sie wird nicht belastet.',
    onCard: (digits) => `Auf der Karte …${digits}`,
    notACard: 'Das ist keine Karte. Ein Handy zeigt sein Guthaben im Wallet.',
    balanceUnknown:
      'Die Kasse kann diese Karte gerade nicht abfragen. Zeigen Sie sie gleich erneut.',
    leftOnCard: (amount) => `Rest auf der Karte: ${amount}`,
    sameCard: (digits) => `Dieselbe Karte wie zuvor (…${digits}). Soll sie auch das bezahlen?`,
    chargeCard: 'Diese Karte belasten',
    payOtherwise: 'Anders bezahlen',
    cardPin: 'Karten-PIN',
    cardPinHint: 'Lassen Sie den Gast die PIN eingeben.',
    pay: 'Bezahlen',
    wrongCardPin: 'Die PIN ist falsch. Die Karte wurde nicht belastet.',
    cardPinLocked: 'Zu viele falsche PINs. Der Gast muss warten oder am Schalter eine neue holen.',
    cardMisread: 'Die Karte wurde nicht richtig gelesen. Zeigen Sie sie erneut.',
    unknownCard: 'Diese Karte gilt hier nicht.',
    cardBlocked: 'Diese Karte ist gesperrt. Schicken Sie den Gast zum Schalter.',
    lowBalance: 'Auf der Karte ist nicht genug Geld.',
    saleLimit: 'Das ist mehr, als eine Karte auf einmal zahlen darf.',
    limitIs: (amount) => `Das Limit ist ${amount}.`,
    dayLimit: 'Dieser Verkauf würde das Tageslimit der Karte überschreiten.',
    cardSalesEnded: 'Der Verkauf ist beendet, daher wurde die Karte nicht belastet.',
    cardsAwaitRestore:
      'Karten ruhen. Handys zahlen weiter. Der Veranstalter muss eine wiederhergestellte Sicherung bestätigen; sagen Sie ihm Bescheid.',
    crewTip:
      'Eine Crew-Karte zahlt kein Trinkgeld. Brechen Sie ab und kassieren Sie ohne Trinkgeld.',
    cardsPaused: 'Karten ruhen. Handys zahlen weiter.',
    cardNotCharged:
      'Die Karte wurde nicht belastet. Zeigen Sie sie erneut oder kassieren Sie anders.',
    cardRefused: (reason) => `Die Karte wurde nicht belastet. Grund (auf Englisch): ${reason}`,
    noLogin:
      'Diese Kasse nimmt keine Karten. Dafür braucht sie einen Anmeldecode des Veranstalters.',

    payOut: (amount) => `${amount} auszahlen`,
    cups: 'Pfand',
    countCups: 'Für jeden Becher einmal tippen',
    overReturnLimit: 'Zu viele Becher für heute',
    returnLimitHelp: (amount) =>
      `Der Stand kann heute nur noch ${amount} Pfand zurückgeben. Der Veranstalter kann das Pfandlimit erhöhen.`,
    saleOverReturnLimit:
      'Pfandlimit erreicht. Sie können weiter verkaufen. Lassen Sie es vom Veranstalter erhöhen, sonst trägt womöglich der Stand dieses Pfand.',
    returnsContinue: 'Sie können weiter Becher zurücknehmen, die Einnahmen sehen und erstatten.',
    returnsEnded: 'Nichts wurde gesendet. Der Veranstalter hat die Pfandrückgabe beendet.',
    takeRest: (amount) => `Den Rest von ${amount} abbuchen`,
    partlyPaid: 'Teilweise bezahlt',
    stillToPay: 'Noch zu zahlen',
    partlyPaidHelp: (received, due) =>
      `Sie haben ${received} von ${due} erhalten. Kassieren Sie den Rest anders, etwa bar, bevor Sie die Ware ausgeben.`,
    restPaid: 'Der Rest ist bezahlt',
    payOutNow: 'Auszahlen',
    toCard: 'Auf die Karte',
    toWallet: 'In das Wallet',
    scanOther: 'Anderen Code scannen',
    returnLimit:
      'Nichts wurde gesendet. Das Pfandlimit des Stands reicht nicht. Fragen Sie den Veranstalter.',
    returnNoFunds:
      'Nichts wurde gesendet, weil das Guthaben des Stands nicht reicht. Fragen Sie den Veranstalter.',
    pricesChanged:
      'Nichts wurde gesendet, weil sich die Preisliste geändert hat. Füllen Sie den Warenkorb neu.',
    notAVisitor: 'Nichts wurde gesendet. Das ist nicht die Karte oder das Wallet eines Gasts.',
    returnBanner: 'Prüfen Sie eine Pfandauszahlung.',
    returnPaid: 'Pfand ausgezahlt',
    returnPaidHelp: 'Das Geld ist auf der Karte oder im Wallet des Gasts.',
    returnNotPaid: 'Pfand nicht ausgezahlt',
    returnNotPaidHelp: 'Nichts wurde gesendet. Geben Sie die Rückgabe erneut ein.',
    returnUnknown: 'Auszahlung nicht bestätigt',
    returnUnknownHelp:
      'Das Pfand wurde womöglich schon ausgezahlt. Geben Sie es nicht erneut ein und zahlen Sie nicht bar. Die Kasse prüft weiter.',
  },
);
