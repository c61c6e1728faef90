import { defineText } from '../common/index.js';

export const useRefundText = defineText(
  {
    limitReached: 'The stall has reached its refund limit. Ask the organiser to raise it.',
    limitTooLow: (amount: string) =>
      `The stall can refund only another ${amount} today. Ask the organiser to raise the limit.`,
    wrongPin: 'The PIN is wrong. Nothing was sent.',
    pinLocked: 'Nothing was sent. After too many wrong PINs, you must wait up to 15 minutes.',
    otherRefund: 'Nothing was sent. Another terminal has just refunded some of this payment.',
    paidOut: 'Nothing was sent, because the stall’s takings have been paid out. Ask the organiser.',
    unconfirmed: 'Refund not confirmed',
    unconfirmedHelp:
      'This refund may already have been paid, so do not also refund it in cash. Enter the PIN and try again. It is never paid twice.',
    chooseItems: 'Tap + for each item that comes back.',
    chooseAll: 'Whole sale',
    chooseRefund: 'Choose what to refund',
    sold: (count: number, price: string) => `${count} × ${price}`,
    soldWithDeposit: (count: number, price: string) => `${count} × ${price} with deposit`,
    wholeSale: 'This refunds all that is left of the sale.',
    takeCups: 'This includes the deposit, so take the cups back.',
    cupsSetOff:
      'This undoes the whole sale. Give back any cups or cash that paid for a part of it.',
    amountOnly:
      'A typed amount comes off your goods, not off the deposit. If a cup comes back, choose its drink above.',
    amountWithoutItems:
      'A typed amount comes off your goods, not off the deposit. If a cup comes back, use “Deposit back” for it.',
  },
  {
    limitReached:
      'Der Stand hat sein Limit für Erstattungen erreicht. Bitten Sie den Veranstalter, es zu erhöhen.',
    limitTooLow: (amount) =>
      `Der Stand kann heute nur noch ${amount} erstatten. Bitten Sie den Veranstalter, das Limit zu erhöhen.`,
    wrongPin: 'Die PIN ist falsch. Nichts wurde gesendet.',
    pinLocked:
      'Nichts wurde gesendet. Nach zu vielen falschen PINs müssen Sie bis zu 15 Minuten warten.',
    otherRefund:
      'Nichts wurde gesendet. Ein anderes Terminal hat soeben etwas von dieser Zahlung erstattet.',
    paidOut:
      'Nichts wurde gesendet, weil die Einnahmen des Stands schon ausgezahlt sind. Fragen Sie den Veranstalter.',
    unconfirmed: 'Erstattung nicht bestätigt',
    unconfirmedHelp:
      'Diese Erstattung wurde womöglich schon gezahlt, erstatten Sie also nicht zusätzlich in bar. Geben Sie die PIN ein und versuchen Sie es erneut. Sie wird nie doppelt gezahlt.',
    chooseItems: 'Tippen Sie + für jeden Artikel, der zurückkommt.',
    chooseAll: 'Alles',
    chooseRefund: 'Artikel wählen',
    sold: (count, price) => `${count} × ${price}`,
    soldWithDeposit: (count, price) => `${count} × ${price} mit Pfand`,
    wholeSale: 'Das erstattet alles, was vom Verkauf übrig ist.',
    takeCups: 'Das Pfand ist enthalten. Nehmen Sie die Becher zurück.',
    cupsSetOff:
      'Das storniert den ganzen Verkauf. Geben Sie Becher oder Bargeld zurück, die angerechnet wurden.',
    amountOnly:
      'Ein getippter Betrag geht von Ihrer Ware ab, nicht vom Pfand. Kommt ein Becher zurück, wählen Sie oben das Getränk.',
    amountWithoutItems:
      'Ein getippter Betrag geht von Ihrer Ware ab, nicht vom Pfand. Kommt ein Becher zurück, nutzen Sie dafür „Pfand zurück“.',
  },
);
