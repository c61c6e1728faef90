// The page of a card's holder. It may run on a borrowed phone, so it stores nothing, and it opens
// or creates a wallet only to move the money there.
import { formatAddress, randomBytes, toHex, type Token } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { toAsciiDigits } from '../common/amounts.js';
import {
  Button,
  Card,
  Facts,
  List,
  Money,
  Notice,
  Outcome,
  Row,
  Screen,
  Spinner,
  TextField,
  WalletGate,
  useFormat,
  useResume,
  useSite,
} from '../common/index.js';
import {
  type CardHistory,
  type CardPayment,
  type Reply,
  requestHistory,
  requestMove,
} from './card-api.js';
import { useCardText, useProblem } from './card-text.js';

const KEY_BYTES = 16;
const newKey = (): string => toHex(randomBytes(KEY_BYTES));
const STUB_CODE = /^\d{10}$/;
const PIN = /^\d{4,8}$/;
const INCOMING: readonly CardPayment['kind'][] = ['refund', 'top-up', 'received'];

const digitsOf = (typed: string): string => toAsciiDigits(typed).replace(/\D/g, '');

export function CardPage({ code, onClose }: { code: string; onClose: () => void }): VNode {
  const t = useCardText();
  const { committee } = useSite();
  const [reply, setReply] = useState<Reply<CardHistory>>();
  // The card as it was when the holder chose to move its money; later replies must not end that.
  const [moving, setMoving] = useState<CardHistory>();
  const problem = useProblem(reply);
  const load = (): Promise<void> => requestHistory(code).then(setReply);
  useResume(load);

  const card = moving ?? (reply?.kind === 'ok' ? reply.value : undefined);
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
  const actions = (
    <>
      {card.state === 'active' && balance > 0n && (
        <Button kind="secondary" onClick={() => setMoving(card)}>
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
      <Card>
        <div class="stack">
          <p class="center">
            <Money amount={balance} token={token} size="large" />
          </p>
          <Facts rows={[[t.serial, serial]]} />
        </div>
      </Card>
      <h2>{t.history}</h2>
      {card.payments.length === 0 ? (
        <p class="muted">{t.empty}</p>
      ) : (
        <List>
          {card.payments.map((payment) => (
            <PaymentRow payment={payment} token={token} />
          ))}
        </List>
      )}
      <p class="center muted small">{t.notKept}</p>
    </Screen>
  );
}

function PaymentRow({ payment, token }: { payment: CardPayment; token: Token }): VNode {
  const t = useCardText();
  const { kind, units, atMillis, stall = '' } = payment;
  const titles = {
    payment: t.to(stall),
    refund: t.refund(stall),
    'top-up': t.topUp,
    'cash-out': t.cashOut,
    sent: t.sent,
    received: t.received,
  };
  const amount = INCOMING.includes(kind) ? BigInt(units) : -BigInt(units);
  return (
    <Row
      title={titles[kind]}
      detail={useFormat().dateTime(atMillis)}
      end={<Money amount={amount} token={token} signed />}
    />
  );
}

function MoveScreen(props: {
  code: string;
  card: CardHistory;
  token: Token;
  address: string;
  onBack: () => void;
  onDone: () => void;
}): VNode {
  const { card, token, address } = props;
  const t = useCardText();
  // After a reload the key is another one, but the card is then empty.
  const [key] = useState(newKey);
  const [attempt, setAttempt] = useState(newKey);
  const [stubCode, setStubCode] = useState('');
  const [pin, setPin] = useState('');
  const [reply, setReply] = useState<Reply<{ units: string }>>();
  const problem = useProblem(reply);

  if (reply?.kind === 'ok') {
    return (
      <Screen title={t.moved} actions={<Button onClick={props.onDone}>{t.openWallet}</Button>}>
        <Outcome kind="success">
          <Money amount={BigInt(reply.value.units)} token={token} size="large" />
          <p>{t.movedHint}</p>
        </Outcome>
      </Screen>
    );
  }
  async function move(): Promise<void> {
    setReply(undefined);
    const proof = { card: props.code, stubCode, pin: pin || undefined };
    const received = await requestMove({ key, attempt, address, ...proof });
    if (received.kind === 'refused') setAttempt(newKey());
    setReply(received);
  }
  const actions = (
    <>
      {reply?.kind === 'unknown' && <Notice kind="warning">{t.moveUnknown}</Notice>}
      {reply?.kind === 'refused' && <Notice kind="error">{problem}</Notice>}
      <Button
        disabled={!STUB_CODE.test(stubCode) || (card.hasPin && !PIN.test(pin))}
        onClick={move}
      >
        {t.moveButton}
      </Button>
    </>
  );
  return (
    <Screen title={t.moveTitle} onBack={props.onBack} actions={actions}>
      <p class="center">
        <Money amount={BigInt(card.balanceUnits)} token={token} size="large" />
      </p>
      <p>{t.moveHint}</p>
      <TextField
        label={t.stubCode}
        hint={t.stubCodeHint}
        value={stubCode}
        onInput={(typed) => setStubCode(digitsOf(typed))}
        inputMode="numeric"
        verbatim
      />
      {card.hasPin && (
        <TextField
          label={t.pin}
          type="password"
          value={pin}
          onInput={(typed) => setPin(digitsOf(typed))}
          inputMode="numeric"
          verbatim
        />
      )}
    </Screen>
  );
}
