// The page of a card's holder. It may run on a borrowed phone, so it stores nothing, and it opens
// or creates a wallet only to move the money there.
import { formatAddress, type Token } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { isCrewCard } from '../common/crew-card.js';
import {
  Button,
  Card,
  Facts,
  List,
  Money,
  Notice,
  Row,
  Screen,
  Spinner,
  WalletGate,
  useFormat,
  useResume,
  useSite,
} from '../common/index.js';
import { type CardHistory, type CardPayment, type Reply, requestHistory } from './visitor-api.js';
import { DonationScreen, MoveScreen, PayoutScreen } from './card-move.js';
import { useCardText, useProblem } from './card-text.js';
import { useDonationText } from './donation-text.js';
import { useStageText } from './payout-progress.js';
import { RefundTerms } from './refund-terms.js';

const INCOMING: readonly CardPayment['kind'][] = ['refund', 'top-up', 'received'];

export function CardPage({ code, onClose }: { code: string; onClose: () => void }): VNode {
  const t = useCardText();
  const stages = useStageText();
  const { committee, desk, salesEnded, refundsOnly, cashOnly, donations } = useSite();
  const donation = useDonationText();
  const [reply, setReply] = useState<Reply<CardHistory>>();
  // The card as it was when the holder chose to move its money; later replies must not end that.
  const [moving, setMoving] = useState<{
    card: CardHistory;
    to: 'phone' | 'bank' | 'organiser';
    returned?: CardPayment;
  }>();
  const problem = useProblem(reply);
  const load = (): Promise<void> => requestHistory(code).then(setReply);
  useResume(load);

  const card = moving?.card ?? (reply?.kind === 'ok' ? reply.value : undefined);
  const token = committee.tokens.find(({ symbol }) => symbol === card?.token);
  const close = (
    <Button kind="quiet" onClick={onClose}>
      {t.close}
    </Button>
  );
  if (!card || !token) {
    const actions = (
      <>
        {problem && <Button onClick={load}>{t.retry}</Button>}
        {close}
      </>
    );
    return (
      <Screen title={t.title} onBack={onClose} actions={actions}>
        {problem ? <Notice kind="error">{problem}</Notice> : <Spinner />}
      </Screen>
    );
  }
  if (moving) {
    const back = (): void => {
      setMoving(undefined);
      setReply(undefined);
      void load();
    };
    if (moving.to === 'organiser')
      return <DonationScreen code={code} card={card} token={token} onBack={back} />;
    if (moving.to === 'bank')
      return (
        <PayoutScreen
          code={code}
          card={card}
          token={token}
          returned={moving.returned}
          onBack={back}
        />
      );
    const leave = (
      <Button kind="quiet" onClick={back}>
        {t.backToCard}
      </Button>
    );
    return (
      <WalletGate role="wallet" extra={leave}>
        {({ publicKey }) => (
          <MoveScreen
            code={code}
            card={card}
            token={token}
            address={formatAddress(publicKey)}
            onBack={back}
            onDone={onClose}
          />
        )}
      </WalletGate>
    );
  }

  const balance = BigInt(card.balanceUnits);
  const isCrew = isCrewCard(card.serial);
  const hasMoney = !isCrew && card.state === 'active' && balance > 0n;
  const returned = card.payments.find(
    ({ withdrawal }) => withdrawal?.stage === 'returned' && card.state === 'active',
  );
  const actions = (
    <>
      {returned && (
        <Button icon="bank" onClick={() => setMoving({ card, to: 'bank', returned })}>
          {stages.redirect}
        </Button>
      )}
      {hasMoney && (salesEnded || refundsOnly) && !cashOnly && (
        <Button icon="bank" onClick={() => setMoving({ card, to: 'bank' })}>
          {t.toBank}
        </Button>
      )}
      {hasMoney && (
        <Button kind="secondary" onClick={() => setMoving({ card, to: 'phone' })}>
          {t.move}
        </Button>
      )}
      {close}
    </>
  );
  const serial = <span class="mono">{card.serial.replace(/\d{4}(?=\d)/g, '$& ')}</span>;
  return (
    <Screen title={t.title} onBack={onClose} actions={actions}>
      {card.state !== 'active' && <Notice kind="error">{t[card.state]}</Notice>}
      {returned && <Notice kind="warning">{stages.returnedHint}</Notice>}
      <Card>
        <div class="stack">
          <p class="center">
            <Money amount={balance} token={token} size="large" />
          </p>
          <Facts rows={[[t.serial, serial]]} />
        </div>
      </Card>
      {hasMoney && refundsOnly && cashOnly && <Notice kind="warning">{t.noBank}</Notice>}
      {isCrew ? <Notice>{t.crew}</Notice> : <RefundTerms how={hasMoney && desk && t.atDesk} />}
      {hasMoney && donations && (
        <List>
          <Row
            icon="send"
            title={donation.rest}
            onClick={() => setMoving({ card, to: 'organiser' })}
          />
        </List>
      )}
      <h2>{t.history}</h2>
      {card.payments.length === 0 ? (
        <p class="muted">{t.empty}</p>
      ) : (
        <List>
          {card.payments.map((payment) => (
            <PaymentRow
              payment={payment}
              token={token}
              keptTitle={isCrew ? t.takenBack : donation.donation}
            />
          ))}
        </List>
      )}
      <p class="center muted small">{t.notKept}</p>
    </Screen>
  );
}

function PaymentRow(props: { payment: CardPayment; token: Token; keptTitle: string }): VNode {
  const { payment, token } = props;
  const t = useCardText();
  const stages = useStageText();
  const format = useFormat();
  const { kind, units, atMillis, stall = '', byBank, withdrawal, kept } = payment;
  // The gateway of an earlier version does not say what has become of a withdrawal.
  const stage = kind === 'cash-out' && (withdrawal?.stage ?? 'unknown');
  const titles = {
    payment: t.to(stall),
    refund: t.refund(stall),
    'top-up': t.topUp,
    'cash-out': byBank ? t.bankOut : t.cashOut,
    sent: t.sent,
    received: t.received,
  };
  const amount = INCOMING.includes(kind) ? BigInt(units) : -BigInt(units);
  const money = <Money amount={amount} token={token} signed />;
  return (
    <Row
      title={kept ? props.keptTitle : titles[kind]}
      detail={
        <>
          {stage && !(kept && stage === 'paid') && <strong>{stages[stage]} · </strong>}
          {format.dateTime(atMillis)}
        </>
      }
      end={stage === 'voided' ? <s>{money}</s> : money}
    />
  );
}
