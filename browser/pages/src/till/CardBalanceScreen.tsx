import type { Token } from '@meshpay/client';
import type { VNode } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { Button, CodeReader, Money, Notice, Screen, Spinner } from '../common/index.js';
import { cardProblem } from './StepNotice.js';
import { type CardDetails, type Reply, requestCard } from './api.js';
import { readCode } from './checkout.js';
import { useSaleText } from './sale-text.js';
import type { TillSession } from './session.js';
import { useText } from './text.js';
import type { TillModel } from './till-model.js';

type Lookup = Reply<CardDetails> | { readonly kind: 'waiting' | 'asking' | 'notACard' };

/** Shows what is on a card, without charging it. */
export function CardBalanceScreen(props: {
  model: TillModel;
  session: TillSession;
  token: Token;
  onBack: () => void;
}): VNode {
  const { model, session, token, onBack } = props;
  const t = { ...useText(), ...useSaleText() };
  const [lookup, setLookup] = useState<Lookup>({ kind: 'waiting' });
  const lastText = useRef<string>(undefined);

  async function read(text: string): Promise<void> {
    lastText.current = text;
    const code = readCode(text, model);
    if (code?.kind !== 'card') return setLookup({ kind: 'notACard' });
    // A card that stays in front of the camera must not pay the next sale unasked.
    void model.noteCard(code.serial);
    setLookup({ kind: 'asking' });
    const reply = await requestCard(session.login.code, code.digits);
    if (lastText.current === text) setLookup(reply);
  }

  function result(): VNode {
    switch (lookup.kind) {
      case 'waiting':
        return <p class="center">{t.scanCard}</p>;
      case 'asking':
        return <Spinner />;
      case 'notACard':
        return <Notice kind="error">{t.notACard}</Notice>;
      case 'ok': {
        const { serial, state, balanceUnits } = lookup.value;
        if (state !== 'active') return <Notice kind="error">{t.cardBlocked}</Notice>;
        return (
          <div class="stack center" role="status">
            <Money amount={BigInt(balanceUnits)} token={token} size="large" />
            <p class="muted">{t.onCard(serial.slice(-4))}</p>
          </div>
        );
      }
      default: {
        const problem = lookup.kind === 'refused' ? cardProblem(t, lookup.code) : undefined;
        return <Notice kind="error">{problem ?? t.balanceUnknown}</Notice>;
      }
    }
  }

  return (
    <Screen
      title={t.cardBalance}
      onBack={onBack}
      actions={<Button onClick={onBack}>{t.done}</Button>}
    >
      {result()}
      <CodeReader
        compact
        onCode={read}
        onStillPresented={(text) => lastText.current === undefined && read(text)}
      />
    </Screen>
  );
}
