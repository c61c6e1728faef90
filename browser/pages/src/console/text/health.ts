import { defineText } from '../../common/index.js';

export const useText = defineText(
  {
    health: 'Health',
    ok: 'All is well',
    warning: 'Please check',
    error: 'Act now',
    unknown: 'Unknown',
    noContact:
      'The desk machine does not answer, so the state of the site is unknown. Check your Wi-Fi, and that the machine has power. The page keeps trying.',
    lastContact: (time: string) => `Its last answer was on ${time}.`,
    allWell: 'Everything works.',
    payments: 'Payments',
    working: 'Working',
    stopped: 'Stopped',
    paymentsStopped: 'Nobody can pay',
    mayFail: (count: number) =>
      count === 0
        ? 'No more machines may fail'
        : `${count} ${count === 1 ? 'machine' : 'machines'} may fail`,
    notFaultTolerant: 'Not fault tolerant',
    certificate: 'The certificate expires',
    noCertificate: 'This site has no certificate',
    backup: 'Last backup',
    never: 'None',
    noBackups: 'No backups are set up',
    copies: 'Copies of the ledger',
    copiesNote: 'Up to date on other machines',
    machines: 'Machines',
    machine: 'Machine',
    services: 'Services',
    machineDown: 'Does not answer',
    'service-ok': 'running',
    'service-impaired': 'impaired',
    'service-down': 'down',
    'service-unknown': 'unknown',
    forTechnician: 'Details for a technician',
    replay: 'Repeat the desk’s entries',
    replayHelp:
      'This enters the desk’s top-ups and cash-outs into the gateway’s ledger again. Nothing is credited or paid twice.',
  },
  {
    health: 'Zustand',
    ok: 'Alles läuft',
    warning: 'Bitte prüfen',
    error: 'Störung',
    unknown: 'Unbekannt',
    noContact:
      'Der Rechner am Schalter antwortet nicht, daher ist der Zustand unbekannt. Prüfen Sie Ihr WLAN und ob der Rechner Strom hat. Die Seite versucht es weiter.',
    lastContact: (time) => `Seine letzte Antwort kam am ${time}.`,
    allWell: 'Alles funktioniert.',
    payments: 'Zahlungen',
    working: 'Laufen',
    stopped: 'Gestoppt',
    paymentsStopped: 'Niemand kann zahlen',
    mayFail: (count) =>
      count === 0
        ? 'Kein Rechner darf mehr ausfallen'
        : `${count} Rechner ${count === 1 ? 'darf' : 'dürfen'} ausfallen`,
    notFaultTolerant: 'Nicht ausfallsicher',
    certificate: 'Das Zertifikat läuft ab',
    noCertificate: 'Es gibt kein Zertifikat',
    backup: 'Letzte Sicherung',
    never: 'Keine',
    noBackups: 'Es ist keine Sicherung eingerichtet',
    copies: 'Kopien des Buchs',
    copiesNote: 'Aktuell auf anderen Rechnern',
    machines: 'Rechner',
    machine: 'Rechner',
    services: 'Dienste',
    machineDown: 'Antwortet nicht',
    'service-ok': 'läuft',
    'service-impaired': 'gestört',
    'service-down': 'ausgefallen',
    'service-unknown': 'unbekannt',
    forTechnician: 'Details für die Technik',
    replay: 'Schalterbuchungen nachtragen',
    replayHelp:
      'Das trägt die Aufladungen und Auszahlungen des Schalters wieder in das Buch des Gateways ein. Nichts wird doppelt gutgeschrieben oder gezahlt.',
  },
);

export const useRoleName = defineText(
  {
    authority: 'Payment check',
    gateway: 'Gateway',
    desk: 'Cash desk',
    web: 'Pages for phones',
  },
  {
    authority: 'Zahlungsprüfung',
    gateway: 'Gateway',
    desk: 'Schalter',
    web: 'Seiten für Handys',
  },
);

interface Subject {
  machine: string;
  service: string;
  figure: number;
}

