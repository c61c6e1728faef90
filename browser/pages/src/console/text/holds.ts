import { defineText } from '../../common/index.js';

export const useText = defineText(
  {
    onHold: 'On hold after a restore',
    onHoldHelp:
      'The backup does not show whether these withdrawals were paid. If the site’s only machine was lost, the money may also have been spent or paid out between the backup and the restore. Nobody can pay them until you decide.',
    recipient: 'Recipient',
    amount: 'Amount',
    method: 'Payment',
    visitor: 'Visitor',
    cash: 'In cash',
    atDesk: 'At the desk',
    terminal: 'To a bank card',
    onTerminal: 'It was refunded on the card terminal',
    bank: 'By bank transfer',
    'hold-paid': 'Already paid',
    'hold-release': 'Not paid, release it',
    paidQuestion: 'Was this already paid?',
    releaseQuestion: 'Is this really unpaid?',
    checkBank:
      'First look for this recipient and amount in your bank statement, and in every bank file that you have uploaded or may still upload. A transfer that the bank is still going to make counts as paid.',
    checkSafe: 'First count the safe, and ask the stall and the person who pays out cash.',
    checkDesk:
      'First see under Health that none of the desk’s entries are missing. Then count the drawers, check the refunds on any card terminal, and ask the cashiers.',
    releaseWarning: 'If it was paid and you release it, it is paid twice.',
    paidWarning: 'If it was not paid, the recipient never gets this money. You cannot undo this.',
  },
  {
    onHold: 'Nach einer Wiederherstellung gesperrt',
    onHoldHelp:
      'Die Sicherung zeigt nicht, ob diese Auszahlungen erfolgt sind. Ging der einzige Rechner verloren, kann das Geld auch zwischen Sicherung und Wiederherstellung ausgegeben oder ausgezahlt worden sein. Niemand kann sie auszahlen, bis Sie entscheiden.',
    recipient: 'Empfänger',
    amount: 'Betrag',
    method: 'Zahlung',
    visitor: 'Gast',
    cash: 'Bar',
    atDesk: 'Am Schalter',
    terminal: 'Auf eine Bankkarte',
    onTerminal: 'Es wurde am Kartenterminal erstattet',
    bank: 'Per Überweisung',
    'hold-paid': 'Schon gezahlt',
    'hold-release': 'Nicht gezahlt, freigeben',
    paidQuestion: 'Wurde das schon gezahlt?',
    releaseQuestion: 'Wurde das wirklich nicht gezahlt?',
    checkBank:
      'Suchen Sie Empfänger und Betrag zuerst im Kontoauszug und in jeder Bankdatei, die Sie hochgeladen haben oder noch hochladen könnten. Eine Überweisung, die die Bank noch ausführen wird, gilt als gezahlt.',
    checkSafe:
      'Zählen Sie zuerst den Tresor, und fragen Sie den Stand und die Person, die das Geld herausgibt.',
    checkDesk:
      'Prüfen Sie zuerst unter Zustand, dass keine Schalterbuchungen fehlen. Zählen Sie dann die Kassenladen, prüfen Sie etwaige Erstattungen am Kartenterminal, und fragen Sie die Kassenkräfte.',
    releaseWarning: 'Wenn schon gezahlt wurde und Sie freigeben, wird doppelt gezahlt.',
    paidWarning:
      'Wenn nicht gezahlt wurde, erhält der Empfänger dieses Geld nie. Das lässt sich nicht rückgängig machen.',
  },
);
