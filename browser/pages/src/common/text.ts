import { defineText } from './i18n.js';

/** The words of the shared components and of the page frame. */
export const useText = defineText(
  'common',
  {
    back: 'Back',
    loading: 'Loading…',
    retry: 'Try again',
    reload: 'Reload the page',
    continue: 'Continue',
    copy: 'Copy',
    copied: 'Copied',
    copyManually: 'Select this text and copy it',
    token: 'Currency',
    amount: 'Amount',
    deleteDigit: 'Delete',
    decimalSeparator: 'Decimal separator',
    malformed: (example: string) =>
      `Enter only digits and one separator, without spaces, such as ${example}.`,
    ambiguous:
      'This could mean thousands or decimals. Enter thousands without a separator, such as 1000.',
    ambiguousDecimals: 'If you mean decimals, add a 0 at the end.',
    wholeNumber: 'Enter a whole number.',
    decimals: (count: number) => `Enter at most ${count} decimal places.`,
    zero: 'Enter an amount above zero.',
    large: 'This amount is too large.',
    verified: 'Verified stall',
    unverified: 'Not a verified stall',
    online: 'Online',
    connecting: 'Connecting…',
    offline: 'Offline',
    offlineHelp:
      'No connection. Join the site’s Wi-Fi. If that does not help, turn off mobile data.',
    demo: 'Demo mode: not secure. Do not use real money.',
    language: 'Language',
    machineTranslated: 'Machine translation. It may contain mistakes.',
    camera: 'Camera view',
    aim: 'Point the camera at the QR code.',
    cameraInsecure: 'The live camera is not available here. Take a photo of the code instead.',
    cameraFailed:
      'The camera did not start. Allow camera access for this page, or take a photo of the code.',
    photo: 'Take or choose a photo',
    photoUnreadable: 'No QR code was found in this photo. Move closer, hold still and try again.',
    readerFailed: 'The QR reader could not be loaded. Check the Wi-Fi and reload the page.',
    paste: 'Paste a code or link',
    siteUnreachableTitle: 'No connection',
    siteUnreachable:
      'The site’s settings could not be loaded. Join the site’s Wi-Fi, turn off mobile data and try again.',
    committeeChangedTitle: 'Different payment network',
    committeeChanged: (before: string, now: string) =>
      `This browser last used the payment network of “${before}”. The site now offers a different one, “${now}”.`,
    committeeChangedHelp:
      'Money on the previous network does not appear on the new one. Your key is kept. If you did not expect this, ask the organiser before you top up or accept payments.',
    committeeAccept: 'Use the new network',
    forkedTitle: 'Payments stopped',
    forked:
      'This site shows a version of the payment network that contradicts the one this phone knows. One of them is forged.',
    forkedHelp:
      'Do not pay or accept payments, and tell the staff. Do not clear the browser’s data: your wallet is still on this phone.',
    failedTitle: 'Something went wrong',
    failed:
      'The last action did not finish. Reload the page and check its result before you repeat it.',
  },
  {
    back: 'Zurück',
    loading: 'Wird geladen…',
    retry: 'Erneut versuchen',
    reload: 'Seite neu laden',
    continue: 'Weiter',
    copy: 'Kopieren',
    copied: 'Kopiert',
    copyManually: 'Markieren und kopieren Sie diesen Text',
    token: 'Währung',
    amount: 'Betrag',
    deleteDigit: 'Löschen',
    decimalSeparator: 'Dezimaltrennzeichen',
    malformed: (example) =>
      `Geben Sie nur Ziffern und ein Trennzeichen ein, ohne Leerzeichen, etwa ${example}.`,
    ambiguous:
      'Das kann Tausender oder Nachkommastellen bedeuten. Geben Sie Tausender ohne Trennzeichen ein, etwa 1000.',
    ambiguousDecimals: 'Wenn Sie Nachkommastellen meinen, hängen Sie eine 0 an.',
    wholeNumber: 'Geben Sie eine ganze Zahl ein.',
    decimals: (count) => `Geben Sie höchstens ${count} Nachkommastellen ein.`,
    zero: 'Geben Sie einen Betrag über null ein.',
    large: 'Dieser Betrag ist zu groß.',
    verified: 'Geprüfter Stand',
    unverified: 'Kein geprüfter Stand',
    online: 'Online',
    connecting: 'Verbinden…',
    offline: 'Offline',
    offlineHelp:
      'Keine Verbindung. Nutzen Sie das WLAN vor Ort. Hilft das nicht, schalten Sie mobile Daten aus.',
    demo: 'Demo-Modus: nicht sicher. Kein echtes Geld verwenden.',
    language: 'Sprache',
    machineTranslated: 'Maschinelle Übersetzung. Sie kann Fehler enthalten.',
    camera: 'Kamerabild',
    aim: 'Richten Sie die Kamera auf den QR-Code.',
    cameraInsecure:
      'Die Live-Kamera ist hier nicht verfügbar. Fotografieren Sie stattdessen den Code.',
    cameraFailed:
      'Die Kamera ist nicht gestartet. Erlauben Sie dieser Seite den Zugriff oder fotografieren Sie den Code.',
    photo: 'Foto verwenden',
    photoUnreadable:
      'Auf dem Foto wurde kein QR-Code gefunden. Gehen Sie näher heran und versuchen Sie es erneut.',
    readerFailed:
      'Der QR-Leser konnte nicht geladen werden. Prüfen Sie das WLAN und laden Sie die Seite neu.',
    paste: 'Code oder Link einfügen',
    siteUnreachableTitle: 'Keine Verbindung',
    siteUnreachable:
      'Die Einstellungen konnten nicht geladen werden. Nutzen Sie das WLAN vor Ort, schalten Sie mobile Daten aus und versuchen Sie es erneut.',
    committeeChangedTitle: 'Anderes Zahlungsnetz',
    committeeChanged: (before, now) =>
      `Dieser Browser hat zuletzt das Zahlungsnetz von „${before}“ genutzt. Jetzt wird ein anderes angeboten: „${now}“.`,
    committeeChangedHelp:
      'Guthaben aus dem bisherigen Netz erscheint im neuen nicht. Ihr Schlüssel bleibt erhalten. Kommt das unerwartet, fragen Sie den Veranstalter, bevor Sie aufladen oder Zahlungen annehmen.',
    committeeAccept: 'Neues Netz verwenden',
    forkedTitle: 'Zahlungen gestoppt',
    forked:
      'Diese Seite zeigt einen Stand des Zahlungsnetzes, der dem auf diesem Handy widerspricht. Einer von beiden ist gefälscht.',
    forkedHelp:
      'Zahlen Sie nicht, nehmen Sie keine Zahlungen an und informieren Sie das Personal. Löschen Sie die Browserdaten nicht: Ihr Wallet ist noch auf diesem Handy.',
    failedTitle: 'Etwas ist schiefgegangen',
    failed:
      'Die letzte Aktion wurde nicht beendet. Laden Sie die Seite neu und prüfen Sie das Ergebnis, bevor Sie sie wiederholen.',
  },
);
