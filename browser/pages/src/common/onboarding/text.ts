import { defineText } from '../i18n.js';

export const useOnboardingText = defineText(
  'onboarding',
  {
    walletTitle: 'Pay with your phone',
    walletIntro:
      'Top up at the cash desk, then scan and pay at any stall. You need no app and no internet.',
    overTitle: 'Get your money back',
    overIntro: 'Did you pay with a card? Scan it, and have its stub ready.',
    scanPaymentCard: 'Scan your card',
    notAPaymentCard: 'This is not a payment card. Scan the code on the card that you paid with.',
    tillTitle: 'Set up your till',
    tillIntro: 'Your till needs its own wallet, which receives the stall’s takings.',
    usedBefore:
      'Already have a wallet? Open this page in the browser you used then, or restore your backup.',
    linkWaiting: 'Set up your wallet first. The code you scanned opens afterwards.',
    webView:
      'This page is open inside another app, which may forget your wallet. Open it in your browser, such as Safari or Chrome, before you create one.',
    copyPage: 'Copy the page’s address',
    create: 'Create wallet',
    unsaved: 'If this phone loses your wallet, only a recovery card gets your money back.',
    outdated: 'Your old recovery card no longer gets this money back. Save the new one.',
    saveCard: 'Save recovery card',
    checkDownload:
      'Check that your browser has saved the card with your downloads. If not, choose “Save”, or show the card and write down its words.',
    haveBackup: 'Restore from backup',
    backupTitle: 'Back up your wallet',
    backupWhy:
      'If this browser forgets your wallet, as an iPhone can after a week, only this card gets your money back. Save it, print it or write down the words.',
    walletCard: 'Wallet recovery card',
    tillCard: 'Till recovery card',
    cardSecret: 'Keep it secret. Anyone who sees it can spend your money.',
    cardCode: 'Recovery QR code',
    words: 'Recovery words',
    showHelp: 'Make sure that nobody can see or film your screen.',
    show: 'Show recovery card',
    save: 'Save',
    print: 'Print',
    saveFailed: 'The image could not be created. Take a screenshot or write down the words.',
    saved: 'I have saved it',
    checkTitle: 'Check your backup',
    checkHelp: 'Enter these two words from your backup.',
    word: (position: number) => `Word ${position}`,
    wordWrong: 'This is not the right word. Check your backup, or go back to see the card again.',
    finish: 'Finish',
    wordsFailed: 'The word list could not be loaded. Check the Wi-Fi and reload the page.',
    restoreTitle: 'Restore your wallet',
    restoreHint: 'All 24 words in order, separated by spaces.',
    scanCard: 'Scan recovery card',
    wordCount: (count: number) => `A backup has 24 words, but you entered ${count}.`,
    wordUnknown: (position: number) =>
      `Word ${position} is not a recovery word. Check its spelling.`,
    wordChecksum: 'A word is wrong or out of order. Compare all words with your backup.',
    notACard:
      'This is not a recovery code, or it is damaged. Scan the card again or enter its words.',
    confirmTitle: 'Restore this wallet?',
    confirmWarning:
      'Continue only if this backup is yours. Anyone else who has it can spend all money that you put in this wallet.',
    restore: 'Restore wallet',
    cancel: 'Cancel',
    conflictTitle: 'This browser already has a wallet',
    conflict:
      'The backup belongs to a different wallet. The wallet in this browser was not changed.',
    conflictHelp: 'To use the other wallet, restore it in another browser or on another phone.',
    keep: 'Open my wallet',
    sweep: 'Move its money to my wallet',
    removeTitle: 'Remove from this device?',
    removeWarning:
      'Afterwards, only your recovery card or its words can reach this wallet’s money.',
    removeHelp:
      'The money stays in the wallet, and other devices keep working. Next, you enter two words from your backup.',
    removeContinue: 'I have my backup',
    removeBusy:
      'A payment or withdrawal is not finished, so nothing was removed. Stay on the Wi-Fi until it has finished.',
    removeNow: 'Remove from this device',
    storageTitle: 'Storage is not available',
    storage:
      'This browser’s storage could not be read or written. If you have a wallet here, it has not been replaced.',
    storageHelp:
      'Try again, or close and reopen the browser. Do not clear its data. Private browsing, Lockdown Mode and a full phone can block storage.',
  },
  {
    walletTitle: 'Mit dem Handy bezahlen',
    walletIntro: 'Am Schalter aufladen, am Stand scannen und bezahlen. Ohne App und ohne Internet.',
    overTitle: 'Geld zurückholen',
    overIntro: 'Mit Karte bezahlt? Scannen Sie sie und halten Sie den Abschnitt bereit.',
    scanPaymentCard: 'Karte scannen',
    notAPaymentCard:
      'Das ist keine Bezahlkarte. Scannen Sie den Code der Karte, mit der Sie bezahlt haben.',
    tillTitle: 'Standkasse einrichten',
    tillIntro: 'Ihre Standkasse braucht ein eigenes Wallet, das die Einnahmen erhält.',
    usedBefore:
      'Sie haben schon ein Wallet? Öffnen Sie diese Seite im selben Browser wie zuvor oder nutzen Sie Ihre Sicherung.',
    linkWaiting: 'Richten Sie zuerst Ihr Wallet ein. Der gescannte Code öffnet sich danach.',
    webView:
      'Diese Seite ist in einer anderen App geöffnet, die Ihr Wallet vergessen kann. Öffnen Sie sie in Ihrem Browser, etwa Safari oder Chrome, bevor Sie eines erstellen.',
    copyPage: 'Adresse der Seite kopieren',
    create: 'Wallet erstellen',
    unsaved: 'Geht Ihr Wallet verloren, bringt nur eine Sicherungskarte Ihr Geld zurück.',
    outdated:
      'Ihre alte Sicherungskarte bringt dieses Geld nicht mehr zurück. Speichern Sie die neue.',
    saveCard: 'Sicherungskarte speichern',
    checkDownload:
      'Prüfen Sie, ob Ihr Browser die Karte bei den Downloads gespeichert hat. Wenn nicht, wählen Sie „Speichern“ oder zeigen Sie die Karte an und notieren Sie die Wörter.',
    haveBackup: 'Sicherung verwenden',
    backupTitle: 'Wallet sichern',
    backupWhy:
      'Vergisst der Browser Ihr Wallet, auf dem iPhone schon nach einer Woche, bringt nur diese Karte Ihr Geld zurück. Speichern oder drucken Sie sie oder notieren Sie die Wörter.',
    walletCard: 'Sicherungskarte: Wallet',
    tillCard: 'Sicherungskarte: Standkasse',
    cardSecret: 'Geheim halten. Wer sie sieht, kann Ihr Geld ausgeben.',
    cardCode: 'QR-Code der Sicherung',
    words: 'Sicherungswörter',
    showHelp: 'Achten Sie darauf, dass niemand Ihren Bildschirm sehen oder filmen kann.',
    show: 'Sicherungskarte zeigen',
    save: 'Speichern',
    print: 'Drucken',
    saveFailed:
      'Das Bild konnte nicht erstellt werden. Machen Sie ein Bildschirmfoto oder notieren Sie die Wörter.',
    saved: 'Ich habe sie gesichert',
    checkTitle: 'Sicherung prüfen',
    checkHelp: 'Geben Sie diese zwei Wörter aus Ihrer Sicherung ein.',
    word: (position) => `Wort ${position}`,
    wordWrong: 'Das Wort stimmt nicht. Prüfen Sie Ihre Sicherung oder gehen Sie zurück zur Karte.',
    finish: 'Fertig',
    wordsFailed:
      'Die Wortliste konnte nicht geladen werden. Prüfen Sie das WLAN und laden Sie die Seite neu.',
    restoreTitle: 'Wallet wiederherstellen',
    restoreHint: 'Alle 24 Wörter der Reihe nach, mit Leerzeichen getrennt.',
    scanCard: 'Sicherungskarte scannen',
    wordCount: (count) => `Eine Sicherung hat 24 Wörter, eingegeben haben Sie ${count}.`,
    wordUnknown: (position) =>
      `Wort ${position} ist kein Sicherungswort. Prüfen Sie die Schreibweise.`,
    wordChecksum:
      'Ein Wort ist falsch oder vertauscht. Vergleichen Sie alle Wörter mit Ihrer Sicherung.',
    notACard:
      'Das ist kein Sicherungscode, oder er ist beschädigt. Scannen Sie die Karte erneut oder geben Sie die Wörter ein.',
    confirmTitle: 'Dieses Wallet wiederherstellen?',
    confirmWarning:
      'Fahren Sie nur fort, wenn diese Sicherung Ihnen gehört. Wer sie sonst besitzt, kann alles Geld in diesem Wallet ausgeben.',
    restore: 'Wallet wiederherstellen',
    cancel: 'Abbrechen',
    conflictTitle: 'Dieser Browser hat schon ein Wallet',
    conflict:
      'Die Sicherung gehört zu einem anderen Wallet. Das Wallet in diesem Browser wurde nicht verändert.',
    conflictHelp:
      'Stellen Sie das andere Wallet in einem anderen Browser oder auf einem anderen Handy wieder her, um es zu nutzen.',
    keep: 'Mein Wallet öffnen',
    sweep: 'Guthaben in mein Wallet holen',
    removeTitle: 'Von diesem Gerät entfernen?',
    removeWarning:
      'Danach kommen Sie nur noch mit der Sicherungskarte oder ihren Wörtern an das Geld dieses Wallets.',
    removeHelp:
      'Das Geld bleibt im Wallet, und andere Geräte funktionieren weiter. Als Nächstes geben Sie zwei Wörter aus Ihrer Sicherung ein.',
    removeContinue: 'Ich habe meine Sicherung',
    removeBusy:
      'Eine Zahlung oder Auszahlung ist noch offen, daher wurde nichts entfernt. Bleiben Sie im WLAN, bis sie abgeschlossen ist.',
    removeNow: 'Von diesem Gerät entfernen',
    storageTitle: 'Speicher nicht verfügbar',
    storage:
      'Der Speicher dieses Browsers ließ sich nicht lesen oder beschreiben. Ein vorhandenes Wallet wurde nicht ersetzt.',
    storageHelp:
      'Versuchen Sie es erneut oder starten Sie den Browser neu. Löschen Sie keine Browserdaten. Privates Surfen, der Blockierungsmodus oder ein volles Handy können den Speicher sperren.',
  },
);
