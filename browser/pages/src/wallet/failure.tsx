import type { OfflineRefused, RefusalCode } from '@meshpay/client';
import type { VNode } from 'preact';
import { Notice, defineText, useSite } from '../common/index.js';

/** A refusal moved no money. After a storage failure, the outcome is unknown. */
export type Failure = RefusalCode | OfflineRefused['code'] | 'storage';

const useText = defineText(
  'failure',
  {
    refused: 'No money was moved.',
    storage:
      'This phone’s storage failed, so the result is unknown. Reload the page, and check your history before you try again.',
    other: 'The wallet cannot do this. Check the details, or ask the organiser.',
    insufficientFunds: 'Your balance is too low. Top up, or choose a smaller amount.',
    noQuorum: 'The payment network does not answer. Check the Wi-Fi, and try again.',
    earlierOrderPending: 'An earlier payment is still pending. Try again when it has finished.',
    frozen:
      'This wallet is frozen, because two devices paid from it at the same time. Do not top it up. Ask the organiser.',
    unfreezable:
      'This wallet is frozen, because two devices paid from it at the same time. You can unfreeze it on the start screen.',
    historyUnavailable:
      'The wallet could not load your earlier payments to rule out paying twice. Try again.',
    alreadyPaid: 'You have already paid this code with another amount. Ask for a new code.',
    superseded: 'Another device paid from this wallet at the same moment. Try again.',
    partitioned: 'Withdrawals are paused while part of the network is down. Try again later.',
    noGateway: 'This site does not offer withdrawals. Ask the staff.',
    withdrawalOpen: 'Another withdrawal is still open. Wait for it, or cancel it.',
    noWithdrawal: 'The withdrawal has already ended.',
    dropped:
      'The payment network did not accept this, so it was dropped. You can pay as usual. Ask the organiser before you try it again.',
    voucherEmpty: 'This voucher is empty: it has been redeemed, or was never loaded.',
    notSynced:
      'The wallet must be on the site’s Wi-Fi once before it can pay without a connection.',
    tooManyOrders:
      'You have paid many times without a connection. Join the site’s Wi-Fi for a moment, and try again.',
    busy: 'The wallet is busy with other payments. Try again.',
  },
  {
    refused: 'Es wurde kein Geld bewegt.',
    storage:
      'Der Speicher dieses Handys ist ausgefallen, daher ist das Ergebnis unbekannt. Laden Sie die Seite neu und prüfen Sie den Verlauf, bevor Sie es erneut versuchen.',
    other: 'Das ist nicht möglich. Prüfen Sie die Angaben oder fragen Sie den Veranstalter.',
    insufficientFunds:
      'Ihr Guthaben reicht nicht. Laden Sie es auf oder wählen Sie einen kleineren Betrag.',
    noQuorum: 'Das Zahlungsnetz antwortet nicht. Prüfen Sie das WLAN und versuchen Sie es erneut.',
    earlierOrderPending:
      'Eine frühere Zahlung steht noch aus. Versuchen Sie es erneut, wenn sie abgeschlossen ist.',
    frozen:
      'Dieses Wallet ist gesperrt, weil zwei Geräte gleichzeitig damit bezahlt haben. Laden Sie es nicht auf. Fragen Sie den Veranstalter.',
    unfreezable:
      'Dieses Wallet ist gesperrt, weil zwei Geräte gleichzeitig damit bezahlt haben. Sie können es auf der Startseite entsperren.',
    historyUnavailable:
      'Ihre früheren Zahlungen konnten nicht geladen werden, um eine Doppelzahlung auszuschließen. Versuchen Sie es erneut.',
    alreadyPaid:
      'Sie haben diesen Code schon mit einem anderen Betrag bezahlt. Bitten Sie um einen neuen Code.',
    superseded:
      'Ein anderes Gerät hat im selben Moment mit diesem Wallet bezahlt. Versuchen Sie es erneut.',
    partitioned:
      'Auszahlungen pausieren, solange ein Teil des Netzes ausgefallen ist. Versuchen Sie es später erneut.',
    noGateway: 'Hier werden keine Auszahlungen angeboten. Fragen Sie das Personal.',
    withdrawalOpen: 'Eine andere Auszahlung ist noch offen. Warten Sie, oder stornieren Sie sie.',
    noWithdrawal: 'Die Auszahlung ist schon beendet.',
    dropped:
      'Das Zahlungsnetz hat den Vorgang nicht angenommen, daher wurde er verworfen. Sie können wie gewohnt zahlen. Fragen Sie vor einem neuen Versuch den Veranstalter.',
    voucherEmpty: 'Dieser Gutschein ist leer: Er wurde eingelöst oder nie aufgeladen.',
    notSynced:
      'Das Wallet muss einmal im WLAN vor Ort gewesen sein, bevor es ohne Verbindung zahlen kann.',
    tooManyOrders:
      'Sie haben oft ohne Verbindung gezahlt. Gehen Sie kurz ins WLAN vor Ort und versuchen Sie es erneut.',
    busy: 'Das Wallet ist mit anderen Zahlungen beschäftigt. Versuchen Sie es erneut.',
  },
);

export function FailureNotice({ failure }: { failure: Failure | undefined }): VNode | null {
  const t = useText();
  const { requiresEpochs } = useSite().committee;
  if (failure === undefined) return null;
  const reasons: Partial<Record<Failure, string>> = t;
  return (
    <Notice kind="error">
      {failure !== 'storage' && <strong>{t.refused} </strong>}
      {failure === 'frozen' && requiresEpochs ? t.unfreezable : (reasons[failure] ?? t.other)}
    </Notice>
  );
}

/** Explains a lasting condition of the wallet, rather than the result of an action. */
export function ConditionNotice({
  failure,
}: {
  failure: 'frozen' | 'voucherEmpty' | 'notSynced';
}): VNode {
  return <Notice kind="error">{useText()[failure]}</Notice>;
}
