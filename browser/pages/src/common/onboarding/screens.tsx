import type { ComponentChildren, VNode } from 'preact';
import { useSite } from '../site.js';
import type { Role } from '../storage/key-store.js';
import { useText } from '../text.js';
import { Button, CopyButton } from '../ui/Button.js';
import { Notice } from '../ui/feedback.js';
import { Icon } from '../ui/Icon.js';
import { Card } from '../ui/layout.js';
import { Address } from '../ui/Party.js';
import { Screen } from '../ui/Screen.js';
import { useOnboardingText } from './text.js';
import { isInAppBrowser } from './web-view.js';

type Action = () => unknown;

export interface RefundOffer {
  readonly terms: VNode;
  readonly onScanCard: Action;
}

export function Welcome(props: {
  role: Role;
  linkWaiting: boolean;
  refund: RefundOffer | undefined;
  extra: ComponentChildren;
  onCreate: Action;
  onRestore: Action;
}): VNode {
  const t = useOnboardingText();
  const isInApp = isInAppBrowser();
  const { refund } = props;
  const topic = refund ? 'over' : props.role;
  // After the event, a wallet that takes a card's money has no desk and no stall to introduce.
  const hasIntro = !useSite().refundsOnly || topic !== 'wallet';
  const actions = (
    <>
      {refund ? (
        <Button key="scan" icon="scan" onClick={refund.onScanCard}>
          {t.scanPaymentCard}
        </Button>
      ) : (
        <Button key="create" kind={isInApp ? 'secondary' : 'primary'} onClick={props.onCreate}>
          {t.create}
        </Button>
      )}
      <Button kind="secondary" onClick={props.onRestore}>
        {t.haveBackup}
      </Button>
      {/* A voucher can be paid out only through a wallet. */}
      {refund && (
        <Button kind="quiet" onClick={props.onCreate}>
          {t.create}
        </Button>
      )}
      {props.extra}
    </>
  );
  return (
    <Screen title={hasIntro ? t[`${topic}Title`] : t.create} actions={actions}>
      {isInApp && (
        <>
          <Notice kind="warning">{t.webView}</Notice>
          <CopyButton text={location.origin + location.pathname} label={t.copyPage} />
        </>
      )}
      {props.linkWaiting && <Notice>{t.linkWaiting}</Notice>}
      {!refund && (
        <span class="hero-mark">
          <Icon name={props.role === 'till' ? 'receive' : 'scan'} />
        </span>
      )}
      {hasIntro && <p class="hero-text">{t[`${topic}Intro`]}</p>}
      {refund?.terms}
      <p class="center muted small">{t.usedBefore}</p>
    </Screen>
  );
}

/** Anyone can print a restore link, so the user must confirm that the key is their own. */
export function ConfirmRestore(props: {
  address: Uint8Array;
  onRestore: Action;
  onCancel: Action;
}): VNode {
  const t = useOnboardingText();
  const actions = (
    <>
      <Button onClick={props.onRestore}>{t.restore}</Button>
      <Button kind="quiet" onClick={props.onCancel}>
        {t.cancel}
      </Button>
    </>
  );
  return (
    <Screen title={t.confirmTitle} actions={actions}>
      <Card>
        <Address address={props.address} />
      </Card>
      <Notice kind="warning">{t.confirmWarning}</Notice>
    </Screen>
  );
}

export function KeyConflict({ onKeep, onSweep }: { onKeep: Action; onSweep?: Action }): VNode {
  const t = useOnboardingText();
  const actions = (
    <>
      <Button onClick={onKeep}>{t.keep}</Button>
      {onSweep && (
        <Button kind="secondary" onClick={onSweep}>
          {t.sweep}
        </Button>
      )}
    </>
  );
  return (
    <Screen title={t.conflictTitle} actions={actions}>
      <Notice kind="warning">{t.conflict}</Notice>
      <p>{t.conflictHelp}</p>
    </Screen>
  );
}

export function DamagedLink({ onClose }: { onClose: Action }): VNode {
  const t = useOnboardingText();
  return (
    <Screen
      title={t.restoreTitle}
      actions={<Button onClick={onClose}>{useText().continue}</Button>}
    >
      <Notice kind="error">{t.notACard}</Notice>
    </Screen>
  );
}

/** Offers no way to create a wallet, because the storage may hold one. */
export function StorageFailure({ reason, onRetry }: { reason: string; onRetry: Action }): VNode {
  const t = useOnboardingText();
  return (
    <Screen title={t.storageTitle} actions={<Button onClick={onRetry}>{useText().retry}</Button>}>
      <Notice kind="error">{t.storage}</Notice>
      <p>{t.storageHelp}</p>
      <p class="muted small mono" lang="en">
        {reason}
      </p>
    </Screen>
  );
}
