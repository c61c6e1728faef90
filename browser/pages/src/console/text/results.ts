import { defineText } from '../../common/index.js';

export const useText = defineText(
  {
    loginCode: 'Login code',
    copyLink: 'Copy the link',
    secret: 'Secret login: keep it away from visitors.',
    shownOnce: 'This code is shown only now. Anyone who scans it is logged in.',
    scanWithTill: 'Scan this with the phone that becomes the till.',
    scanWithDesk: 'Scan this with the cashier’s phone, at the cash desk.',
    pin: 'PIN for refunds:',
    drawerRight: 'The drawer is right.',
    drawerShort: 'Cash is missing from the drawer.',
    drawerOver: 'The drawer holds more than expected.',
    expected: 'Expected',
    counted: 'Counted',
    difference: 'Difference',
    terminalDifference: 'Difference of the card terminal',
    replayed: (topUps: number, cashOuts: number) =>
      `Top-ups repeated: ${topUps}. Cash-outs repeated: ${cashOuts}.`,
    settled: 'Settled. Now pay in cash or create the bank file.',
    partlySettled: 'Some stalls are not settled yet. Settle again; nothing is paid twice.',
    notSettled: 'Not settled',
    unpaidAgain: 'These transfers are unpaid again. Pay them by hand, or make a new bank file.',
    nothingToPay: 'Nothing to pay',
    transfers: 'Transfers',
    total: 'Total',
    uploadOnce:
      'Upload this file to your bank exactly once. When the bank has paid, mark the file as executed.',
    saveFile: 'Save the file',
    handOut: (name: string) => `Hand this amount from the safe to ${name}.`,
    handOutOnce: (time: string) =>
      `This was recorded on ${time}. If you have handed out the cash, do not do it again.`,
  },
  {
    loginCode: 'Anmeldecode',
    copyLink: 'Link kopieren',
    secret: 'Geheime Anmeldung: nicht für Gäste.',
    shownOnce: 'Dieser Code wird nur jetzt angezeigt. Wer ihn scannt, ist angemeldet.',
    scanWithTill: 'Scannen Sie den Code mit dem Handy, das zur Kasse wird.',
    scanWithDesk: 'Scannen Sie den Code am Schalter mit dem Handy der Kassenkraft.',
    pin: 'PIN für Erstattungen:',
    drawerRight: 'Die Lade stimmt.',
    drawerShort: 'In der Lade fehlt Geld.',
    drawerOver: 'In der Lade ist mehr Geld als erwartet.',
    expected: 'Soll',
    counted: 'Gezählt',
    difference: 'Differenz',
    terminalDifference: 'Differenz des Kartenterminals',
    replayed: (topUps, cashOuts) =>
      `Nachgetragene Aufladungen: ${topUps}. Nachgetragene Auszahlungen: ${cashOuts}.`,
    settled: 'Abgerechnet. Zahlen Sie jetzt bar aus oder erstellen Sie die Bankdatei.',
    partlySettled:
      'Einige Stände sind noch nicht abgerechnet. Rechnen Sie erneut ab; nichts wird doppelt gezahlt.',
    notSettled: 'Nicht abgerechnet',
    unpaidAgain:
      'Diese Überweisungen sind wieder offen. Zahlen Sie sie von Hand aus, oder erstellen Sie eine neue Bankdatei.',
    nothingToPay: 'Nichts zu zahlen',
    transfers: 'Überweisungen',
    total: 'Summe',
    uploadOnce:
      'Laden Sie diese Datei genau einmal bei Ihrer Bank hoch. Markieren Sie sie als ausgeführt, sobald die Bank gezahlt hat.',
    saveFile: 'Datei speichern',
    handOut: (name) => `Geben Sie diesen Betrag aus dem Tresor an ${name}.`,
    handOutOnce: (time) =>
      `Das wurde am ${time} gebucht. Wenn Sie das Geld schon herausgegeben haben, zahlen Sie nicht noch einmal.`,
  },
);
