import type { VNode } from 'preact';
import {
  Button,
  List,
  Money,
  Notice,
  Row,
  Screen,
  Spinner,
  defineText,
  useFormat,
  useSite,
} from '../common/index.js';
import { useConnectionState } from '../common/connection.js';
import { useOnboardingText } from '../common/onboarding/text.js';
import { type AccountView, holdings } from './account-view.js';
import { BackupReminder } from './backup.js';
import { FrozenNotice } from './frozen.js';
import { OrderList } from './history.js';
import type { ScreenProps } from './navigation.js';
import { useStageText } from './payout-progress.js';
import { PrivacyNote } from './privacy.js';
import { TopUpCode } from './receive.js';
import { RefundTerms } from './refund-terms.js';
import { useEnding } from './sales-ended.js';
import { ShownList } from './shown.js';

const RECENT_ENTRIES = 3;

const useText = defineText(
  'home',
  {
    title: 'Wallet',
    balance: 'Balance',
    lastKnown: (time: string) => `Last known balance (${time})`,
    loading: 'Loading your balance…',
    unknown: 'Your balance is unknown until the payment network answers. Check the Wi-Fi.',
    storage:
      'This phone’s storage cannot be read, so payments may be missing here. Reload the page. Do not clear the browser’s data.',
    pending: 'Pending',
    pendingHint: 'Do not pay again. The wallet finishes this when the network answers.',
    undelivered: 'Your last payment has not reached the payee yet. Keep this page open.',
    pay: 'Scan to pay',
    payOffline: 'You can still pay at a till, even without a connection.',
    voucher: 'Redeem a voucher',
    scan: 'Scan a card or voucher',
    receive: 'Top up or receive',
    recent: 'Latest payments',
    history: 'History',
    withdraw: 'Withdraw',
    backup: 'Backup',
    remove: 'Remove from this device',
    uncollected: 'Cash to collect',
    uncollectedHint:
      'If you have not collected this money yet, tap it to show your pickup code at the desk.',
    uncollectedAfterHint:
      'If you did not collect this money, contact the organiser. Tap it for the code that they will ask for.',
    withdrawRest: 'Choose “Withdraw” to get back what you do not spend.',
    leaving: 'Withdraw what is left before you leave. That works only on the site’s Wi-Fi.',
  },
  {
    title: 'Wallet',
    balance: 'Guthaben',
    lastKnown: (time) => `Letztes bekanntes Guthaben (${time})`,
    loading: 'Guthaben wird geladen…',
    unknown: 'Ihr Guthaben ist unbekannt, bis das Zahlungsnetz antwortet. Prüfen Sie das WLAN.',
    storage:
      'Der Speicher dieses Handys ist nicht lesbar, daher können hier Zahlungen fehlen. Laden Sie die Seite neu. Löschen Sie die Browserdaten nicht.',
    pending: 'Ausstehend',
    pendingHint:
      'Zahlen Sie nicht noch einmal. Das Wallet schließt den Vorgang ab, sobald das Netz antwortet.',
    undelivered: 'Ihre letzte Zahlung ist noch nicht beim Empfänger. Lassen Sie die Seite offen.',
    pay: 'Scannen und zahlen',
    payOffline: 'An einer Kasse können Sie auch ohne Verbindung zahlen.',
    voucher: 'Gutschein einlösen',
    scan: 'Karte oder Gutschein scannen',
    receive: 'Aufladen, empfangen',
    recent: 'Letzte Zahlungen',
    history: 'Verlauf',
    withdraw: 'Auszahlen',
    backup: 'Sicherung',
    remove: 'Von diesem Gerät entfernen',
    uncollected: 'Bargeld zum Abholen',
    uncollectedHint:
      'Wenn Sie dieses Geld noch nicht abgeholt haben, tippen Sie darauf und zeigen Sie den Abholcode am Schalter.',
    uncollectedAfterHint:
      'Wenn Sie dieses Geld nicht abgeholt haben, wenden Sie sich an den Veranstalter. Tippen Sie darauf, um den Code dafür zu sehen.',
    withdrawRest: 'Mit „Auszahlen“ bekommen Sie zurück, was Sie nicht ausgeben.',
    leaving: 'Lassen Sie sich den Rest auszahlen, bevor Sie gehen. Das geht nur im WLAN vor Ort.',
  },
);

