import { type Token, formatAddress, randomOrderId } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import {
  Address,
  Button,
  CodeReader,
  Facts,
  Money,
  Notice,
  Outcome,
  Screen,
  useSite,
} from '../common/index.js';
import { cardProblem } from './StepNotice.js';
import type { Recipient } from './api.js';
import { totalOf } from './basket.js';
import { readCode } from './checkout.js';
import type { DraftStore } from './draft-store.js';
import { useLoginText } from './login-text.js';
import { useSaleText } from './sale-text.js';
import type { ReturnIntent, ReturnResult, TillSession } from './session.js';
import { useText } from './text.js';
import type { TillModel } from './till-model.js';

/** Pays out a basket whose returned deposits are worth more than its goods. */
export function ReturnScreen(props: {
  model: TillModel;
  session: TillSession;
  drafts: DraftStore;
  token: Token;
  /** The payout is made, or may be. */
  onSent: (orderId: string) => void;
  onBack: () => void;
}): VNode {
  const { model, session, drafts, token } = props;
  const { basket } = drafts.draft;
  const t = { ...useText(), ...useLoginText(), ...useSaleText() };
  const [orderId] = useState(randomOrderId);
  const [recipient, setRecipient] = useState<{ to: Recipient; label: VNode }>();
  const [problem, setProblem] = useState<string>();
  const [isSending, setSending] = useState(false);

  function read(text: string): void {
    const code = readCode(text, model);
    setProblem(undefined);
    if (code?.kind === 'card') {
      void model.noteCard(code.serial);
      setRecipient({ to: { card: code.digits }, label: <span class="mono">{code.serial}</span> });
    } else if (code?.kind === 'address') {
      const { address } = code;
      const label = <Address address={address} short />;
      setRecipient({ to: { address: formatAddress(address) }, label });
    } else setProblem(t.scanPayerHelp);
  }

  function explain(result: ReturnResult): string {
    if (result.kind !== 'refused') return t.notSent;
    const texts: Record<string, string | undefined> = {
      RETURNS_ENDED: t.returnsEnded,
      REFUND_LIMIT: t.returnLimit,
      INSUFFICIENT_BALANCE: t.returnNoFunds,
      RESTORE_UNCONFIRMED: t.paused,
      UNKNOWN_DEPOSIT: t.pricesChanged,
      UNKNOWN_PRODUCT: t.pricesChanged,
      NOT_A_VISITOR: t.notAVisitor,
    };
    return texts[result.code] ?? cardProblem(t, result.code) ?? t.refundRefused(result.message);
  }

  async function payOut(): Promise<void> {
    if (!recipient) return;
    setProblem(undefined);
    setSending(true);
    try {
      const result = await session.payOut(orderId, basket, recipient.to);
      if (result.kind === 'ok' || result.kind === 'unknown') props.onSent(orderId);
      else setProblem(explain(result));
    } finally {
      setSending(false);
    }
  }

  return (
    <Screen
      title={t.depositBack}
      // The basket must not be offered again while it may be being paid.
      onBack={() => isSending || props.onBack()}
      actions={
        <Button disabled={!recipient} onClick={() => drafts.submit(payOut)}>
          {t.payOutNow}
        </Button>
      }
    >
      <Money amount={-totalOf(basket)} token={token} size="large" />
      {problem && <Notice kind="error">{problem}</Notice>}
      {recipient ? (
        <>
          <Facts rows={[['card' in recipient.to ? t.toCard : t.toWallet, recipient.label]]} />
          <Button kind="quiet" disabled={isSending} onClick={() => setRecipient(undefined)}>
            {t.scanOther}
          </Button>
        </>
      ) : (
        <>
          <p class="center">{t.scanPayerHelp}</p>
          <CodeReader onCode={read} />
        </>
      )}
    </Screen>
  );
}

/** The session finds out a lost outcome by itself, once the gateway answers. */
export function ReturnOutcomeScreen(props: {
  session: TillSession;
  intent: ReturnIntent;
  onBack: () => void;
}): VNode {
  const { session, intent, onBack } = props;
  const t = { ...useText(), ...useSaleText() };
  const token = useSite().committee.tokenBySymbol(session.login.token);
  const [title, kind, help] = (
    {
      paid: [t.returnPaid, 'success', t.returnPaidHelp],
      notPaid: [t.returnNotPaid, 'error', t.returnNotPaidHelp],
      unknown: [t.returnUnknown, 'unknown', t.returnUnknownHelp],
    } as const
  )[intent.outcome ?? 'unknown'];

  async function done(): Promise<void> {
    if (intent.outcome) await session.dismissReturn(intent);
    onBack();
  }

  return (
    <Screen title={title} actions={<Button onClick={done}>{t.done}</Button>}>
      <Outcome kind={kind}>
        {token && <Money amount={intent.amount} token={token} size="large" />}
        <p>{help}</p>
      </Outcome>
    </Screen>
  );
}
