import { parseAddress, randomOrderId } from '@meshpay/client';
import type { VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { type Correction, correctionLink } from '../common/correction.js';
import { Button, Keypad, List, Money, Notice, QrCode, Screen, useFormat } from '../common/index.js';
import { newKey, type PastTopUp, type Transaction } from './api.js';
import { ConfirmScreen } from './confirm.js';
import { QueryScreen, useQuery } from './query.js';
import type { Session, Start } from './session.js';
import { EntryRow } from './shift.js';
import { useText } from './text.js';

const POLL_MILLIS = 1000;

/** What a correction can still take back. Only the cashier of a top-up corrects it. */
export function correctableUnits(topUp: PastTopUp, cashier: string): bigint {
  const isOwn = topUp.cashier === cashier && topUp.state === 'DONE';
  return isOwn ? topUp.units - topUp.correctedUnits : 0n;
}

/**
 * Corrects one of a visitor's top-ups. The desk stores nothing until the visitor has confirmed, so
 * the cashier can leave at any time; a later confirmation is found when they open the top-up again.
 */
export function CorrectionScreen(props: {
  session: Session;
  address: string;
  /** The key of the top-up; without it, the cashier chooses one. */
  topUp?: string;
  /** If the account is a card whose holder is here, the gateway signs for them. */
  card?: { serial: string; sequenceNumber: bigint };
  start: Start;
  onBack: () => void;
}): VNode {
  const { session, address, card, start, onBack } = props;
  const { token } = session;
  const t = useText();
  const format = useFormat();
  const query = useQuery(() => session.api.topUps(address, card?.serial));
  const [chosen, setChosen] = useState(props.topUp);
  const [rightUnits, setRightUnits] = useState<bigint>();
  const [shown, setShown] = useState<Correction>();

  const [draft, setDraft] = useState<Transaction>();

  const own =
    query.reply?.kind === 'ok'
      ? query.reply.value.topUps.filter((each) => correctableUnits(each, session.cashier) > 0n)
      : undefined;
  const topUp = own?.find((each) => each.key === chosen);

  useEffect(() => {
    if (!shown) return;
    const timer = setTimeout(() => void query.reload(), POLL_MILLIS);
    return () => clearTimeout(timer);
  }, [shown, query.reply]);

  const key = useRef(newKey()).current;
  const confirmed = topUp?.confirmed;
  useEffect(() => {
    if (!topUp || !confirmed) return;
    start
      .run(
        {
          kind: 'CORRECTION',
          key,
          address,
          topUp: topUp.key,
          onTerminal: topUp.onTerminal,
          ...card,
          ...confirmed,
        },
        true,
      )
      .catch(console.error);
  }, [confirmed]);

  if (draft) {
    const cancel = (): void => setDraft(undefined);
    return <ConfirmScreen draft={draft} token={token} start={start} onBack={cancel} />;
  }
  if (shown) {
    return (
      <Screen title={t.awaitVisitor} onBack={() => setShown(undefined)}>
        <p class="center">
          <Money amount={-shown.amount} token={token} size="large" />
        </p>
        <QrCode text={correctionLink(location.origin, shown)} label={t.correctionCode} />
        {own ? (
          <Notice>{t.awaitVisitorHint}</Notice>
        ) : (
          <Notice kind="error">{t.unavailable}</Notice>
        )}
      </Screen>
    );
  }
  if (!own) return <QueryScreen title={t.correct} query={query} onBack={onBack} />;
  if (!topUp) {
    const isGone = chosen !== undefined || own.length === 0;
    return (
      <Screen title={t.correct} onBack={onBack}>
        {isGone ? (
          <Notice kind="warning">{t.nothingToCorrect}</Notice>
        ) : (
          <List>
            {own.map((each) => (
              <EntryRow
                key={each.key}
                entry={each}
                token={token}
                onCorrect={() => setChosen(each.key)}
              />
            ))}
          </List>
        )}
      </Screen>
    );
  }

  const units = correctableUnits(topUp, session.cashier);
  const takeBack = (amount: bigint): void =>
    card
      ? setDraft({
          kind: 'CORRECTION',
          key: newKey(),
          address,
          topUp: topUp.key,
          onTerminal: topUp.onTerminal,
          units: amount,
          ...card,
        })
      : setShown({
          address: parseAddress(address),
          to: topUp.correctionRecipient,
          token,
          amount,
          id: randomOrderId(),
        });
  const isTooHigh = rightUnits !== undefined && rightUnits >= units;
  const actions = (
    <>
      {isTooHigh && <Notice kind="error">{t.onlyLower}</Notice>}
      <Button
        disabled={rightUnits === undefined || isTooHigh}
        onClick={() => rightUnits && takeBack(units - rightUnits)}
      >
        {t.continue}
      </Button>
      <Button kind="quiet" onClick={() => takeBack(units)}>
        {t.takeBackAll}
      </Button>
    </>
  );
  return (
    <Screen title={t.correct} onBack={onBack} actions={actions}>
      <p class="center muted">{t.rightAmount(format.money(units, token))}</p>
      <Keypad token={token} initial={rightUnits} onChange={setRightUnits} />
    </Screen>
  );
}