export function HomeScreen({ view, navigate }: ScreenProps): VNode {
  const t = useText();
  const { committee, refundsOnly, refunds } = useSite();
  const { haveBackup } = useOnboardingText();
  const stages = useStageText();
  const ending = useEnding();
  const hasGateway = committee.gateways.some(({ retired }) => !retired);
  const { withdrawal, sweeps } = view.pending;
  const isShown = view.offline.shown.some(({ key }) => key === view.pending.order?.key);
  const order = isShown ? undefined : view.pending.order;
  const unfinished = [order ?? [], withdrawal ?? [], sweeps].flat();
  const returned = view.entries.filter(({ key }) => view.payouts.get(key)?.stage === 'returned');
  const [firstReturned] = returned;
  const listed = [...unfinished, ...returned, ...view.uncollected];
  const recent = view.entries
    .filter(({ key }) => !listed.some((each) => each.key === key))
    .slice(0, RECENT_ENTRIES);
  const open = (orderKey: string): void => navigate({ screen: 'order', orderKey, origin: 'home' });
  const isEmpty = view.state !== undefined && holdings(view).length === 0;
  const needsTopUp = view.isNew && isEmpty && !ending;
  const isOffline = useConnectionState() === 'offline' || view.freshness === 'stale';
  const canPayOffline = isOffline && view.offline.isSynced && !isEmpty && !ending;
  return (
    <Screen
      title={t.title}
      actions={
        ending && firstReturned ? (
          <Button icon="bank" onClick={() => open(firstReturned.key)}>
            {stages.redirect}
          </Button>
        ) : ending ? (
          <Button icon="bank" onClick={() => navigate({ screen: 'withdraw' })}>
            {t.withdraw}
          </Button>
        ) : (
          <Button
            kind={isEmpty ? 'secondary' : 'primary'}
            icon="scan"
            onClick={() => navigate({ screen: 'scan', isForVoucher: needsTopUp })}
          >
            {needsTopUp ? t.voucher : t.pay}
          </Button>
        )
      }
    >
      <Balance view={view} />
      {canPayOffline && <p class="center explains-offline">{t.payOffline}</p>}
      {needsTopUp && (
        <div class="stack first-top-up">
          <TopUpCode view={view} />
        </div>
      )}
      <BackupReminder view={view} navigate={navigate} />
      {view.storage === 'failed' && <Notice kind="error">{t.storage}</Notice>}
      {returned.length > 0 && (
        <section class="stack" aria-label={stages.returned}>
          <Notice kind="warning">{stages.returnedHint}</Notice>
          <OrderList orders={returned} payouts={view.payouts} isOwed onOpen={open} />
        </section>
      )}
      {ending && (
        <Notice kind="warning">
          <strong>{ending.title}.</strong> {ending.help}
        </Notice>
      )}
      <FrozenNotice view={view} navigate={navigate} />
      {view.undelivered && <Notice kind="warning">{t.undelivered}</Notice>}
      {unfinished.length > 0 && (
        <section class="stack" aria-label={t.pending}>
          {order && !view.state?.frozen && <Notice kind="warning">{t.pendingHint}</Notice>}
          <OrderList orders={unfinished} onOpen={open} />
        </section>
      )}
      <ShownList view={view} onOpen={open} />
      {view.uncollected.length > 0 && (
        <section class="stack" aria-label={t.uncollected}>
          <h2 class="section-title">{t.uncollected}</h2>
          <OrderList orders={view.uncollected} payouts={view.payouts} isOwed onOpen={open} />
          <p class="muted small">{refundsOnly ? t.uncollectedAfterHint : t.uncollectedHint}</p>
        </section>
      )}
      {!refundsOnly && (
        <Button
          kind={isEmpty && !ending && !needsTopUp ? 'primary' : 'secondary'}
          icon="plus"
          onClick={() => navigate({ screen: 'receive' })}
        >
          {t.receive}
        </Button>
      )}
      <RefundTerms
        how={
          hasGateway &&
          !ending &&
          holdings(view).length > 0 &&
          (refunds.deadline ? t.withdrawRest : t.leaving)
        }
      />
      {recent.length > 0 && (
        <section class="stack" aria-label={t.recent}>
          <h2 class="section-title">{t.recent}</h2>
          <OrderList orders={recent} payouts={view.payouts} onOpen={open} />
        </section>
      )}
      <List>
        <Row icon="history" title={t.history} onClick={() => navigate({ screen: 'history' })} />
        {ending && <Row icon="scan" title={t.scan} onClick={() => navigate({ screen: 'scan' })} />}
        {hasGateway && (!ending || firstReturned) && (
          <Row icon="bank" title={t.withdraw} onClick={() => navigate({ screen: 'withdraw' })} />
        )}
        <Row icon="key" title={t.backup} onClick={() => navigate({ screen: 'backup' })} />
        {view.isNew && (
          <Row icon="download" title={haveBackup} onClick={() => navigate({ screen: 'restore' })} />
        )}
        <Row icon="close" title={t.remove} onClick={() => navigate({ screen: 'remove' })} />
      </List>
      <PrivacyNote />
    </Screen>
  );
}

/** Shows every token that the wallet holds, or else the committee's first. */
function Balance({ view }: { view: AccountView }): VNode {
  const { state, freshness } = view;
  const t = useText();
  const format = useFormat();
  if (state === undefined) {
    if (freshness === 'loading') return <Spinner label={t.loading} />;
    return <Notice kind="warning">{t.unknown}</Notice>;
  }
  const owned = holdings(view);
  const nothing = state.balances.slice(0, 1).map(({ token }) => ({ token, amount: 0n }));
  const label =
    freshness === 'current' ? t.balance : t.lastKnown(format.dateTime(state.readMillis));
  return (
    <section class="balance" aria-label={label} aria-live="polite">
      <p class="muted" aria-hidden="true">
        {label}
      </p>
      {(owned.length > 0 ? owned : nothing).map(({ token, amount }, index) => (
        <p key={token.id}>
          <Money amount={amount} token={token} size={index === 0 ? 'large' : undefined} />
        </p>
      ))}
    </section>
  );
}
