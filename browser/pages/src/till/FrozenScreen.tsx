import type { SigningKey } from '@meshpay/client';
import type { VNode } from 'preact';
import { Button, Notice, Screen, useSite } from '../common/index.js';
import { LazyUnfreezeScreen } from '../wallet/frozen.js';
import { useWalletView } from '../wallet/wallet-view.js';
import { useLoginText } from './login-text.js';
import { useText } from './text.js';

/** Explains a frozen account, and who can unfreeze it. */
export function FrozenScreen(props: {
  isCustodial: boolean;
  onUnfreeze?: () => void;
  onBack: () => void;
}): VNode {
  const t = { ...useText(), ...useLoginText() };
  const { requiresEpochs } = useSite().committee;
  const onUnfreeze = requiresEpochs ? props.onUnfreeze : undefined;
  const advice = requiresEpochs ? t.frozenWatchOnly : t.frozenAskOperator;
  return (
    <Screen
      title={t.frozenTitle}
      onBack={props.onBack}
      actions={onUnfreeze && <Button onClick={onUnfreeze}>{t.unfreeze}</Button>}
    >
      <Notice kind="error">{t.frozenHelp}</Notice>
      {!onUnfreeze && <p>{props.isCustodial ? t.frozenCustodial : advice}</p>}
    </Screen>
  );
}

/** The wallet's own screen for unfreezing. It shares the till's store, as a second tab would. */
export function UnfreezeStall(props: {
  signingKey: SigningKey;
  onTopUp: () => void;
  onClose: () => void;
}): VNode {
  const view = useWalletView(props.signingKey, false);
  return (
    <LazyUnfreezeScreen
      view={view}
      navigate={({ screen }) => (screen === 'receive' ? props.onTopUp() : props.onClose())}
    />
  );
}
