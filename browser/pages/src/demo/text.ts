import { defineText } from '../common/index.js';

export const useText = defineText(
  {
    tagline: 'Real pages and servers on this computer, with play money',
    desk: 'Cash desk',
    console: 'Console',
    examples: (sales: number) => `The console starts with ${sales} example sales.`,
    till: 'Till',
    wallet: 'Wallet',
    stall: 'Stall',
    choose: 'Tap a product',
    charge: 'Tap Charge',
    pay: 'Tap Pay',
    scans: 'It scans by itself',
    pin: (pin: string) => `Refund PIN ${pin}`,
    committee: 'The committee',
    rule: (quorum: number, size: number) =>
      `A payment needs the votes of ${quorum} of these ${size} servers.`,
    votes: (votes: number, size: number) => `Paid with ${votes} of ${size} votes`,
    stopOne: 'Now stop one, and buy again.',
    stopAnother: 'Three votes are enough. What if you stop another?',
    stillWorks: (voting: number) => `${voting} authorities are enough, so you can still pay.`,
    noQuorum: 'Nobody can pay',
    noQuorumHelp: (voting: number, quorum: number) =>
      `A payment needs ${quorum} votes, but can get only ${voting}. It waits until you start an authority.`,
    starting: 'An authority is getting ready. A waiting payment then completes by itself.',
    authority: (number: number) => `Authority ${number}`,
    voting: 'Running',
    voted: 'Voted',
    waiting: 'Not ready yet',
    stopped: 'Stopped',
    start: 'Start',
    stop: 'Stop',
    unreachable:
      'No demo answers to this link. Start the demo again, and open the whole link that it prints.',
    realSite:
      'This browser keeps a real site’s data under this address. Start the demo on another port.',
    storageFailed:
      'The browser does not let this page store a wallet. Allow site data, and load the page again.',
  },
  {
    tagline: 'Echte Seiten und Server auf diesem Rechner, mit Spielgeld',
    desk: 'Schalter',
    console: 'Konsole',
    examples: (sales: number) => `Die Konsole beginnt mit ${sales} Beispielverkäufen.`,
    till: 'Kasse',
    wallet: 'Wallet',
    stall: 'Stand',
    choose: 'Artikel antippen',
    charge: 'Kassieren',
    pay: 'Zahlen',
    scans: 'Scannt von selbst',
    pin: (pin: string) => `Erstattungs-PIN ${pin}`,
    committee: 'Das Komitee',
    rule: (quorum: number, size: number) =>
      `Eine Zahlung braucht die Stimmen von ${quorum} dieser ${size} Server.`,
    votes: (votes: number, size: number) => `Mit ${votes} von ${size} Stimmen bezahlt`,
    stopOne: 'Stoppen Sie nun einen Server, und kaufen Sie noch etwas.',
    stopAnother: 'Drei Stimmen genügen. Und wenn Sie noch einen stoppen?',
    stillWorks: (voting: number) => `${voting} Server genügen, Sie können also weiter bezahlen.`,
    noQuorum: 'Niemand kann bezahlen',
    noQuorumHelp: (voting: number, quorum: number) =>
      `Eine Zahlung braucht ${quorum} Stimmen, bekommt aber nur ${voting}. Sie wartet, bis Sie einen Server starten.`,
    starting: 'Ein Server startet. Eine wartende Zahlung wird dann von selbst abgeschlossen.',
    authority: (number: number) => `Server ${number}`,
    voting: 'Läuft',
    voted: 'Zugestimmt',
    waiting: 'Nicht bereit',
    stopped: 'Gestoppt',
    start: 'Starten',
    stop: 'Stoppen',
    unreachable:
      'Auf diesen Link antwortet keine Demo. Starten Sie die Demo erneut, und öffnen Sie den ganzen Link.',
    realSite:
      'Dieser Browser hat unter dieser Adresse Daten einer echten Veranstaltung. Starten Sie die Demo auf einem anderen Port.',
    storageFailed:
      'Der Browser lässt diese Seite nichts speichern. Erlauben Sie Websitedaten, und laden Sie die Seite neu.',
  },
);
