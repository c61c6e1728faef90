import { defineText } from '../common/index.js';

export const useText = defineText(
  {
    title: 'Test this phone',
    intro: 'This page finds out whether your phone can pay and sell here. No money moves.',
    testing: 'Testing…',
    copy: 'Copy the results',
    browser: 'Browser',
    browserOk: 'This browser is new enough, and its connection is secure.',
    insecure:
      'The connection is not secure, so the camera and paying offline cannot work. Open the address that begins with https.',
    inApp:
      'This page seems to be open inside another app, which may forget your wallet. Open it in Safari, Chrome or Firefox.',
    storage: 'Storage',
    storageKept: 'The phone remembers your last test, so it can keep a wallet.',
    storageNew:
      'Saving works. Now close the browser, and open this page again. If you then still see this text, the browser forgets wallets: leave private mode, or use another browser.',
    storageFailed:
      'The browser cannot save a wallet. Allow cookies for this site, leave private mode, or free some space.',
    offline: 'Opening without Wi-Fi',
    offlineOk: 'The pages are saved on this phone, and open without Wi-Fi.',
    offlineFailed:
      'The pages are not saved, so they open only with Wi-Fi. Private mode and the iPhone’s Lockdown Mode can cause this.',
    camera: 'Camera',
    cameraUntried: 'You need any QR code for this test, such as one on the poster.',
    startCamera: 'Test the camera',
    cameraOn: 'Point the camera at any QR code.',
    cameraOk: 'The camera has read a code.',
    connection: 'Connection',
    unreachable: 'There is no connection. Join the event’s Wi-Fi, and turn off any VPN.',
    connected:
      'You are connected. Now turn Wi-Fi off for ten seconds, and then on again. Do not choose the network yourself.',
    interrupted: 'The connection is gone. Turn Wi-Fi on, and wait a moment.',
    reconnected: 'The connection has come back by itself.',
    // ClientModeImpl in AOSP disables auto-join for a network without internet, unless that was accepted for good.
    rejoin:
      'Android rejoins this Wi-Fi by itself only if you tick “Don’t ask again for this network” when it asks whether to stay connected. On a Samsung phone, choose “Always connect”. If you missed that, forget the network, join it again, and tap the notification.',
  },
  {
    title: 'Dieses Handy testen',
    intro:
      'Diese Seite prüft, ob Sie mit Ihrem Handy hier zahlen und verkaufen können. Dabei fließt kein Geld.',
    testing: 'Wird geprüft …',
    copy: 'Ergebnisse kopieren',
    browser: 'Browser',
    browserOk: 'Dieser Browser ist neu genug, und seine Verbindung ist sicher.',
    insecure:
      'Die Verbindung ist nicht sicher, daher funktionieren weder Kamera noch Zahlen ohne Verbindung. Öffnen Sie die Adresse, die mit https beginnt.',
    inApp:
      'Diese Seite scheint in einer anderen App geöffnet zu sein, die Ihr Wallet vergessen kann. Öffnen Sie sie in Safari, Chrome oder Firefox.',
    storage: 'Speicher',
    storageKept: 'Das Handy erinnert sich an Ihren letzten Test und kann ein Wallet aufbewahren.',
    storageNew:
      'Speichern funktioniert. Schließen Sie jetzt den Browser und öffnen Sie diese Seite erneut. Sehen Sie dann noch diesen Text, vergisst der Browser Wallets: Verlassen Sie den privaten Modus oder nehmen Sie einen anderen Browser.',
    storageFailed:
      'Der Browser kann kein Wallet speichern. Erlauben Sie Cookies für diese Seite, verlassen Sie den privaten Modus oder schaffen Sie Platz.',
    offline: 'Öffnen ohne WLAN',
    offlineOk: 'Die Seiten sind auf diesem Handy gespeichert und öffnen sich ohne WLAN.',
    offlineFailed:
      'Die Seiten sind nicht gespeichert und öffnen sich nur mit WLAN. Das kann am privaten Modus oder am Blockierungsmodus des iPhones liegen.',
    camera: 'Kamera',
    cameraUntried: 'Für diesen Test brauchen Sie irgendeinen QR-Code, etwa vom Plakat.',
    startCamera: 'Kamera testen',
    cameraOn: 'Richten Sie die Kamera auf irgendeinen QR-Code.',
    cameraOk: 'Die Kamera hat einen Code gelesen.',
    connection: 'Verbindung',
    unreachable:
      'Es gibt keine Verbindung. Wählen Sie das WLAN der Veranstaltung und schalten Sie jedes VPN aus.',
    connected:
      'Sie sind verbunden. Schalten Sie das WLAN jetzt für zehn Sekunden aus und dann wieder ein. Wählen Sie das Netz nicht selbst aus.',
    interrupted: 'Die Verbindung ist weg. Schalten Sie das WLAN ein und warten Sie einen Moment.',
    reconnected: 'Die Verbindung ist von selbst zurückgekommen.',
    rejoin:
      'Android kehrt nur dann von selbst in dieses WLAN zurück, wenn Sie bei der Frage nach der Verbindung „Nicht mehr fragen“ ankreuzen. Bei Samsung wählen Sie „Immer verbinden“. Verpasst? Entfernen Sie das Netz, verbinden Sie sich neu und tippen Sie auf die Benachrichtigung.',
  },
);