/** What is wrong and what to do, by code. */
export const useProblemText = defineText(
  {
    MACHINE_DOWN: ({ machine }: Subject) =>
      `The machine “${machine}” does not answer. Check its power and its antenna or cable.`,
    SERVICE_DOWN: ({ machine, service }: Subject) =>
      `“${service}” is down${machine && ` on “${machine}”`}. If it does not return, restart the machine.`,
    SERVICE_IMPAIRED: ({ machine, service }: Subject) =>
      `“${service}” does not work properly${machine && ` on “${machine}”`}.`,
    NO_QUORUM: () => 'Nobody can pay, because too few machines work. No money is lost.',
    NO_SPARE_MACHINE: () => 'If one more machine fails, payments stop.',
    CLOCK_WRONG: ({ machine, figure }: Subject) =>
      `The clock of “${machine}” is off by ${Math.abs(figure)} seconds.`,
    GATEWAY_LINK_DOWN: ({ machine }: Subject) =>
      `“${machine}” cannot reach the gateway. Cards, refunds and new tills do not work there.`,
    LEDGER_BEHIND: () =>
      'The gateway’s ledger is older than the network. Top-ups wait until it is restored.',
    CREDITS_WAITING: ({ figure }: Subject) =>
      `Top-ups that have not reached their wallets yet: ${figure}.`,
    WITHDRAWALS_HELD: ({ figure }: Subject) =>
      `Withdrawals on hold, because they may have been paid already: ${figure}. See Payouts.`,
    DESK_NOT_IN_LEDGER: ({ figure }: Subject) =>
      `Entries of the cash desk that the gateway’s ledger lacks: ${figure}.`,
    LEDGER_COPIES_MISSING: () => 'Not every machine has a current copy of the gateway’s ledger.',
    CERTIFICATE_EXPIRING: () =>
      'The certificate expires soon. Renew it, or phones cannot open the pages.',
    CERTIFICATE_EXPIRED: () => 'The certificate has expired. Renew it now.',
    BACKUP_MISSING: () => 'There is no backup yet.',
    BACKUP_OLD: () => 'The last backup is too old. Check the backup drive.',
    BACKUP_FAILED: () => 'The last backup failed. Check the backup drive.',
  },
  {
    MACHINE_DOWN: ({ machine }) =>
      `Der Rechner „${machine}“ antwortet nicht. Prüfen Sie Strom und Antenne oder Kabel.`,
    SERVICE_DOWN: ({ machine, service }) =>
      `„${service}“ ist${machine && ` auf „${machine}“`} ausgefallen. Bleibt das so, starten Sie den Rechner neu.`,
    SERVICE_IMPAIRED: ({ machine, service }) =>
      `„${service}“ arbeitet${machine && ` auf „${machine}“`} nicht richtig.`,
    NO_QUORUM: () =>
      'Niemand kann zahlen, weil zu wenige Rechner arbeiten. Kein Geld geht verloren.',
    NO_SPARE_MACHINE: () => 'Fällt noch ein Rechner aus, sind keine Zahlungen mehr möglich.',
    CLOCK_WRONG: ({ machine, figure }) =>
      `Die Uhr von „${machine}“ weicht um ${Math.abs(figure)} Sekunden ab.`,
    GATEWAY_LINK_DOWN: ({ machine }) =>
      `„${machine}“ erreicht das Gateway nicht. Karten, Erstattungen und neue Kassen funktionieren dort nicht.`,
    LEDGER_BEHIND: () =>
      'Das Buch des Gateways ist älter als das Netz. Aufladungen warten, bis es wiederhergestellt ist.',
    CREDITS_WAITING: ({ figure }) => `Aufladungen, die noch nicht im Wallet sind: ${figure}.`,
    WITHDRAWALS_HELD: ({ figure }) =>
      `Gesperrte Auszahlungen, die schon gezahlt sein könnten: ${figure}. Siehe Auszahlung.`,
    DESK_NOT_IN_LEDGER: ({ figure }) =>
      `Buchungen des Schalters, die im Buch des Gateways fehlen: ${figure}.`,
    LEDGER_COPIES_MISSING: () => 'Nicht jeder Rechner hat eine aktuelle Kopie des Buchs.',
    CERTIFICATE_EXPIRING: () =>
      'Das Zertifikat läuft bald ab. Erneuern Sie es, sonst können Handys die Seiten nicht öffnen.',
    CERTIFICATE_EXPIRED: () => 'Das Zertifikat ist abgelaufen. Erneuern Sie es jetzt.',
    BACKUP_MISSING: () => 'Es gibt noch keine Sicherung.',
    BACKUP_OLD: () => 'Die letzte Sicherung ist zu alt. Prüfen Sie das Sicherungslaufwerk.',
    BACKUP_FAILED: () =>
      'Die letzte Sicherung ist fehlgeschlagen. Prüfen Sie das Sicherungslaufwerk.',
  },
);
