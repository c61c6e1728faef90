import { defineText } from '../../common/index.js';

export const useText = defineText(
  {
    money: 'Money',
    owed: 'You owe',
    funds: 'You should hold',
    signed: 'Signed by the network',
    withoutWithdrawals: (amount: string) =>
      `You also owe ${amount} of unpaid withdrawals, which have already left the network.`,
    advanced: (amount: string) =>
      `The network’s figure includes ${amount} that you have advanced for returned cups. It is deducted from your fees and deposits.`,
    balanced: 'It adds up to what the network has signed.',
    checking: 'Payments are under way. The check follows in a moment.',
    unbalanced: 'It does not add up.',
    unknown: 'These figures are not confirmed.',
    difference: (amount: string) => `The difference is ${amount}.`,
    whoIsOwed: 'What you owe',
    whereItIs: 'Where the money is',
    place: 'Place',
    in: 'In',
    out: 'Out',
    balance: 'Balance',
    total: 'Total',
    fundsHelp:
      'Cash is the drawers and the safe, without your own float; only the final report deducts what is missing from a drawer, bank charges and write-offs. Vouchers count at face value, whether sold or not. No money came in for aid or crew cards: set it aside from your own funds.',
  },
  {
    money: 'Geld',
    owed: 'Sie schulden',
    funds: 'Sie sollten haben',
    signed: 'Vom Netz signiert',
    withoutWithdrawals: (amount) =>
      `Dazu schulden Sie ${amount} für offene Auszahlungen, die das Netz schon verlassen haben.`,
    advanced: (amount) =>
      `Die Zahl des Netzes enthält ${amount}, die Sie für zurückgegebene Becher vorgestreckt haben. Sie sind von Ihren Gebühren und Ihrem Pfand abgezogen.`,
    balanced: 'Die Summe stimmt mit dem überein, was das Netz signiert hat.',
    checking: 'Zahlungen sind unterwegs. Die Prüfung folgt gleich.',
    unbalanced: 'Die Summe stimmt nicht.',
    unknown: 'Diese Zahlen sind nicht bestätigt.',
    difference: (amount) => `Die Differenz beträgt ${amount}.`,
    whoIsOwed: 'Was Sie schulden',
    whereItIs: 'Wo das Geld ist',
    place: 'Ort',
    in: 'Eingang',
    out: 'Ausgang',
    balance: 'Bestand',
    total: 'Summe',
    fundsHelp:
      'Bargeld sind Kassenladen und Tresor, ohne Ihr eigenes Wechselgeld; Kassendifferenzen, Bankgebühren und Ausbuchungen zieht erst der Abschlussbericht ab. Gutscheine zählen zum Nennwert, ob verkauft oder nicht. Für Hilfe kam kein Geld herein: Legen Sie es aus eigenen Mitteln zurück.',
  },
);

export const useCreditor = defineText(
  {
    visitors: 'Visitors’ wallets and cards',
    stalls: 'Stalls',
    vouchers: 'Unused vouchers',
    fees: 'Your fees and deposits',
    withdrawals: 'Unpaid withdrawals',
  },
  {
    visitors: 'Wallets und Karten der Gäste',
    stalls: 'Stände',
    vouchers: 'Nicht eingelöste Gutscheine',
    fees: 'Ihre Gebühren und Pfand',
    withdrawals: 'Offene Auszahlungen',
  },
);

export const useSource = defineText(
  {
    cash: 'Cash',
    bank: 'Bank',
    vouchers: 'Vouchers',
    terminal: 'Card terminal',
    aid: 'Aid and crew cards',
    other: 'Other top-ups',
    returned: 'Paid back to you',
  },
  {
    cash: 'Bargeld',
    bank: 'Bank',
    vouchers: 'Gutscheine',
    terminal: 'Kartenterminal',
    aid: 'Hilfe und Crew-Karten',
    other: 'Andere Aufladungen',
    returned: 'An Sie zurückgezahlt',
  },
);

/** Why the money does not add up, by code. */
export const useReason = defineText(
  {
    NO_QUORUM: () => 'Too few machines answer. See Health.',
    LEDGER_LACKS_TOP_UPS: (amount: string) =>
      `The gateway’s ledger lacks top-ups of ${amount}. Your technician must restore it; see “Restore a backup” in the manual.`,
    LEDGER_LACKS_WITHDRAWALS: (amount: string) =>
      `The gateway’s ledger lacks withdrawals of ${amount}. Your technician must restore it; see “Restore a backup” in the manual.`,
    STALL_DIFFERS: (amount: string, stall: string) =>
      `The recorded sales of ${stall} differ from its signed balance by ${amount}.`,
    MORE_HELD_THAN_ISSUED: (amount: string) =>
      `Stalls, fees and vouchers hold ${amount} more than was topped up.`,
    RECOVERED_TOP_UPS: (amount: string) =>
      `Top-ups of ${amount} were recovered after a restore, and count as other top-ups for now.`,
    PAID_TWICE: (amount: string) =>
      `${amount} was paid twice or was not owed. Ask for it back; the journal lists it under overpayments.`,
    WITHDRAWALS_ON_HOLD: (amount: string) =>
      `Withdrawals of ${amount} are on hold, because they may have been paid already. See Payouts.`,
  },
  {
    NO_QUORUM: () => 'Zu wenige Rechner antworten. Siehe Zustand.',
    LEDGER_LACKS_TOP_UPS: (amount) =>
      `Im Buch des Gateways fehlen Aufladungen über ${amount}. Ihre Technik muss es wiederherstellen; siehe „Restore a backup“ im Handbuch.`,
    LEDGER_LACKS_WITHDRAWALS: (amount) =>
      `Im Buch des Gateways fehlen Auszahlungen über ${amount}. Ihre Technik muss es wiederherstellen; siehe „Restore a backup“ im Handbuch.`,
    STALL_DIFFERS: (amount, stall) =>
      `Die erfassten Verkäufe von ${stall} weichen um ${amount} vom signierten Guthaben ab.`,
    MORE_HELD_THAN_ISSUED: (amount) =>
      `Stände, Gebühren und Gutscheine halten ${amount} mehr, als aufgeladen wurde.`,
    RECOVERED_TOP_UPS: (amount) =>
      `Aufladungen über ${amount} wurden wiederhergestellt und zählen vorerst als andere Aufladungen.`,
    PAID_TWICE: (amount) =>
      `${amount} wurde doppelt oder ohne Anspruch gezahlt. Fordern Sie das Geld zurück; das Buchungsjournal führt es unter „overpayments“.`,
    WITHDRAWALS_ON_HOLD: (amount) =>
      `Auszahlungen über ${amount} sind gesperrt, weil sie schon gezahlt sein könnten. Siehe Auszahlung.`,
  },
);
