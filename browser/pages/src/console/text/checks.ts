import { defineText } from '../../common/index.js';

export const useText = defineText(
  {
    check: 'Check',
    result: 'Result',
    nextStep: 'Details',
    agrees: 'Agrees',
    differs: 'Differs',
    notChecked: 'Not checked',
    countSafe: 'Count the safe',
    counted: 'All cash in the safe',
    own: 'Your own cash that you have added',
    ownHint: 'For example, the change for the drawers',
    writeOff: 'Write off',
    writeOffs: 'Write-offs',
    writeOffHelp:
      'Write off only what will never clear. A positive amount is missing, and a negative one is a surplus. If money turns up again, undo its write-off. A difference in the safe appears here after a count.',
    open: 'Open',
    made: 'Written off',
    amount: 'Amount',
    reason: 'Reason',
    undo: 'Undo',
  },
  {
    check: 'Prüfung',
    result: 'Ergebnis',
    nextStep: 'Einzelheiten',
    agrees: 'Stimmt',
    differs: 'Weicht ab',
    notChecked: 'Nicht geprüft',
    countSafe: 'Tresor zählen',
    counted: 'Alles Bargeld im Tresor',
    own: 'Eigenes Bargeld, das Sie eingelegt haben',
    ownHint: 'Zum Beispiel das Wechselgeld',
    writeOff: 'Ausbuchen',
    writeOffs: 'Ausbuchungen',
    writeOffHelp:
      'Buchen Sie nur aus, was sich nie klären wird. Ein positiver Betrag fehlt, ein negativer ist ein Überschuss. Taucht Geld wieder auf, machen Sie seine Ausbuchung rückgängig. Eine Differenz im Tresor erscheint hier nach einer Zählung.',
    open: 'Offen',
    made: 'Ausgebucht',
    amount: 'Betrag',
    reason: 'Grund',
    undo: 'Rückgängig',
  },
);

/** The names of the checks, and of the holdings that can be written off. */
export const useSubject = defineText(
  {
    mesh: 'Network',
    gap: 'Lost payments',
    statements: 'Bank statements',
    drawers: 'Drawers',
    safe: 'Safe',
    terminal: 'Card terminal',
    tills: 'Tills',
    log: 'Log',
    bounds: 'Plausibility',
    overpaid: 'Overpayments',
  },
  {
    mesh: 'Netz',
    gap: 'Verlorene Zahlungen',
    statements: 'Kontoauszüge',
    drawers: 'Kassenladen',
    safe: 'Tresor',
    terminal: 'Kartenterminal',
    tills: 'Standkassen',
    log: 'Protokoll',
    bounds: 'Plausibilität',
    overpaid: 'Überzahlungen',
  },
);
