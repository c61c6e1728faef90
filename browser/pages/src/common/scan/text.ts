import { defineText } from '../i18n.js';

/** The reader's controls, which only tills and desks show. */
export const useControlText = defineText(
  {
    useCamera: 'Use camera',
    cameraOff: 'Turn the camera off',
    switchCamera: 'Switch camera',
    noCamera: 'The camera did not start. Allow it in the browser’s settings.',
    useNfc: 'Use NFC',
    writeTag: 'Write to an NFC tag',
    holdTag: 'Hold the tag against the back of this device.',
    written: 'The tag now works like the card.',
    notWritten: 'The tag was not written. Turn NFC on, and try again with an unlocked tag.',
  },
  {
    useCamera: 'Kamera nutzen',
    cameraOff: 'Kamera ausschalten',
    switchCamera: 'Kamera wechseln',
    noCamera: 'Die Kamera ist nicht gestartet. Erlauben Sie sie in den Browser-Einstellungen.',
    useNfc: 'NFC nutzen',
    writeTag: 'Auf NFC-Tag schreiben',
    holdTag: 'Halten Sie den Tag an die Rückseite dieses Geräts.',
    written: 'Der Tag funktioniert jetzt wie die Karte.',
    notWritten:
      'Der Tag wurde nicht beschrieben. Schalten Sie NFC ein und versuchen Sie es mit einem ungesperrten Tag.',
  },
);
