// What the organiser must see, print or save after a command.
import { formatIban, formatLink } from '@meshpay/client';
import type { ComponentChildren, FunctionComponent, VNode } from 'preact';
import {
  Button,
  CopyButton,
  download,
  Facts,
  Notice,
  Outcome,
  QrCode,
  useFormat,
} from '../common/index.js';
import type { Command } from './outbox.js';
import type { CommandName, Results, TextFile } from './responses.js';
import { useFigures } from './session.js';
import { useText as useFrameText } from './text/frame.js';
import { useText as useLeftoverText } from './text/leftovers.js';
import { useText as useReconcileText } from './text/reconcile.js';
import { useText } from './text/results.js';
import { useText as useStallText } from './text/stalls.js';
import { useText as useTreasuryText } from './text/treasury.js';
import { Problems, PrintButton, StallProblems } from './ui.js';

type Props<T> = { value: T; command: Command };

const VIEWS: { [K in keyof Results]?: (props: Props<Results[K]>) => VNode } = {
  'add-stall': TillLogin,
  'add-terminal': TillLogin,
  'edit-stall': StallEdited,
  'add-cashier': CashierLogin,
  'count-drawer': Counted,
  'replay-desk': Replayed,
  settle: Settled,
  'fund-crew': CrewChanged,
  'empty-crew': CrewChanged,
  'bank-file': BankFile,
  'pay-cash': CashPaid,
  'pay-withdrawal': WithdrawalPaid,
  'import-statement': Imported,
};

type View = FunctionComponent<{ value: unknown; command: Command }>;

/** Returns nothing for an operation whose response says only that it has succeeded. */
export function resultView(operation: CommandName): View | undefined {
  return (VIEWS as Partial<Record<CommandName, View>>)[operation];
}

/** The results that the organiser must act on, and that no other screen shows. */
export const RETAINED_RESULTS: readonly CommandName[] = [
  'add-stall',
  'add-terminal',
  'add-cashier',
  'bank-file',
  'pay-cash',
  'pay-withdrawal',
];

export const save = (file: TextFile): void => download(file.fileName, file.text, file.mediaType);

function CrewChanged({ value }: Props<Results['fund-crew']>): VNode {
  const t = useLeftoverText();
  const { money } = useFigures();
  return (
    <>
      <Outcome kind="success" title={useFrameText().saved} />
      <Facts
        rows={[
          [t.cards, String(value.cards)],
          [t.total, money(value.units)],
        ]}
      />
    </>
  );
}

function LoginCard(props: {
  name: string;
  path: string;
  code: string;
  children: ComponentChildren;
}): VNode {
  const t = useText();
  const link = formatLink(location.origin, { kind: 'login', code: props.code }, props.path);
  return (
    <>
      <div class="card cut-out">
        <h2>{props.name}</h2>
        <strong>{t.secret}</strong>
        <QrCode text={link} label={t.loginCode} />
        {props.children}
      </div>
      <Notice kind="warning">{t.shownOnce}</Notice>
      <div class="cluster no-print">
        <PrintButton />
        <CopyButton text={link} label={t.copyLink} />
      </div>
    </>
  );
}

function TillLogin({ value, command }: Props<Results['add-terminal']>): VNode {
  const t = useText();
  return (
    <LoginCard name={`${command.subject} · ${value.terminalName}`} path="/till" code={value.login}>
      <p>{t.scanWithTill}</p>
      <p>
        {t.pin} <strong class="mono">{value.pin}</strong>
      </p>
    </LoginCard>
  );
}

function StallEdited({ value }: Props<Results['edit-stall']>): VNode {
  const t = { ...useFrameText(), ...useStallText() };
  return (
    <Outcome kind="success" title={t.saved}>
      {value.pendingPayee && <p>{t.payeeWaits}</p>}
    </Outcome>
  );
}

function CashierLogin({ value }: Props<Results['add-cashier']>): VNode {
  return (
    <LoginCard name={value.name} path="/desk" code={value.code}>
      <p>{useText().scanWithDesk}</p>
    </LoginCard>
  );
}

