import type { VNode } from 'preact';
import { Banner, Button, Notice, defineText, useSite } from '../common/index.js';
import { ConditionNotice } from './failure.js';
import { Lazy } from './lazy.js';
import { HOME, type ScreenProps } from './navigation.js';

const useText = defineText(
  'frozen',
  {
    frozen:
      'This wallet is frozen, because two devices paid from it at the same time. It can pay again once you unfreeze it.',
    banner: 'Your wallet is frozen and cannot pay.',
    details: 'What to do',
    unfreezing: 'Unfreezing has not finished yet. The wallet keeps trying while this page is open.',
    unfreeze: 'Unfreeze wallet',
    loadFailed: 'This screen could not be loaded. Check the Wi-Fi, and reload the page.',
  },
  {
    frozen:
      'Dieses Wallet ist gesperrt, weil zwei Geräte gleichzeitig damit bezahlt haben. Nach dem Entsperren können Sie wieder zahlen.',
    banner: 'Ihr Wallet ist gesperrt und kann nicht zahlen.',
    details: 'Was tun?',
    unfreezing:
      'Das Entsperren ist noch nicht abgeschlossen. Das Wallet versucht es weiter, solange die Seite offen ist.',
    unfreeze: 'Wallet entsperren',
    loadFailed:
      'Diese Ansicht konnte nicht geladen werden. Prüfen Sie das WLAN und laden Sie die Seite neu.',
  },
);

/** Says that the wallet is frozen or being unfrozen, and offers to unfreeze it if the site allows that. */
export function FrozenNotice({ view, navigate }: ScreenProps): VNode | null {
  const t = useText();
  const { requiresEpochs } = useSite().committee;
  const { unfreezing } = view.pending;
  if (!view.state?.frozen)
    return unfreezing ? <Notice kind="warning">{t.unfreezing}</Notice> : null;
  if (!requiresEpochs) return <ConditionNotice failure="frozen" />;
  return (
    <>
      <Notice kind={unfreezing ? 'warning' : 'error'}>
        {unfreezing ? t.unfreezing : t.frozen}
      </Notice>
      <Button kind="secondary" onClick={() => navigate({ screen: 'unfreeze' })}>
        {t.unfreeze}
      </Button>
    </>
  );
}

/** The short form for the other screens. It leads to the home screen, which has the explanation. */
export function FrozenBanner({ view, navigate }: ScreenProps): VNode | null {
  const t = useText();
  if (!view.state?.frozen) return null;
  return (
    <Banner action={t.details} onClick={() => navigate(HOME)}>
      {t.banner}
    </Banner>
  );
}

export function LazyUnfreezeScreen(props: ScreenProps): VNode {
  const t = useText();
  return (
    <Lazy
      load={() => import('./unfreeze.js')}
      title={t.unfreeze}
      failure={t.loadFailed}
      onBack={() => props.navigate(HOME)}
    >
      {({ UnfreezeScreen }) => <UnfreezeScreen {...props} />}
    </Lazy>
  );
}
