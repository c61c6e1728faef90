// The visitors' withdrawals that neither a desk nor a bank file will pay.
import { formatAddress } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { toAsciiDigits } from '../common/amounts.js';
import { parsePickup } from '../common/cash-pickup.js';
import { isCorrectionRecipient } from '../common/correction.js';
import { Facts, Notice, Scanner, TextField } from '../common/index.js';
import { CommandForm } from './command.js';
import type { ManualPayment } from './responses.js';
import { useFigures } from './session.js';
import { useText } from './text/treasury.js';
import { Choice, OpensForm, Panel, Table } from './ui.js';

const METHODS = ['cash', 'bank'] as const;

function useName(): (payment: ManualPayment) => string {
  const t = useText();
  return ({ withdrawal, proof, to }) =>
    `#${withdrawal} ${isCorrectionRecipient(to) ? t.correction : proof && proof !== 'recipient' ? t[proof] : to}`;
}

export function ManualPanel({ payments }: { payments: readonly ManualPayment[] }): VNode {
  const t = useText();
  const nameOf = useName();
  const { money } = useFigures();
  return (
    <Panel title={t.manual}>
      <Table
        columns={[t.withdrawal, t.amount, '']}
        rowKeys={payments.map(({ account, number }) => `${account}/${number}`)}
        rows={payments.map((each) => [
          <>
            {nameOf(each)}
            {!each.to.startsWith('cash:') && <small lang="en">{each.reason}</small>}
          </>,
          money(each.units),
          each.proof && (
            <OpensForm label={t.pay} subject={nameOf(each)} screen={<Pay payment={each} />} />
          ),
        ])}
      />
    </Panel>
  );
}

/** The gateway checks the proof. The page only tells early that a code is another wallet's. */
function Pay({ payment }: { payment: ManualPayment }): VNode {
  const { account, number, units, proof: needed = 'recipient' } = payment;
  const t = useText();
  const { money } = useFigures();
  const name = useName()(payment);
  const [method, setMethod] = useState<(typeof METHODS)[number]>();
  const [scanned, setScanned] = useState<string>();
  const [typed, setTyped] = useState('');
  const pickup = parsePickup(scanned ?? '');
  const secret = pickup && formatAddress(pickup.address) === account ? pickup.secret : undefined;
  const serial = /^\d{12}$/.exec(toAsciiDigits(typed).replace(/\s/g, ''))?.[0];
  const proof = { pickup: secret, card: serial, recipient: '' }[needed];
  return (
    <CommandForm
      title={t.pay}
      command={
        method && proof !== undefined
          ? {
              operation: 'pay-withdrawal',
              body: { account, number, method, proof },
              subject: name,
              units,
            }
          : undefined
      }
    >
      <Facts rows={[[name, money(units)]]} />
      <p>{t[`${needed}Help`]}</p>
      {needed === 'pickup' && scanned !== undefined && (
        <Notice kind={secret ? 'info' : 'error'}>{secret ? t.codeRead : t.otherCode}</Notice>
      )}
      {needed === 'pickup' && !secret && <Scanner onScan={setScanned} />}
      {needed === 'card' && (
        <TextField label={t.serial} value={typed} onInput={setTyped} maxLength={20} verbatim />
      )}
      <Choice label={t.method} options={METHODS} names={t} value={method} onChange={setMethod} />
      <Notice kind="warning">{t.payHelp}</Notice>
    </CommandForm>
  );
}
