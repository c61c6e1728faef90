// Takes all money off a card, to this phone, a bank account or the organiser. Each needs its stub.

import { randomBytes, toHex, type Token } from '@meshpay/client';
import type { ComponentChildren, VNode } from 'preact';
import { useState } from 'preact/hooks';
import { toAsciiDigits } from '../common/amounts.js';
import { Button, Money, Notice, Outcome, Screen, TextField, useSite } from '../common/index.js';
import { useCardText, useProblem } from './card-text.js';
import { useDonationText } from './donation-text.js';
import { AccountScreen, Amount, Recipient, sealAccount } from './redirect.js';
import {
  type CardHistory,
  type CardMove,
  type CardPayment,
  type Reply,
  requestCardRedirect,
  requestDonation,
  requestMove,
  requestPayout,
} from './visitor-api.js';

const KEY_BYTES = 16;
const STUB_CODE = /^\d{10}$/;
const PIN = /^\d{4,8}$/;

const newKey = (): string => toHex(randomBytes(KEY_BYTES));
const digitsOf = (typed: string): string => toAsciiDigits(typed).replace(/\D/g, '');

interface CardProps {
  code: string;
  card: CardHistory;
  token: Token;
  onBack: () => void;
}

export function MoveScreen(props: CardProps & { address: string; onDone: () => void }): VNode {
  const t = useCardText();
  return (
    <ProofScreen
      {...props}
      amount={BigInt(props.card.balanceUnits)}
      texts={{
        title: t.moveTitle,
        send: t.moveButton,
        unknown: t.moveUnknown,
        sent: t.moved,
        sentHint: t.movedHint,
        done: t.openWallet,
      }}
      send={(proof) => requestMove({ ...proof, address: props.address })}
    >
      <p>{t.moveHint}</p>
    </ProofScreen>
  );
}

/**
 * Withdraws the balance, or redirects a returned withdrawal. The gateway signs the withdrawal, so
 * the holder needs no wallet.
 */
export function PayoutScreen(props: CardProps & { returned?: CardPayment }): VNode {
  const t = useCardText();
  const { committee } = useSite();
  const returned = props.returned?.withdrawal;
  const amount = BigInt(props.returned?.units ?? props.card.balanceUnits);
  return (
    <AccountScreen {...props} amount={amount}>
      {(recipient, edit) => (
        <ProofScreen
          {...props}
          amount={amount}
          texts={{
            title: t.bankTitle,
            send: t.bankButton,
            unknown: t.bankUnknown,
            sent: t.bankOrdered,
            sentHint: t.bankOrderedHint,
            done: t.backToCard,
          }}
          send={({ key, attempt, ...proof }) =>
            returned
              ? requestCardRedirect({
                  ...proof,
                  to: sealAccount(committee, returned, recipient).to,
                })
              : requestPayout({ ...proof, key, attempt, recipient })
          }
          onBack={edit}
          onDone={props.onBack}
        >
          <Recipient text={recipient} />
          <p>{returned ? t.redirectHint : t.bankHint}</p>
        </ProofScreen>
      )}
    </AccountScreen>
  );
}

export function DonationScreen(props: CardProps): VNode {
  const t = useCardText();
  const donation = useDonationText();
  return (
    <ProofScreen
      {...props}
      amount={BigInt(props.card.balanceUnits)}
      texts={{
        title: donation.donation,
        send: donation.donate,
        unknown: t.bankUnknown,
        sent: donation.donated,
        sentHint: donation.donatedHint,
        done: t.backToCard,
      }}
      send={requestDonation}
      onDone={props.onBack}
    >
      <p>{donation.warning}</p>
    </ProofScreen>
  );
}

function ProofScreen(
  props: CardProps & {
    amount: bigint;
    texts: Record<'title' | 'send' | 'unknown' | 'sent' | 'sentHint' | 'done', string>;
    send: (
      proof: Omit<CardMove, 'address'> & { attempt: string },
    ) => Promise<Reply<{ units?: string }>>;
    onDone: () => void;
    children: ComponentChildren;
  },
): VNode {
  const { card, token, texts } = props;
  const t = useCardText();
  // Only a refusal ends a key. After a reload it is another one, but the card is then empty.
  const [key, setKey] = useState(newKey);
  const [stubCode, setStubCode] = useState('');
  const [pin, setPin] = useState('');
  const [reply, setReply] = useState<Reply<{ units?: string }>>();
  const problem = useProblem(reply);

  if (reply?.kind === 'ok') {
    return (
      <Screen title={texts.sent} actions={<Button onClick={props.onDone}>{texts.done}</Button>}>
        <Outcome kind="success">
          <Money amount={BigInt(reply.value.units ?? props.amount)} token={token} size="large" />
          <p>{texts.sentHint}</p>
        </Outcome>
      </Screen>
    );
  }

  async function send(): Promise<void> {
    setReply(undefined);
    const received = await props.send({
      key,
      attempt: key,
      card: props.code,
      stubCode,
      pin: pin || undefined,
    });
    if (received.kind === 'refused') setKey(newKey());
    setReply(received);
  }

  const actions = (
    <>
      {reply?.kind === 'unknown' && <Notice kind="warning">{texts.unknown}</Notice>}
      {reply?.kind === 'refused' && <Notice kind="error">{problem}</Notice>}
      <Button
        disabled={!STUB_CODE.test(stubCode) || (card.hasPin && !PIN.test(pin))}
        onClick={send}
      >
        {texts.send}
      </Button>
    </>
  );
  return (
    <Screen title={texts.title} onBack={props.onBack} actions={actions}>
      <Amount {...props} />
      {props.children}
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
