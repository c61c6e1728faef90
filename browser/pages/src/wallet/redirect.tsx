// Takes another account for a withdrawal whose transfer has come back.
import {
  type Committee,
  type Token,
  formatAddress,
  payoutCommitment,
  randomBytes,
  sealPayoutDetails,
  toHex,
} from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { WithdrawalRequest } from '../common/contract.js';
import { Button, Card, Money, Notice, Screen, useSite } from '../common/index.js';
import { useBankFields } from './bank-fields.js';
import { useCardText, useProblem } from './card-text.js';
import { type Progress, subjectOf } from './payout-progress.js';
import { type Reply, requestWalletRedirect } from './visitor-api.js';
import type { WalletView } from './wallet-view.js';

const SALT_BYTES = 16;

/** Encrypts a recipient for the gateway that runs the site, which is the first active one. */
export function sealAccount(
  { gateways }: Committee,
  { number, failedAttempt = '' }: Progress,
  text: string,
): { to: WithdrawalRequest.NewAccount; subject: Uint8Array } {
  const details = { code: toHex(randomBytes(SALT_BYTES)), text };
  const commitment = payoutCommitment(details);
  const subject = subjectOf([number, failedAttempt, commitment]);
  const gateway = gateways.find(({ retired }) => !retired)?.key ?? new Uint8Array();
  const sealed = toHex(sealPayoutDetails(details, subject, gateway));
  return { to: { number, failedAttempt, commitment, sealed }, subject };
}

/** Asks for a bank account, and then shows the screen that confirms it. */
export function AccountScreen(props: {
  amount: bigint;
  token: Token;
  onBack: () => void;
  children: (recipient: string, edit: () => void) => VNode;
}): VNode {
  const t = useCardText();
  const bank = useBankFields();
  const [recipient, setRecipient] = useState<string>();
  if (recipient !== undefined) return props.children(recipient, () => setRecipient(undefined));
  return (
    <Screen
      title={t.bankTitle}
      onBack={props.onBack}
      actions={<Button onClick={() => setRecipient(bank.check())}>{t.next}</Button>}
    >
      <Amount {...props} />
      {bank.fields}
    </Screen>
  );
}

export function Amount({ amount, token }: { amount: bigint; token: Token }): VNode {
  return (
    <p class="center">
      <Money amount={amount} token={token} size="large" />
    </p>
  );
}

export function Recipient({ text }: { text: string }): VNode {
  return (
    <Card>
      <p class="center user-text">
        <strong>{text.replace(' @ ', ', ')}</strong>
      </p>
    </Card>
  );
}

interface RedirectProps {
  view: WalletView;
  returned: Progress;
  amount: bigint;
  token: Token;
  onBack: () => void;
}

export function RedirectScreen(props: RedirectProps): VNode {
  return (
    <AccountScreen {...props}>
      {(recipient, edit) => <ConfirmRedirect {...props} recipient={recipient} onEdit={edit} />}
    </AccountScreen>
  );
}

function ConfirmRedirect(props: RedirectProps & { recipient: string; onEdit: () => void }): VNode {
  const { signingKey, reloadPayouts } = props.view;
  const t = useCardText();
  const { committee } = useSite();
  const [reply, setReply] = useState<Reply<unknown>>();
  const problem = useProblem(reply);
  const send = async (): Promise<void> => {
    setReply(undefined);
    const { to, subject } = sealAccount(committee, props.returned, props.recipient);
    const received = await requestWalletRedirect({
      account: formatAddress(signingKey.publicKey),
      to,
      signature: toHex(signingKey.sign(committee.signedMessage('redirect', subject))),
    });
    setReply(received);
    await reloadPayouts();
    if (received.kind === 'ok') props.onBack();
  };
  const actions = (
    <>
      {reply?.kind === 'unknown' && <Notice kind="warning">{t.bankUnknown}</Notice>}
      {reply?.kind === 'refused' && <Notice kind="error">{problem}</Notice>}
      <Button onClick={send}>{t.bankButton}</Button>
    </>
  );
  return (
    <Screen title={t.bankTitle} onBack={props.onEdit} actions={actions}>
      <Amount {...props} />
      <Recipient text={props.recipient} />
      <p>{t.redirectHint}</p>
    </Screen>
  );
}
