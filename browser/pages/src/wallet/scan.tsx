import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Button, Notice, Scanner, Screen, defineText, openLink, useSite } from '../common/index.js';
import { useOnboardingText } from '../common/onboarding/text.js';
import { HOME, type LinkProblem, type Navigate } from './navigation.js';
import { codeIn } from './waiting-link.js';

const useText = defineText(
  'scan',
  {
    title: 'Scan a code',
    badTitle: 'Cannot use this code',
    again: 'Scan again',
    unreadable:
      'This is not a MeshPay code, or it is damaged. Scan it again, or ask for a new one.',
    unknownToken: 'This code asks for a currency that is not used here. Ask for a new code.',
    forStaff: 'This code sets up a till or a desk. Open it with the phone’s camera app instead.',
    forTill: 'This is a payment code from another phone. Only a till can scan it.',
    otherWallet: 'This code corrects the top-up of another wallet. Tell the cashier.',
    ownAddress: 'This is your own code. Scan the code of the person or stall you want to pay.',
  },
  {
    title: 'Code scannen',
    badTitle: 'Code nicht verwendbar',
    again: 'Erneut scannen',
    unreadable:
      'Das ist kein MeshPay-Code, oder er ist beschädigt. Scannen Sie ihn erneut oder bitten Sie um einen neuen.',
    unknownToken:
      'Dieser Code verlangt eine Währung, die es hier nicht gibt. Bitten Sie um einen neuen Code.',
    forStaff:
      'Dieser Code richtet eine Kasse oder einen Schalter ein. Öffnen Sie ihn mit der Kamera-App.',
    forTill: 'Das ist ein Zahlungscode eines anderen Handys. Nur eine Kasse kann ihn scannen.',
    otherWallet:
      'Dieser Code korrigiert die Aufladung eines anderen Wallets. Sagen Sie das am Schalter.',
    ownAddress: 'Das ist Ihr eigener Code. Scannen Sie den Code des Empfängers.',
  },
);

export function ScanScreen({ navigate }: { navigate: Navigate }): VNode {
  const t = useText();
  return (
    <Screen title={t.title} onBack={() => navigate(HOME)}>
      <Scanner onScan={openLink} />
    </Screen>
  );
}

/** Scans whatever holds money, on a phone that has no wallet. */
export function CardScanScreen({ onClose }: { onClose: () => void }): VNode {
  const t = useOnboardingText();
  const { committee } = useSite();
  const [isRefused, setRefused] = useState(false);
  const open = (text: string): void => {
    const kind = codeIn(text, committee)?.kind;
    if (kind !== 'card' && kind !== 'restore' && kind !== 'voucher') return setRefused(true);
    openLink(text);
    onClose();
  };
  return (
    <Screen
      title={t.scanPaymentCard}
      onBack={onClose}
      actions={isRefused && <Notice kind="error">{t.notAPaymentCard}</Notice>}
    >
      <Scanner onScan={open} />
    </Screen>
  );
}

export function BadLinkScreen(props: { problem: LinkProblem; navigate: Navigate }): VNode {
  const { problem, navigate } = props;
  const t = useText();
  return (
    <Screen
      title={t.badTitle}
      onBack={() => navigate(HOME)}
      actions={
        <Button icon="scan" onClick={() => navigate({ screen: 'scan' })}>
          {t.again}
        </Button>
      }
    >
      <Notice kind="error">{t[problem]}</Notice>
    </Screen>
  );
}
