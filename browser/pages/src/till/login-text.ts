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
    notSent: 'Nothing was sent, because the organiser’s server cannot be reached. Try again later.',
    paused:
      'Refunds are paused until the organiser confirms a restored backup. Tell the organiser.',
    unconfirmedBanner: 'A refund is not confirmed.',
    unconfirmedAction: 'Check',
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
    notSent:
      'Nichts wurde gesendet, weil der Server des Veranstalters nicht erreichbar ist. Versuchen Sie es später erneut.',
    paused:
      'Erstattungen ruhen, bis der Veranstalter eine wiederhergestellte Sicherung bestätigt. Sagen Sie ihm Bescheid.',
    unconfirmedBanner: 'Eine Erstattung ist nicht bestätigt.',
    unconfirmedAction: 'Prüfen',
  },
);
