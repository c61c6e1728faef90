import { type Account, type SigningKey, Wallet, equalBytes } from '@meshpay/client';
import type { VNode } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import {
  Announce,
  BackupScreen,
  Button,
  DefaultBack,
  Notice,
  RemoveKeyScreen,
  Screen,
  Spinner,
  useFormat,
  useLink,
  useOnline,
  useResume,
  useSite,
  useVisible,
} from '../common/index.js';
import { useConnectionState } from '../common/connection.js';
import { CounterScreen, useCounterWarnings, useProducts } from './CounterScreen.js';
import { FrozenScreen, UnfreezeStall } from './FrozenScreen.js';
import { OpenSalesScreen } from './OpenSalesScreen.js';
import { PaymentScreen } from './PaymentScreen.js';
import { ReturnOutcomeScreen } from './ReturnScreen.js';
import { SaleScreen, isPaidLate } from './SaleScreen.js';
import { StallScreen } from './StallScreen.js';
import { type Condition, StatusBar } from './StatusBar.js';
import { TakingsScreen } from './TakingsScreen.js';
import { stallOf } from './WatchSetup.js';
import { Arrivals } from './arrivals.js';
import { EMPTY_BASKET } from './basket.js';
import { businessDays } from './business-day.js';
import { Checkout } from './checkout.js';
import { enableChime, playChime } from './chime.js';
import { DraftStore } from './draft-store.js';
import { type SaleState, isCancelled } from './ledger.js';
import { useLoginText } from './login-text.js';
import { useSaleText } from './sale-text.js';
import type { Search } from './search.js';
import type { TillSession } from './session.js';
import { useText } from './text.js';
import { TillModel } from './till-model.js';
import { useWakeLock } from './wake-lock.js';

/** A shorter backlog loads before anyone could read about it. */
const BACKLOG_SHOWN_MIN = 20;
/** How often a payment with an unknown outcome is asked about. */
const RESUME_INTERVAL_MILLIS = 2000;

type View =
  | {
      readonly name: 'counter' | 'sales' | 'refunds' | 'takings' | 'stall' | 'sticker';
      readonly day?: string;
      readonly search?: Search;
    }
  | { readonly name: 'backup' | 'remove' | 'frozen' | 'unfreeze' }
  | { readonly name: 'return'; readonly orderId: string }
  | { readonly name: 'sale'; readonly orderId: string; readonly isNew: boolean }
  | { readonly name: 'payment'; readonly key: string; readonly from: View };

interface TillProps {
  account: Account;
  /** Present if the terminal holds the key. */
  signingKey?: SigningKey;
  /** Present if the terminal has a login. */
  session?: TillSession;
  /** Present if the terminal holds no key. */
  onStopWatching?: () => Promise<void>;
}

/** Runs the till for one stall: keeps its model up to date and the screen on. */
export function Till(props: TillProps): VNode {
  const t = useText();
  const { committee } = useSite();
  const [, setRevision] = useState(0);
  const redraw = (): void => setRevision((old) => old + 1);
  const model = useMemo(
    () =>
      new TillModel(props.account, redraw, (millis) =>
        businessDays(props.session?.login.accounting)(millis),
      ),
    [props.account, props.session],
  );
  const checkout = useMemo(
    () => new Checkout(model, props.session, redraw),
    [model, props.session],
  );
  const drafts = useMemo(() => new DraftStore(props.account, redraw), [props.account]);
  useEffect(() => void drafts.load(), [drafts]);
  const isActive = [useVisible(), useOnline()].every(Boolean);
  useResume(() => void model.load());
  useEffect(() => (isActive ? model.watch() : undefined), [model, isActive]);
  useEffect(() => {
    if (!isActive) return undefined;
    const timer = setInterval(() => void checkout.resume(), RESUME_INTERVAL_MILLIS);
    return () => clearInterval(timer);
  }, [checkout, isActive]);
  useWakeLock();
  useEffect(() => {
    // Safari on iOS sends no click for a tap beside a control (MDN, "Element: click event").
    const events = ['click', 'touchend', 'keydown'];
    for (const type of events) addEventListener(type, enableChime);
    return () => events.forEach((type) => removeEventListener(type, enableChime));
  }, []);

  const [link, clearLink] = useLink();
  // The onboarding handles restore links on a terminal with a key.
  const isLinkMine = link !== undefined && !(model.canRefund && link.startsWith('restore='));
  const linked = isLinkMine ? stallOf(link, committee) : undefined;
  const isSameStall = linked !== undefined && equalBytes(linked, props.account.publicKey);
  useEffect(() => {
    if (isSameStall) clearLink();
  }, [isSameStall]);

  const reload = (): Promise<void> => model.load();
  if (!model.isLoaded || !drafts.isLoaded)
    return <LoadingScreen hasFailed={model.hasStorageFailed} onRetry={reload} />;
  if (isLinkMine && !isSameStall) {
    return (
      <Screen title={t.linkIgnored} actions={<Button onClick={clearLink}>{t.backToTill}</Button>}>
        <p>{t.linkIgnoredHelp}</p>
      </Screen>
    );
  }
  return <Screens {...props} {...{ model, checkout, drafts }} />;
}

