import { defineText } from '../../common/index.js';

export const useText = defineText(
  {
    priceList: 'Price list',
    noProducts: 'This stall has no products yet, so its tills show only the keypad.',
    product: 'Product',
    name: 'Name',
    price: 'Price',
    deposit: 'Deposit',
    depositHint: 'It is charged on top of the price. The stall’s tills also pay this amount back.',
    withDeposit: (price: string, deposit: string) => `${price} + ${deposit} deposit`,
    position: 'Place on the till',
    positionHint: (count: number) => `From 1 to ${count}.`,
    add: 'Add a product',
    editTitle: 'Edit the product',
    edit: 'Edit',
    save: 'Save',
    remove: 'Remove',
    removeTitle: 'Remove the product',
    removeHelp: (name: string) =>
      `The tills stop offering “${name}”. Its earlier sales stay in the figures.`,
    removeDeposit:
      'If no other product has its deposit, this stall can no longer pay that deposit back.',
    added: (products: string) => `New: ${products}`,
    removed: (products: string) => `Before: ${products}`,
    byProduct: 'Sales by product',
    stall: 'Stall',
    allStalls: 'All stalls',
    quantity: 'Sold',
    amount: 'Amount',
    otherProducts: 'Other products (see the export)',
    takings: 'Takings',
    unitemisedHelp:
      'A payment is unitemised if no till has reported its items, for example at a sticker. Refunds are not taken off the products.',
    byStall: 'Deposits and tips by stall',
    depositBalance: 'Deposits kept',
    depositHelp:
      'A stall keeps the deposit of a cup that is returned elsewhere, and the other stall pays it. “Deposits kept” shows what you may want to even out.',
    included: 'Included above, as far as the tills have reported it',
    feeHelp: 'The fee applies to tips and deposits too. Returned deposits lower it.',
  },
  {
    priceList: 'Preisliste',
    noProducts: 'Dieser Stand hat noch keine Artikel. Seine Kassen zeigen nur das Tastenfeld.',
    product: 'Artikel',
    name: 'Name',
    price: 'Preis',
    deposit: 'Pfand',
    depositHint:
      'Es kommt zum Preis hinzu. Die Kassen des Stands zahlen diesen Betrag auch zurück.',
    withDeposit: (price, deposit) => `${price} + ${deposit} Pfand`,
    position: 'Platz an der Kasse',
    positionHint: (count) => `Von 1 bis ${count}.`,
    add: 'Artikel anlegen',
    editTitle: 'Artikel ändern',
    edit: 'Ändern',
    save: 'Speichern',
    remove: 'Entfernen',
    removeTitle: 'Artikel entfernen',
    removeHelp: (name) =>
      `Die Kassen bieten „${name}“ nicht mehr an. Bisherige Verkäufe bleiben in den Zahlen.`,
    removeDeposit:
      'Hat kein anderer Artikel dieses Pfand, kann der Stand es nicht mehr zurückzahlen.',
    added: (products) => `Neu: ${products}`,
    removed: (products) => `Vorher: ${products}`,
    byProduct: 'Umsatz nach Artikel',
    stall: 'Stand',
    allStalls: 'Alle Stände',
    quantity: 'Verkauft',
    amount: 'Betrag',
    otherProducts: 'Weitere Artikel (siehe Export)',
    takings: 'Umsatz',
    unitemisedHelp:
      'Eine Zahlung ist ohne Artikel, wenn keine Kasse ihre Artikel gemeldet hat, etwa beim Aufkleber. Erstattungen werden nicht von den Artikeln abgezogen.',
    byStall: 'Pfand und Trinkgeld nach Stand',
    depositBalance: 'Pfandsaldo',
    depositHelp:
      'Wird ein Becher an einem anderen Stand zurückgegeben, behält der erste das Pfand, und der andere zahlt es. Der Pfandsaldo zeigt, was Sie ausgleichen können.',
    included: 'Oben enthalten, soweit die Kassen es gemeldet haben',
    feeHelp: 'Die Gebühr gilt auch für Trinkgeld und Pfand. Zurückgezahltes Pfand senkt sie.',
  },
);

export const useItemKind = defineText(
  {
    product: 'Products',
    keypad: 'Keypad amounts',
    unitemised: 'Unitemised',
    tip: 'Tips',
    deposit: 'Deposits taken',
    returned: 'Deposits returned',
    refund: 'Refunds',
  },
  {
    product: 'Artikel',
    keypad: 'Eingetippte Beträge',
    unitemised: 'Ohne Artikel',
    tip: 'Trinkgeld',
    deposit: 'Pfand eingenommen',
    returned: 'Pfand zurückgezahlt',
    refund: 'Erstattungen',
  },
);
