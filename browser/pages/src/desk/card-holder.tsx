// The screens on which a visitor names a card without scanning it, and proves that it is theirs.
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { isCrewCard } from '../common/crew-card.js';
import { toAsciiDigits } from '../common/amounts.js';
import { Button, Notice, Screen, TextField } from '../common/index.js';
import type { CardFacts, Holder } from './api.js';
import { useCardText } from './card-text.js';
import { CardName } from './confirm.js';
import type { Session } from './session.js';
import { useRefusalReason, useText } from './text.js';

export const PIN = /^\d{4,8}$/;
const SERIAL = /^\d{12}$/;
const STUB_CODE = /^\d{10}$/;
const RECIPIENT_CHARACTERS_MAX = 200;

export const digitsOf = (typed: string): string => toAsciiDigits(typed).replace(/\D/g, '');

/** Whether the node will accept this as proof of ownership (`CardHolder.owns`). */
export function isProven(holder: Holder, { state, hasPin }: CardFacts): boolean {
  if (holder.stubCode ?? holder.recipient) return true;
  return holder.card !== undefined && state === 'active' && (!hasPin || holder.pin !== undefined);
}

export function FindCardScreen(props: {
  onFind: (holder: Holder) => void;
  onBack: () => void;
}): VNode {
  const t = useCardText();
  const [holder, setHolder] = useState<Holder>({});
  const { serial = '', recipient = '' } = holder;
  const actions = (
    <Button
      disabled={!SERIAL.test(serial) && !isCrewCard(serial) && !recipient.trim()}
      onClick={() => props.onFind(holder)}
    >
      {t.search}
    </Button>
  );
  return (
    <Screen title={t.find} onBack={props.onBack} actions={actions}>
      <p>{t.findHint}</p>
      <TextField
        label={t.serial}
        value={serial}
        onInput={(typed) => setHolder({ serial: digitsOf(typed) })}
        inputMode="numeric"
        verbatim
      />
      <TextField
        label={t.recipient}
        hint={t.recipientHint}
        value={recipient}
        onInput={(typed) => setHolder({ recipient: typed })}
        maxLength={RECIPIENT_CHARACTERS_MAX}
        verbatim
      />
    </Screen>
  );
}

/** Asks for the PIN of a scanned card in use, and otherwise for the code on the stub. */
export function ProofScreen(props: {
  session: Session;
  holder: Holder;
  card: CardFacts;
  onProven: (holder: Holder) => void;
  onBack: () => void;
}): VNode {
  const { holder, card } = props;
  const t = { ...useText(), ...useCardText() };
  const reasons = useRefusalReason();
  const [isPin, setAsksPin] = useState(holder.card !== undefined && card.state === 'active');
  const [typed, setTyped] = useState('');
  const [problem, setProblem] = useState<string>();

  function restart(asksPin: boolean, why?: string): void {
    setAsksPin(asksPin);
    setTyped('');
    setProblem(why);
  }

  async function check(): Promise<void> {
    const proof = { ...holder, ...(isPin ? { pin: typed } : { stubCode: typed }) };
    const reply = await props.session.api.card(proof);
    if (reply.kind === 'ok') return props.onProven(proof);
    if (reply.kind === 'refused') return restart(isPin, reasons[reply.code]);
    setProblem(reply.kind === 'unauthorized' ? t.unauthorized : t.unavailable);
  }

  const actions = (
    <>
      <Button disabled={!(isPin ? PIN : STUB_CODE).test(typed)} onClick={check}>
        {t.continue}
      </Button>
      {isPin && (
        <Button kind="quiet" onClick={() => restart(false)}>
          {t.forgotPin}
        </Button>
      )}
    </>
  );
  const title = isPin ? t.askPin : t.askStubCode;
  return (
    <Screen title={title} onBack={props.onBack} actions={actions}>
      <p class="center muted">
        <CardName serial={card.serial} />
      </p>
      {problem && <Notice kind="error">{problem}</Notice>}
      <TextField
        label={title}
        hint={isPin ? t.askPinHint : t.askStubCodeHint}
        type={isPin ? 'password' : 'text'}
        value={typed}
        onInput={(text) => setTyped(digitsOf(text))}
        inputMode="numeric"
        verbatim
      />
    </Screen>
  );
}