export function LoadingScreen(props: { hasFailed: boolean; onRetry: () => Promise<void> }): VNode {
  const t = useText();
  const retry = props.hasFailed && <Button onClick={props.onRetry}>{t.retry}</Button>;
  return (
    <Screen title={t.till} actions={retry}>
      {props.hasFailed ? <Notice kind="error">{t.storageFailed}</Notice> : <Spinner />}
    </Screen>
  );
}

function Screens(
  props: TillProps & { model: TillModel; checkout: Checkout; drafts: DraftStore },
): VNode {
  const { model, checkout, drafts, signingKey, session, onStopWatching } = props;
  const t = { ...useText(), ...useLoginText(), ...useSaleText() };
  const { sales, payments } = model.ledger;
  const open = sales.filter(({ isOpen }) => isOpen);
  const [view, show] = useState<View>(open.length > 0 ? { name: 'sales' } : { name: 'counter' });
  const announcement = usePaidSignal(open, view.name === 'sale' ? view.orderId : undefined);
  const completeness = useOnline() ? model.completeness : 'unknown';
  const home = (): void => show({ name: 'counter' });
  const showStall = (): void => show({ name: 'stall' });
  const showReturn = (orderId: string): void => show({ name: 'return', orderId });
  const showPayment = (key: string): void => show({ name: 'payment', key, from: view });
  const unconfirmed = session && payments.find((each) => session.unconfirmedRefundOf(each));
  const unseenReturn = session?.returns[0];
  const products = useProducts(model, session);
  const warnings = useCounterWarnings(model, session, drafts.draft.basket);
  const isOffline = useConnectionState() === 'offline';
  const state = sales.find(
    ({ sale }) => view.name === 'sale' && sale.request.orderId === view.orderId,
  );
  // A payment that needs no attention appears above the product buttons, so that no tap is lost.
  const isPlainlyPaid =
    state?.status === 'paid' &&
    state.surplus.length === 0 &&
    !isPaidLate(state) &&
    checkout.collectedFor(state.sale.request.orderId).length === 0;
  const paid =
    isPlainlyPaid && products.length > 0 && !session?.login.salesEnded ? state : undefined;

  function screen(): VNode | undefined {
    switch (view.name) {
      case 'counter':
        return undefined;
      case 'return': {
        const intent = session?.returns.find(({ orderId }) => orderId === view.orderId);
        return (
          session &&
          intent && <ReturnOutcomeScreen session={session} intent={intent} onBack={home} />
        );
      }
      case 'sales':
        return (
          <OpenSalesScreen
            open={open}
            completeness={completeness}
            onSale={(orderId) => show({ name: 'sale', orderId, isNew: false })}
            onBack={home}
          />
        );
      case 'sale': {
        if (paid) return undefined;
        // Another tab has cancelled it, so the gateway would refund its payment.
        if (state?.status === 'waiting' && isCancelled(state.sale)) return undefined;
        const close = (shown: SaleState): Promise<void> => checkout.close(shown).then(home);
        // Going back from a new code means correcting it, which cancels the sale.
        const back = (): void => {
          if (!view.isNew) return show({ name: 'sales' });
          if (state?.status !== 'waiting') return home();
          const { token, amount, reference } = state.sale.request;
          const basket = state.sale.basket ?? {
            ...EMPTY_BASKET,
            keypad: amount,
            description: reference,
          };
          drafts.edit(({ tab }) => ({ basket, token, tab, hasKeypad: basket.keypad > 0n }));
          void close(state);
        };
        return (
          state && (
            <SaleScreen
              state={state}
              checkout={checkout}
              completeness={completeness}
              areCardsPaused={session?.isGatewayDown === true}
              onClose={close}
              onPayment={showPayment}
              onKeepOpen={home}
              onBack={back}
            />
          )
        );
      }
      case 'refunds':
      case 'takings':
        return (
          <TakingsScreen
            model={model}
            session={session}
            completeness={completeness}
            day={view.day}
            search={view.search}
            isForRefund={view.name === 'refunds'}
            onDay={(day) => show({ name: 'takings', day })}
            onSearch={(search) => show({ ...view, search })}
            onPayment={showPayment}
            onBack={home}
          />
        );
      case 'payment': {
        const payment = payments.find(({ entry }) => entry.key === view.key);
        return (
          payment && (
            <PaymentScreen
              model={model}
              session={session}
              payment={payment}
              onBack={() => show(view.from)}
            />
          )
        );
      }
      case 'stall':
      case 'sticker':
        return (
          <StallScreen
            initialPage={view.name === 'sticker' ? 'sticker' : undefined}
            stall={model.account.publicKey}
            readKey={model.account.readKey}
            login={session?.login}
            onBackup={signingKey && (() => show({ name: 'backup' }))}
            onRemoveKey={signingKey && (() => show({ name: 'remove' }))}
            onStopWatching={onStopWatching}
            onBack={home}
          />
        );
      case 'backup':
        return (
          signingKey && <BackupScreen role="till" signingKey={signingKey} onBack={showStall} />
        );
      case 'remove': {
        const wallet = model.account;
        return signingKey && wallet instanceof Wallet ? (
          <RemoveKeyScreen role="till" signingKey={signingKey} wallet={wallet} onBack={showStall} />
        ) : undefined;
      }
      case 'frozen':
        return (
          <FrozenScreen
            isCustodial={session !== undefined}
            onUnfreeze={signingKey && (() => show({ name: 'unfreeze' }))}
            onBack={home}
          />
        );
      case 'unfreeze': {
        const leave = (next: View) => (): void => {
          void model.refresh();
          show(next);
        };
        return (
          signingKey && (
            <UnfreezeStall
              signingKey={signingKey}
              onTopUp={leave({ name: 'sticker' })}
              onClose={leave({ name: 'counter' })}
            />
          )
        );
      }
    }
  }

  const inner = screen();

  function conditions(): Condition[] {
    const found: Condition[] = [];
    const offer = (text: string, label: string, run: () => void): void => {
      found.push({ text, action: { label, run } });
    };
    if (model.hasStorageFailed) found.push({ text: t.storageFailed });
    if (model.isFrozen && view.name !== 'frozen' && view.name !== 'unfreeze') {
      offer(t.frozenBanner, t.frozenAction, () => show({ name: 'frozen' }));
    }
    if (unconfirmed && view.name !== 'payment' && view.name !== 'sale') {
      offer(t.unconfirmedBanner, t.unconfirmedAction, () => showPayment(unconfirmed.entry.key));
    }
    if (unseenReturn && view.name !== 'return' && view.name !== 'sale') {
      offer(t.returnBanner, t.unconfirmedAction, () => showReturn(unseenReturn.orderId));
    }
    // Android does not rejoin a Wi-Fi without internet by itself (AOSP, `ClientModeImpl`).
    if (isOffline) found.push({ text: t.offline });
    return inner ? found : [...found, ...warnings.map((text) => ({ text }))];
  }

  return (
    <DefaultBack.Provider value={view.name === 'counter' ? undefined : home}>
      <StatusBar conditions={conditions()} />
      {inner ?? (
        <CounterScreen
          session={session}
          model={model}
          checkout={checkout}
          products={products}
          open={open}
          paid={paid}
          drafts={drafts}
          onReturn={showReturn}
          onSale={(orderId) => show({ name: 'sale', orderId, isNew: true })}
          onShow={(name) => show({ name })}
        />
      )}
      {model.backlogCount > BACKLOG_SHOWN_MIN && (
        <p class="till-arrival till-backlog no-print">{t.backlog(model.backlogCount)}</p>
      )}
      <Arrivals payments={model.arrivals} isPaused={view.name === 'sale'} />
      <Announce>{announcement}</Announce>
    </DefaultBack.Provider>
  );
}

/**
 * Chimes once for each sale that becomes paid, and returns the text for screen readers. The chime
 * waits while another sale is on screen, where it would be taken for that customer's payment.
 */
function usePaidSignal(open: readonly SaleState[], shownOrderId: string | undefined): string {
  const t = useText();
  const f = useFormat();
  const paid = open.filter(({ status }) => status === 'paid').map(({ sale }) => sale.request);
  const signalled = useRef(new Set(paid.map(({ orderId }) => orderId))).current;
  const [announcement, setAnnouncement] = useState('');
  useEffect(() => {
    const fresh = paid.filter(
      ({ orderId }) => !signalled.has(orderId) && (shownOrderId ?? orderId) === orderId,
    );
    if (fresh.length === 0) return;
    for (const { orderId } of fresh) signalled.add(orderId);
    playChime();
    // The sale's own screen announces itself.
    const amounts = fresh.map(({ amount, token }) => f.money(amount, token)).join(', ');
    setAnnouncement(shownOrderId === undefined ? t.salePaid(amounts) : '');
  });
  useEffect(
    () => setAnnouncement((old) => (shownOrderId === undefined ? old : '')),
    [shownOrderId],
  );
  return announcement;
}