function Counted({ value }: Props<Results['count-drawer']>): VNode {
  const t = useText();
  const { money, signed } = useFigures();
  const difference = value.differenceUnits ?? 0n;
  return (
    <>
      <Notice kind={difference === 0n ? 'success' : 'warning'}>
        {difference === 0n ? t.drawerRight : difference < 0n ? t.drawerShort : t.drawerOver}
      </Notice>
      <Facts
        rows={[
          [t.expected, money(value.expectedUnits)],
          [t.counted, money(value.countedUnits ?? 0n)],
          [t.difference, signed(difference)],
          ...(value.terminal?.differenceUnits === undefined
            ? []
            : [[t.terminalDifference, signed(value.terminal.differenceUnits)] as const]),
        ]}
      />
    </>
  );
}

function Replayed({ value }: Props<Results['replay-desk']>): VNode {
  return (
    <>
      <Notice>{useText().replayed(value.topUps, value.cashOuts)}</Notice>
      <Problems messages={value.problems} />
    </>
  );
}

function Settled({ value: { complete, stalls } }: Props<Results['settle']>): VNode {
  const t = useText();
  const { money } = useFigures();
  return (
    <>
      <Notice kind={complete ? 'success' : 'warning'}>
        {complete ? t.settled : t.partlySettled}
      </Notice>
      <StallProblems stalls={stalls} />
      <Facts
        rows={stalls.map(({ name, settled, problem }) => [
          name,
          problem ? t.notSettled : settled ? money(settled.payoutUnits) : t.nothingToPay,
        ])}
      />
    </>
  );
}

function BankFile({ value: { order, file }, command }: Props<Results['bank-file']>): VNode {
  const t = useText();
  const { money } = useFigures();
  const isLater = 'later' in command.body && command.body.later;
  if (!order || !file) return <Notice>{isLater ? t.unpaidAgain : t.nothingToPay}</Notice>;
  return (
    <>
      <Facts
        rows={[
          [t.transfers, order.payments],
          [t.total, money(order.units)],
        ]}
      />
      <p>{t.uploadOnce}</p>
      <Button kind="secondary" icon="download" onClick={() => save(file)}>
        {t.saveFile}
      </Button>
    </>
  );
}

function CashPaid({ value, command }: Props<Results['pay-cash']>): VNode {
  const t = useText();
  const { money } = useFigures();
  const { dateTime } = useFormat();
  return (
    <Outcome kind="success" title={money(value.payoutUnits)}>
      <p>{t.handOut(command.subject ?? '')}</p>
      {value.repeat && (
        <Notice kind="warning">{t.handOutOnce(dateTime(value.paidMillis ?? NaN))}</Notice>
      )}
    </Outcome>
  );
}

function WithdrawalPaid({ value }: Props<Results['pay-withdrawal']>): VNode {
  const t = useTreasuryText();
  const { money } = useFigures();
  const { dateTime } = useFormat();
  return (
    <Outcome kind="success" title={money(value.units)}>
      <p>{t[`${value.method}Granted`]}</p>
      {value.repeat && <Notice kind="warning">{t.payOnce(dateTime(value.paidMillis))}</Notice>}
    </Outcome>
  );
}

function Imported({ value }: Props<Results['import-statement']>): VNode {
  const reconcile = useReconcileText();
  const t = useTreasuryText();
  const { money } = useFigures();
  return (
    <>
      <Facts
        rows={[
          [t.paidTransfers, value.paid],
          [t.newTopUps(value.topUps), money(value.units)],
        ]}
      />
      {value.returned.map(({ withdrawal, units, to }) => (
        <Notice key={withdrawal} kind="warning">
          {t.returned(money(units), to)} {reconcile.afterFailure}
        </Notice>
      ))}
      {value.otherAccounts.map((iban) => (
        <Notice key={iban} kind="warning">
          {reconcile.importedOther(formatIban(iban))}
        </Notice>
      ))}
      {value.waiting > 0 && (
        <Notice kind="warning">
          {reconcile.waitingCount(value.waiting)} {reconcile.whereToBook}
        </Notice>
      )}
      <Problems messages={[...value.warnings, ...value.notes]} />
    </>
  );
}
