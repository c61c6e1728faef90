import { defineText } from '../common/index.js';

export const useTakingsText = defineText(
  {
    takingsToday: 'Today’s takings',
    takingsOn: (date: string) => `Takings on ${date}`,
    incomplete: 'May be incomplete',
    incompleteHelp:
      'The till cannot confirm that it has seen every payment. Check again when the network is back.',
    paymentCount: (count: number) => (count === 1 ? '1 payment' : `${count} payments`),
    refunds: 'Refunds',
    fromSale: (items: string) => `from the sale of ${items}`,
    backdated: (amount: string) =>
      `This terminal first saw another ${amount} on this day. It is listed under earlier days, by the customers’ clocks, which can be wrong.`,
    otherDays: 'Takings on other days',
    topUps: 'Top-ups',
    spent: 'Withdrawn or spent',
    balance: 'Stall’s balance',
    earlierDay: 'Earlier day',
    laterDay: 'Later day',
    showMore: 'Show more',
    exportXlsx: 'Export spreadsheet',
    exportCsv: 'Export CSV',
    nothingFound:
      'No payment matches. Items and card numbers are known only to the till that made the sale.',
    depositPayout: 'Deposit paid out',
    depositsPaidOut: 'Deposits paid out',
    depositsSettled: 'Deposits settled with the organiser',
    refundSale: 'Find a sale to refund',
    byTill: 'Takings by till',
    noTill: 'Sticker and others',
  },
  {
    takingsToday: 'Einnahmen heute',
    takingsOn: (date) => `Einnahmen am ${date}`,
    incomplete: 'Möglicherweise unvollständig',
    incompleteHelp:
      'Die Kasse kann nicht bestätigen, dass sie alle Zahlungen kennt. Prüfen Sie erneut, wenn das Netz wieder da ist.',
    paymentCount: (count) => (count === 1 ? '1 Zahlung' : `${count} Zahlungen`),
    refunds: 'Erstattungen',
    fromSale: (items) => `aus dem Verkauf von ${items}`,
    backdated: (amount) =>
      `Weitere ${amount} hat dieses Terminal an diesem Tag erstmals gesehen. Sie stehen unter früheren Tagen, nach den Uhren der Kundschaft, die falsch gehen können.`,
    otherDays: 'Einnahmen anderer Tage',
    topUps: 'Aufladungen',
    spent: 'Ausgezahlt oder ausgegeben',
    balance: 'Guthaben des Stands',
    earlierDay: 'Früherer Tag',
    laterDay: 'Späterer Tag',
    showMore: 'Mehr anzeigen',
    exportXlsx: 'Tabelle exportieren',
    exportCsv: 'CSV exportieren',
    nothingFound:
      'Keine Zahlung passt. Artikel und Kartennummern kennt nur die Kasse, die verkauft hat.',
    depositPayout: 'Pfand ausgezahlt',
    depositsPaidOut: 'Ausgezahltes Pfand',
    depositsSettled: 'Mit dem Veranstalter verrechnetes Pfand',
    refundSale: 'Verkauf erstatten',
    byTill: 'Einnahmen nach Kasse',
    noTill: 'Aufkleber und Sonstiges',
  },
);
