import { defineText } from '../../common/index.js';

export const useText = defineText(
  {
    differs:
      'The site’s clock differs from this device’s. The site’s clock decides to which day a sale belongs.',
    compare: 'Compare the clocks',
    clock: 'Clock',
    siteClock: 'The site',
    deviceClock: 'This device',
    clockHelp:
      'Both times are in the event’s time zone. Check against another clock that this device is right, because all machines get its time.',
    forward: (length: string) =>
      `This moves the site’s clock forward by ${length}. Daily limits may start afresh, and setting the clock back does not undo that.`,
    backward: (length: string) =>
      `This moves the site’s clock back by ${length}. Earlier sales keep their dates.`,
    isChecked: 'I have checked this device’s date and time',
    set: 'Use this device’s time',
    isSet: 'The clock is set',
    untilBoot:
      'The desk machine will forget this time when it restarts. Set the clock again then. Your technician can find the cause; see “Check the site” in the manual.',
    unreached: (machines: string) =>
      `These machines keep their old time, which changes no sale: ${machines}. Switch them on or install their bundles again, and repeat this.`,
    noAnswer: 'The site has not confirmed this. Compare the times again.',
    needsGateway: 'The clock can be set here only while the gateway works.',
  },
  {
    differs:
      'Die Uhr der Anlage geht anders als die dieses Geräts. Sie entscheidet, zu welchem Tag ein Verkauf gehört.',
    compare: 'Uhren vergleichen',
    clock: 'Uhr',
    siteClock: 'Die Anlage',
    deviceClock: 'Dieses Gerät',
    clockHelp:
      'Beide Zeiten gelten in der Zeitzone der Veranstaltung. Prüfen Sie an einer anderen Uhr, ob dieses Gerät richtig geht, denn alle Rechner übernehmen seine Zeit.',
    forward: (length) =>
      `Das stellt die Uhr der Anlage vor: ${length}. Tageslimits können neu beginnen, und Zurückstellen macht das nicht rückgängig.`,
    backward: (length) =>
      `Das stellt die Uhr der Anlage zurück: ${length}. Frühere Verkäufe behalten ihr Datum.`,
    isChecked: 'Ich habe Datum und Uhrzeit dieses Geräts geprüft',
    set: 'Zeit dieses Geräts übernehmen',
    isSet: 'Die Uhr ist gestellt',
    untilBoot:
      'Der Kassenrechner vergisst diese Zeit beim Neustart. Stellen Sie die Uhr dann erneut. Ihre Technik findet den Grund; siehe „Check the site“ im Handbuch.',
    unreached: (machines) =>
      `Diese Rechner behalten ihre alte Zeit, was keinen Verkauf ändert: ${machines}. Schalten Sie sie ein oder installieren Sie ihr Paket erneut, und wiederholen Sie dies.`,
    noAnswer: 'Die Anlage hat das nicht bestätigt. Vergleichen Sie die Zeiten erneut.',
    needsGateway: 'Die Uhr lässt sich hier nur stellen, solange das Gateway läuft.',
  },
);

export const useRefusal = defineText(
  {
    DEVICE_CLOCK_WRONG: 'The date of this device cannot be right. Correct it first.',
    CLOCK_NOT_SETTABLE:
      'The console cannot set the clock of this machine. Install its bundle again, or set the clock on the machine itself.',
    CLOCK_CHANGED: 'The site’s clock has just changed. Compare the times again.',
  },
  {
    DEVICE_CLOCK_WRONG: 'Das Datum dieses Geräts kann nicht stimmen. Korrigieren Sie es zuerst.',
    CLOCK_NOT_SETTABLE:
      'Die Konsole kann die Uhr dieses Rechners nicht stellen. Installieren Sie sein Paket erneut oder stellen Sie die Uhr am Rechner selbst.',
    CLOCK_CHANGED:
      'Die Uhr der Anlage hat sich gerade geändert. Vergleichen Sie die Zeiten erneut.',
  },
);
