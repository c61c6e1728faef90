import { formatLink, parseAddress, type Token } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { isCrewCard } from '../common/crew-card.js';
import {
  Button,
  Card,
  Facts,
  type IconName,
  Keypad,
  List,
  Money,
  Notice,
  Row,
  Screen,
  WriteTagButton,
  useFormat,
} from '../common/index.js';
import { type CardChange, type Holder, newKey, type Transaction } from './api.js';
import { CardChangeScreen } from './card-changes.js';
import { isProven, ProofScreen } from './card-holder.js';
import { useCardText } from './card-text.js';
import { CardName, ConfirmScreen, formatSerial } from './confirm.js';
import { CorrectionScreen } from './correction.js';
import { QueryScreen, useQuery } from './query.js';
import type { Session, Start } from './session.js';
import { useText } from './text.js';
import { VisitorScreen, WithdrawalList } from './visitor.js';

type Step = Readonly<
  | { name: 'menu' | 'topUp' | 'cashOut' | CardChange['kind'] }
  | { name: 'correction'; topUp?: string }
  | { name: 'confirm'; draft: Transaction }
>;

const MENU: Step = { name: 'menu' };

/** These steps take nothing from the holder. */
const WITHOUT_PROOF: readonly Step['name'][] = ['menu', 'topUp', 'CARD_BLOCK'];

/** Shows a card, and leads to everything that the desk can do with it. */
export function CardScreen(props: {
  session: Session;
  holder: Holder;
  /** The key of a top-up to correct. */
  topUp?: string;
  start: Start;
  onBack: () => void;
}): VNode {
  const { session, start, topUp, onBack } = props;
  const { token } = session;
  const t = useCardText();
  const query = useQuery(() => session.api.card(props.holder));
  const [holder, setHolder] = useState(props.holder);
  const [step, setStep] = useState<Step>(topUp ? { name: 'correction', topUp } : MENU);
  if (query.reply?.kind !== 'ok')
    return <QueryScreen title={t.card} query={query} onBack={onBack} />;
  const card = query.reply.value;
  const { serial, address, state, balanceUnits, sequenceNumber } = card;
  const common = { session, start, onBack: () => setStep(MENU) };
  const confirmCashOut = (units: bigint, sequenceNumber: bigint): void =>
    setStep({
      name: 'confirm',
      draft: { kind: 'CASH_OUT', key: newKey(), address, serial, units, sequenceNumber },
    });
  const startProven: Start = {
    ...start,
    run: (operation, isNew) =>
      start.run(operation.kind === 'CLOSE_SHIFT' ? operation : { ...operation, holder }, isNew),
  };

  if (!WITHOUT_PROOF.includes(step.name) && !isProven(holder, card))
    return <ProofScreen {...common} holder={holder} card={card} onProven={setHolder} />;
  switch (step.name) {
    case 'menu':
      break;
    case 'topUp':
      return (
        <VisitorScreen
          {...common}
          code={{ address: parseAddress(address), serial }}
          onCorrect={(_, key) => setStep({ name: 'correction', topUp: key })}
        />
      );
    case 'confirm':
      return (
        <ConfirmScreen
          {...common}
          draft={step.draft}
          payable={card.payable}
          token={token}
          start={startProven}
        />
      );
    case 'correction':
      if (sequenceNumber === undefined) break;
      return (
        <CorrectionScreen
          {...common}
          address={address}
          topUp={step.topUp}
          card={{ serial, sequenceNumber }}
          start={startProven}
        />
      );
    case 'cashOut':
      if (balanceUnits === undefined || sequenceNumber === undefined) break;
      return (
        <CashOutScreen
          {...common}
          serial={serial}
          token={token}
          balanceUnits={balanceUnits}
          onAmount={(units) => confirmCashOut(units, sequenceNumber)}
        />
      );
    default:
      return (
        <CardChangeScreen
          {...common}
          {...card}
          kind={step.name}
          onConfirm={(change) => startProven.run(change, true)}
        />
      );
  }

  const isActive = state === 'active';
  const isCrew = isCrewCard(serial);
  const hasMoney = !isCrew && isActive && Boolean(balanceUnits);
  const task = (name: 'cashOut' | CardChange['kind'], icon: IconName, title: string): VNode => (
    <Row icon={icon} title={title} onClick={() => setStep({ name })} />
  );
  const digits = isActive ? holder.card : undefined;
  const actions = digits && !isCrew && (
    <Button icon="plus" onClick={() => setStep({ name: 'topUp' })}>
      {t.topUp}
    </Button>
  );
  return (
    <Screen title={t.card} onBack={onBack} actions={actions}>
      <Card>
        <div class="stack">
          {balanceUnits !== undefined && (
            <p class="center">
              <Money amount={balanceUnits} token={token} size="large" />
            </p>
          )}
          <Facts
            rows={[
              [t.serial, <span class="mono">{formatSerial(serial)}</span>],
              [t.state, <span class={isActive ? '' : 'badge tone-error'}>{t[state]}</span>],
              [t.pin, card.hasPin ? t.hasPin : t.noPin],
            ]}
          />
        </div>
      </Card>
      {card.recipientName !== undefined && (
        <Notice kind="warning">
          {t.checkRecipient} <bdi>{holder.recipient}</bdi>{' '}
          <bdi>
            <strong>{card.recipientName}</strong>
          </bdi>
        </Notice>
      )}
      {balanceUnits === undefined && <Notice kind="warning">{t.noBalance}</Notice>}
      {isCrew && <Notice>{t.crew}</Notice>}
      {card.replacedBy && <Notice>{t.replacedBy(formatSerial(card.replacedBy))}</Notice>}
      {card.withdrawals.length > 0 && (
        <>
          <Notice kind="warning">{t.unpaid}</Notice>
          <WithdrawalList withdrawals={card.withdrawals} token={token} onPay={confirmCashOut} />
        </>
      )}
      {state !== 'replaced' && (
        <List>
          {hasMoney && task('cashOut', 'bank', t.cashOut)}
          {hasMoney && task('CARD_MOVE', 'send', t.move)}
          {isActive && task('CARD_PIN', 'key', card.hasPin ? t.changePin : t.setPin)}
          {isActive && task('CARD_BLOCK', 'close', t.block)}
          {balanceUnits !== undefined && task('CARD_REPLACE', 'copy', t.replace)}
          {!isActive && task('CARD_UNBLOCK', 'check', t.unblock)}
        </List>
      )}
      {digits && (
        <>
          <p class="center muted small">{t.onlyOriginal}</p>
          <WriteTagButton link={formatLink(location.origin, { kind: 'card', digits })} />
        </>
      )}
    </Screen>
  );
}

function CashOutScreen(props: {
  serial: string;
  token: Token;
  balanceUnits: bigint;
  onAmount: (units: bigint) => void;
  onBack: () => void;
}): VNode {
  const { token, balanceUnits } = props;
  const t = useCardText();
  const { continue: proceed } = useText();
  const balance = useFormat().money(balanceUnits, token);
  const [amount, setAmount] = useState<bigint>();
  const units = amount ?? balanceUnits;
  const actions = (
    <>
      {units > balanceUnits && <Notice kind="error">{t.overBalance(balance)}</Notice>}
      <Button disabled={units > balanceUnits} onClick={() => props.onAmount(units)}>
        {amount === undefined ? t.everything(balance) : proceed}
      </Button>
    </>
  );
  return (
    <Screen title={t.cashOut} onBack={props.onBack} actions={actions}>
      <p class="center muted">
        <CardName serial={props.serial} />
      </p>
      <Keypad token={token} onChange={setAmount} />
    </Screen>
  );
}
