import { type SigningKey, equalBytes, formatLink } from '@meshpay/client';
import type { VNode } from 'preact';
import { useEffect, useLayoutEffect, useState } from 'preact/hooks';
import { DefaultBack, RemoveKeyScreen, WalletGate, openLink, useSite } from '../common/index.js';
import { RestoreScreen } from '../common/onboarding/Restore.js';
import { useText } from '../common/text.js';
import { WalletBackupScreen } from './backup.js';
import { FrozenBanner, LazyUnfreezeScreen } from './frozen.js';
import { HistoryScreen } from './history.js';
import { HomeScreen } from './home.js';
import { Lazy } from './lazy.js';
import { routeOfLink } from './link-route.js';
import { HOME, type Route, type ScreenProps, useNavigation } from './navigation.js';
import { OrderScreen } from './order.js';
import { AmountScreen, ConfirmScreen } from './pay.js';
import { ReceiveScreen } from './receive.js';
import { RefundTerms } from './refund-terms.js';
import { useEnding } from './sales-ended.js';
import { BadLinkScreen, CardScanScreen, ScanScreen } from './scan.js';
import { VoucherScreen } from './voucher.js';
import { codeIn, useWaitingLink } from './waiting-link.js';
import { useWalletView } from './wallet-view.js';
import { ConfirmWithdrawal, WithdrawScreen } from './withdraw.js';

const EXPLAINS_FREEZE: readonly Route['screen'][] = ['home', 'unfreeze'];

/** The wallet page. */
export function App(): VNode {
  const [link, clearLink] = useWaitingLink();
  const [backup, setBackup] = useState<Uint8Array>();
  const sweep = ({ seed, publicKey }: SigningKey): void => {
    setBackup(publicKey);
    openLink(formatLink('', { kind: 'voucher', seed }));
  };
  const [isScanningCard, setScanningCard] = useState(false);
  const refund = useEnding() && { terms: <RefundTerms />, onScanCard: () => setScanningCard(true) };

  // A card's page needs no wallet, and its secret stays out of every storage.
  const t = useText();
  const { committee } = useSite();
  const code = link === undefined ? undefined : codeIn(link, committee);
  const [openCard, setOpenCard] = useState<string>();
  const card = link === undefined ? openCard : code?.kind === 'card' ? code.digits : undefined;
  useLayoutEffect(() => {
    setOpenCard(card);
    if (code?.kind === 'card') clearLink();
  }, [link]);
  if (card !== undefined) {
    const close = (): void => setOpenCard(undefined);
    return (
      <Lazy load={() => import('./card.js')} title="MeshPay" failure={t.failed} onBack={close}>
        {({ CardPage }) => <CardPage key={card} code={card} onClose={close} />}
      </Lazy>
    );
  }
  if (isScanningCard) return <CardScanScreen onClose={() => setScanningCard(false)} />;
  return (
    <WalletGate role="wallet" refund={refund} onSweep={sweep}>
      {(key: SigningKey) => (
        <Screens signingKey={key} backup={backup} link={link} clearLink={clearLink} />
      )}
    </WalletGate>
  );
}

function Screens(props: {
  signingKey: SigningKey;
  /** The account of the recovery card whose money the user has chosen to move here. */
  backup: Uint8Array | undefined;
  link: string | undefined;
  clearLink: () => void;
}): VNode {
  const { signingKey, backup, link, clearLink } = props;
  const { committee } = useSite();
  const { route, visit, navigate } = useNavigation();
  const shownOrderKey = route.screen === 'order' ? route.orderKey : undefined;
  const view = useWalletView(signingKey, route.screen === 'receive', shownOrderKey);

  useEffect(() => {
    if (link === undefined) return;
    clearLink();
    const next = routeOfLink(link, committee, signingKey.publicKey);
    const isBackup =
      next.screen === 'voucher' && backup && equalBytes(backup, next.voucher.publicKey);
    // A user who has chosen to redeem a voucher need not confirm it again.
    const isConfirmed = route.screen === 'scan' && route.isForVoucher;
    navigate(next.screen === 'voucher' ? { ...next, isBackup, isConfirmed } : next);
  }, [link]);

  return (
    <DefaultBack.Provider value={route.screen === 'home' ? undefined : () => navigate(HOME)}>
      {!EXPLAINS_FREEZE.includes(route.screen) && <FrozenBanner view={view} navigate={navigate} />}
      <RoutedScreen view={view} navigate={navigate} route={route} visit={visit} />
    </DefaultBack.Provider>
  );
}

function RoutedScreen(props: ScreenProps & { route: Route; visit: number }): VNode {
  const { view, navigate, route, visit } = props;
  const { signingKey } = view;
  const common = { view, navigate };
  switch (route.screen) {
    case 'home':
      return <HomeScreen {...common} />;
    case 'scan':
      return <ScanScreen navigate={navigate} />;
    case 'badLink':
      return <BadLinkScreen problem={route.problem} navigate={navigate} />;
    case 'amount':
      return <AmountScreen key={visit} {...common} payee={route.payee} />;
    case 'confirm':
      return <ConfirmScreen key={visit} {...common} payment={route.payment} />;
    case 'order':
      return (
        <OrderScreen key={visit} {...common} orderKey={route.orderKey} origin={route.origin} />
      );
    case 'receive':
      return <ReceiveScreen {...common} />;
    case 'history':
      return <HistoryScreen {...common} />;
    case 'withdraw':
      return <WithdrawScreen {...common} />;
    case 'correction':
      return (
        <ConfirmWithdrawal
          key={visit}
          {...common}
          draft={route.correction}
          onBack={() => navigate(HOME)}
        />
      );
    case 'voucher':
      return <VoucherScreen key={visit} {...common} {...route} />;
    case 'unfreeze':
      return <LazyUnfreezeScreen key={visit} {...common} />;
    case 'remove':
      return (
        <RemoveKeyScreen
          role="wallet"
          signingKey={signingKey}
          wallet={view.wallet}
          onBackup={view.backup.isMissing ? () => navigate({ screen: 'backup' }) : undefined}
          onBack={() => navigate(HOME)}
        />
      );
    case 'backup':
      return <WalletBackupScreen {...common} savesAtOnce={route.savesAtOnce} />;
    case 'restore': {
      // The gate never replaces a key, and offers to move the backup's money here instead.
      const offer = ({ seed }: SigningKey): void => {
        navigate(HOME);
        openLink(formatLink('', { kind: 'restore', seed }));
      };
      return <RestoreScreen onKey={offer} onBack={() => navigate(HOME)} />;
    }
  }
}
