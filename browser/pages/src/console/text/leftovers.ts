import { defineText } from '../../common/index.js';

export const useText = defineText(
  {
    crewCards: 'Crew cards',
    crewHelp:
      'Crew cards pay at stalls with your money, and cannot be cashed. They are printed separately: an ordinary card cannot become one. Leave a few empty to replace lost ones.',
    funded: 'Added so far',
    takenBack: 'Taken back',
    outstanding: 'Spent, or still on the cards',
    fund: 'Add money',
    empty: 'Take back what is left',
    emptyHelp: 'This empties the cards and their replacements. You can add money again later.',
    first: 'First card',
    last: 'Last card',
    numberHint: 'The last four digits on the crew card',
    each: 'Amount for each card',
    cards: 'Cards',
    total: 'Total',
    unclaimed: 'Unclaimed money',
    left: 'In wallets and on cards',
    booked: 'Booked as income',
    deadline: 'Refund deadline',
    none: 'None',
    book: 'Book as income',
    update: 'Update the booking',
    undo: 'Undo the booking',
    bookHelp:
      'This changes only your accounts. Visitors who come late still get their money. Your terms and the law decide whether you may keep the rest.',
    late: (amount: string) =>
      `${amount} was claimed after you booked it as income. Update the booking under Unclaimed money.`,
    donations: (amount: string) =>
      `Your share includes ${amount} of donations, which have left the network.`,
  },
  {
    crewCards: 'Crew-Karten',
    crewHelp:
      'Crew-Karten zahlen an den Ständen mit Ihrem Geld und werden nicht ausgezahlt. Sie werden eigens gedruckt: Aus einer normalen Karte wird keine Crew-Karte. Lassen Sie einige als Ersatz leer.',
    funded: 'Bisher aufgeladen',
    takenBack: 'Zurückgeholt',
    outstanding: 'Ausgegeben oder noch auf den Karten',
    fund: 'Aufladen',
    empty: 'Rest zurückholen',
    emptyHelp: 'Das leert die Karten und ihre Ersatzkarten. Sie können sie später wieder aufladen.',
    first: 'Erste Karte',
    last: 'Letzte Karte',
    numberHint: 'Die letzten vier Ziffern auf der Crew-Karte',
    each: 'Betrag je Karte',
    cards: 'Karten',
    total: 'Summe',
    unclaimed: 'Restguthaben',
    left: 'In Wallets und auf Karten',
    booked: 'Als Einnahme gebucht',
    deadline: 'Frist für die Auszahlung',
    none: 'Keine',
    book: 'Als Einnahme buchen',
    update: 'Buchung anpassen',
    undo: 'Buchung aufheben',
    bookHelp:
      'Das ändert nur Ihre Buchhaltung. Wer zu spät kommt, erhält sein Geld trotzdem. Ob Sie den Rest behalten dürfen, bestimmen Ihre Bedingungen und das Gesetz.',
    late: (amount) =>
      `${amount} wurden nach Ihrer Buchung noch abgeholt. Passen Sie die Buchung unter Restguthaben an.`,
    donations: (amount) => `Ihr Anteil enthält ${amount} an Spenden, die das Netz verlassen haben.`,
  },
);
