import { type Committee, toHex } from '@meshpay/client';
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { parsePickup } from '../common/cash-pickup.js';
import {
  Button,
  Card,
  DefaultBack,
  Facts,
  List,
  Money,
  Notice,
  Screen,
  Spinner,
  useLink,
  useSite,
} from '../common/index.js';
import type { Entry, Operation } from './api.js';
import { CodeScanner, linkOf } from './code-scanner.js';
import { CorrectionScreen } from './correction.js';
import { OperationScreen } from './operation.js';
import { QueryScreen, useQuery } from './query.js';
import type { Session, Start } from './session.js';
import { EntryRow, NotArrived, ShiftScreen } from './shift.js';
import { isTabOperation, setTabOperation } from './tab-operation.js';
import { useText } from './text.js';
import { VisitorScreen, type VisitorCode } from './visitor.js';

type View = Readonly<
  | { name: 'loading' | 'storageFailed' | 'home' | 'scan' | 'shift' }
  | { name: 'visitor'; code: VisitorCode }
  | { name: 'correction'; address: string; topUp?: string }
  | { name: 'operation'; operation: Operation; isNew: boolean; isEarlier: boolean }
>;

/** A new code replaces these screens, so that none of them passes for the new visitor's. */
const INTERRUPTIBLE: readonly View['name'][] = ['home', 'scan', 'shift', 'visitor', 'correction'];

const stay = (): void => undefined;

function visitorOf(text: string, committee: Committee): VisitorCode | undefined {
  const link = linkOf(text, committee);
  if (link?.kind === 'request') return { address: link.request.payee };
  return link?.kind === 'address' ? { address: link.address } : parsePickup(text);
}

/** The screens of a logged-in cashier. An unfinished operation comes before anything else. */
export function Desk({ session }: { session: Session }): VNode {
  const t = useText();
  const { committee } = useSite();
  const [view, setView] = useState<View>({ name: 'loading' });

  function goHome(): void {
    session.outbox.unfinished().then(
      (operation) =>
        setView(
          operation
            ? {
                name: 'operation',
                operation,
                isNew: false,
                isEarlier: !isTabOperation(operation.key),
              }
            : { name: 'home' },
        ),
      () => setView({ name: 'storageFailed' }),
    );
  }
  useEffect(goHome, []);

  // A pickup code that the camera app opened waits until an operation has been closed.
  const [link, clearLink] = useLink();
  const waiting = link === undefined ? undefined : parsePickup(link);
  useEffect(() => {
    if (!waiting) return;
    if (view.name === 'operation') setTabOperation(undefined);
    if (!INTERRUPTIBLE.includes(view.name)) return;
    clearLink();
    setView({ name: 'visitor', code: waiting });
  }, [link, view]);

  const start: Start = async (operation, isNew) => {
    await session.outbox.add(operation);
    setTabOperation(operation.key);
    setView({ name: 'operation', operation, isNew, isEarlier: false });
  };

  const correct = ({ address, key }: Entry): void =>
    setView({ name: 'correction', address, topUp: key });

  switch (view.name) {
    case 'loading':
      return (
        <Screen title={t.desk}>
          <Spinner />
        </Screen>
      );
    case 'storageFailed':
      return (
        <Screen title={t.desk}>
          <Notice kind="error">{t.storageFailed}</Notice>
        </Screen>
      );
    case 'home':
      return <Home session={session} onOpen={(name) => setView({ name })} onCorrect={correct} />;
    case 'scan':
      return (
        <Screen title={t.scanTitle} onBack={goHome}>
          <CodeScanner
            pick={(text) => visitorOf(text, committee)}
            onPick={(code) => setView({ name: 'visitor', code })}
            wrongCode={t.notAVisitor}
          />
        </Screen>
      );
    case 'visitor':
      return (
        <VisitorScreen
          key={`${toHex(view.code.address)}.${view.code.secret}`}
          session={session}
          code={view.code}
          start={start}
          onCorrect={(address, topUp) => setView({ name: 'correction', address, topUp })}
          onBack={goHome}
        />
      );
    case 'correction':
      return (
        <CorrectionScreen
          session={session}
          address={view.address}
          topUp={view.topUp}
          start={start}
          onBack={goHome}
        />
      );
    case 'shift':
      return <ShiftScreen session={session} start={start} onCorrect={correct} onBack={goHome} />;
    case 'operation':
      return (
        // The back gesture must not dismiss an instruction about cash.
        <DefaultBack.Provider value={stay}>
          <OperationScreen
            key={view.operation.key}
            session={session}
            operation={view.operation}
            isNew={view.isNew}
            isEarlier={view.isEarlier || waiting !== undefined}
            waiting={waiting}
            onDone={goHome}
          />
        </DefaultBack.Provider>
      );
  }
}

function Home({
  session,
  onOpen,
  onCorrect,
}: {
  session: Session;
  onOpen: (view: 'scan' | 'shift') => void;
  onCorrect: (topUp: Entry) => void;
}): VNode {
  const t = useText();
  const query = useQuery(() => session.api.shift());
  if (query.reply?.kind !== 'ok')
    return <QueryScreen title={t.desk} query={query} onLogOut={session.logOut} />;
  const shift = query.reply.value;
  const [latest] = shift.recent;
  const actions = (
    <>
      <Button icon="scan" onClick={() => onOpen('scan')}>
        {t.scan}
      </Button>
      <Button kind="secondary" icon="history" onClick={() => onOpen('shift')}>
        {t.shift}
      </Button>
    </>
  );
  return (
    <Screen title={t.desk} actions={actions}>
      {shift.unresolved.length > 0 && <Notice kind="warning">{t.unresolved}</Notice>}
      <NotArrived shift={shift} token={session.token} />
      <Card>
        <div class="stack">
          <p class="center muted">{t.remaining}</p>
          <p class="center">
            <Money amount={shift.remainingUnits} token={session.token} size="large" />
          </p>
          <Facts rows={[[t.cashier, <bdi>{session.cashier}</bdi>]]} />
        </div>
      </Card>
      {latest && (
        <section class="stack" aria-label={t.latest}>
          <h2>{t.latest}</h2>
          <List>
            <EntryRow entry={latest} token={session.token} onCorrect={onCorrect} />
          </List>
        </section>
      )}
    </Screen>
  );
}
