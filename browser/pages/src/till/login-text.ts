import { defineText } from '../common/index.js';

/** The texts of a till with a login. "The organiser's server" is the gateway. */
export const useLoginText = defineText(
  {
    loggingIn: 'Setting up the till',
    scanLogin: 'If the organiser gave you a login code for this till, scan that code.',
    unknownLogin: 'Login not valid',
    unknownLoginHelp:
      'This code is not a till’s login, or the organiser has revoked it. Ask the organiser for a new code.',
    loginUnavailable:
      'The organiser’s server cannot be reached, so the till cannot be set up yet. Check the Wi-Fi and try again.',
    cancel: 'Cancel',
    switchQuestion: 'Switch to this stall?',
    switchHelp:
      'This device is already a till. If you switch, new payments go to the stall above. Switch only if you work there.',
    switchKeeps:
      'Earlier sales stay on this device. If it holds a stall’s key, that till returns when you log out.',
    switchConfirm: 'Switch to this stall',
    switchCancel: 'Keep the current till',
    revoked: 'This till is switched off',
    revokedHelp:
      'Its login was revoked. The stall’s money is safe. Ask the organiser for a new login code and scan it.',
    scanNew: 'Scan a new code',
    logOut: 'Log out',
    logOutHelp:
      'This device stops taking payments for the stall. The stall’s money is not affected. To log in again, you need the login code.',
    gatewayDown:
      'The organiser’s server cannot be reached. Phones still pay; cards and refunds are paused.',
    salesEnded: 'Sales have ended',
    salesEndedHelp: 'This till starts no new sales. You can still see the takings and refund.',
    frozenCustodial: 'The organiser holds this stall’s key. Tell the organiser.',

    pin: 'PIN',
    pinHint: 'The PIN came with this till’s login code.',
    limitReached: 'The stall has reached its refund limit. Ask the organiser to raise it.',
    limitTooLow: (amount: string) =>
      `The stall can refund only another ${amount} today. Ask the organiser to raise the limit.`,
    notSent: 'Nothing was sent, because the organiser’s server cannot be reached. Try again later.',
    wrongPin: 'The PIN is wrong. Nothing was sent.',
    pinLocked: 'Nothing was sent. After too many wrong PINs, you must wait up to 15 minutes.',
    otherRefund: 'Nothing was sent. Another terminal has just refunded some of this payment.',
    paidOut: 'Nothing was sent, because the stall’s takings have been paid out. Ask the organiser.',
    paused:
      'Refunds are paused until the organiser confirms a restored backup. Tell the organiser.',
    unconfirmed: 'Refund not confirmed',
    unconfirmedBanner: 'A refund is not confirmed.',
    unconfirmedAction: 'Check',
    unconfirmedHelp:
      'This refund may already have been paid, so do not also refund it in cash. Enter the PIN and try again. It is never paid twice.',
  },
  {
    loggingIn: 'Kasse wird eingerichtet',
    scanLogin:
      'Wenn Sie vom Veranstalter einen Anmeldecode für diese Kasse haben, scannen Sie diesen Code.',
    unknownLogin: 'Anmeldung ungültig',
    unknownLoginHelp:
      'Dieser Code gehört zu keiner Kasse, oder der Veranstalter hat ihn gesperrt. Bitten Sie den Veranstalter um einen neuen Code.',
    loginUnavailable:
      'Der Server des Veranstalters ist nicht erreichbar, daher lässt sich die Kasse noch nicht einrichten. Prüfen Sie das WLAN und versuchen Sie es erneut.',
    cancel: 'Abbrechen',
    switchQuestion: 'Zu diesem Stand wechseln?',
    switchHelp:
      'Dieses Gerät ist bereits eine Kasse. Nach dem Wechsel gehen neue Zahlungen an den Stand oben. Wechseln Sie nur, wenn Sie dort arbeiten.',
    switchKeeps:
      'Frühere Verkäufe bleiben auf diesem Gerät. Hat es den Schlüssel eines Stands, ist dessen Kasse nach dem Abmelden wieder da.',
    switchConfirm: 'Zu diesem Stand wechseln',
    switchCancel: 'Bisherige Kasse behalten',
    revoked: 'Diese Kasse ist abgeschaltet',
    revokedHelp:
      'Ihre Anmeldung wurde gesperrt. Das Geld des Stands ist sicher. Bitten Sie den Veranstalter um einen neuen Anmeldecode und scannen Sie ihn.',
    scanNew: 'Neuen Code scannen',
    logOut: 'Abmelden',
    logOutHelp:
      'Dieses Gerät kassiert dann nicht mehr für den Stand. Das Guthaben bleibt unberührt. Für eine neue Anmeldung brauchen Sie den Anmeldecode.',
    gatewayDown:
      'Der Server des Veranstalters ist nicht erreichbar. Handys zahlen weiter; Karten und Erstattungen ruhen.',
    salesEnded: 'Der Verkauf ist beendet',
    salesEndedHelp:
      'Diese Kasse kassiert nicht mehr. Sie können weiter die Einnahmen sehen und erstatten.',
    frozenCustodial:
      'Der Veranstalter verwahrt den Schlüssel dieses Stands. Sagen Sie ihm Bescheid.',

    pin: 'PIN',
    pinHint: 'Die PIN haben Sie mit dem Anmeldecode dieser Kasse erhalten.',
    limitReached:
      'Der Stand hat sein Limit für Erstattungen erreicht. Bitten Sie den Veranstalter, es zu erhöhen.',
    limitTooLow: (amount) =>
      `Der Stand kann heute nur noch ${amount} erstatten. Bitten Sie den Veranstalter, das Limit zu erhöhen.`,
    notSent:
      'Nichts wurde gesendet, weil der Server des Veranstalters nicht erreichbar ist. Versuchen Sie es später erneut.',
    wrongPin: 'Die PIN ist falsch. Nichts wurde gesendet.',
    pinLocked:
      'Nichts wurde gesendet. Nach zu vielen falschen PINs müssen Sie bis zu 15 Minuten warten.',
    otherRefund:
      'Nichts wurde gesendet. Ein anderes Terminal hat soeben etwas von dieser Zahlung erstattet.',
    paidOut:
      'Nichts wurde gesendet, weil die Einnahmen des Stands schon ausgezahlt sind. Fragen Sie den Veranstalter.',
    paused:
      'Erstattungen ruhen, bis der Veranstalter eine wiederhergestellte Sicherung bestätigt. Sagen Sie ihm Bescheid.',
    unconfirmed: 'Erstattung nicht bestätigt',
    unconfirmedBanner: 'Eine Erstattung ist nicht bestätigt.',
    unconfirmedAction: 'Prüfen',
    unconfirmedHelp:
      'Diese Erstattung wurde womöglich schon gezahlt, erstatten Sie also nicht zusätzlich in bar. Geben Sie die PIN ein und versuchen Sie es erneut. Sie wird nie doppelt gezahlt.',
  },
);
