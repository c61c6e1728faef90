import { formatAddress } from '@meshpay/client';
import type { VNode } from 'preact';
import { useEffect } from 'preact/hooks';
import { Button, Notice, Screen, defineText, useSite } from '../common/index.js';
import { stallRequests } from '../common/stall-name.js';
import { HOME, type Navigate } from './navigation.js';

const useText = defineText(
  'salesEnded',
  {
    ended: 'Sales have ended',
    endedHelp: 'The stalls no longer take payments. Withdraw the money that you have left.',
    over: 'The event is over',
    overHelp: 'You can send the money that you have left to a bank account.',
    noBank:
      'The organiser cannot pay by bank transfer yet. Your money stays in this wallet. Ask the organiser how to get it back.',
    closed: 'This stall is closed',
    closedHelp: 'The organiser has closed this stall, so you cannot pay it.',
    withdraw: 'Withdraw',
    done: 'Done',
  },
  {
    ended: 'Der Verkauf ist beendet',
    endedHelp:
      'Die Stände nehmen keine Zahlungen mehr an. Lassen Sie sich Ihr restliches Guthaben auszahlen.',
    over: 'Die Veranstaltung ist vorbei',
    overHelp: 'Sie können Ihr restliches Guthaben auf ein Bankkonto überweisen lassen.',
    noBank:
      'Der Veranstalter kann noch nicht überweisen. Ihr Geld bleibt in diesem Wallet. Fragen Sie ihn, wie Sie es zurückbekommen.',
    closed: 'Dieser Stand ist geschlossen',
    closedHelp:
      'Der Veranstalter hat diesen Stand geschlossen, daher können Sie hier nicht zahlen.',
    withdraw: 'Auszahlen',
    done: 'Fertig',
  },
);

/** Returns why no stall sells any more, or undefined while they do. */
export function useEnding(): { title: string; help: string } | undefined {
  const t = useText();
  const { salesEnded, refundsOnly, cashOnly } = useSite();
  if (refundsOnly) return { title: t.over, help: cashOnly ? t.noBank : t.overHelp };
  return salesEnded ? { title: t.ended, help: t.endedHelp } : undefined;
}

/** Whether the payee is a stall that no longer sells. The list is read again, since it may be old. */
export function useIsClosedStall(payee: Uint8Array): boolean {
  const { stalls, closedStalls } = useSite();
  const hasEnded = useEnding() !== undefined;
  useEffect(() => stallRequests.set(stallRequests.value + 1), []);
  return (
    closedStalls.includes(formatAddress(payee)) || (hasEnded && stalls.nameOf(payee) !== undefined)
  );
}

export function ClosedStallScreen({ navigate }: { navigate: Navigate }): VNode {
  const t = useText();
  const home = (): void => navigate(HOME);
  const ending = useEnding();
  return ending ? (
    <Screen
      title={ending.title}
      onBack={home}
      actions={
        <Button icon="bank" onClick={() => navigate({ screen: 'withdraw' })}>
          {t.withdraw}
        </Button>
      }
    >
      <Notice kind="warning">{ending.help}</Notice>
    </Screen>
  ) : (
    <Screen title={t.closed} onBack={home} actions={<Button onClick={home}>{t.done}</Button>}>
      <Notice kind="warning">{t.closedHelp}</Notice>
    </Screen>
  );
}
