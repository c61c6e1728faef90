import { formatIban } from '@meshpay/client';
import type { VNode } from 'preact';
import { Facts, Notice } from '../common/index.js';
import { CommandForm } from './command.js';
import type { Stall } from './responses.js';
import { useSession } from './session.js';
import { useText } from './text/stalls.js';
import { OpensForm, Panel } from './ui.js';

/** Puts into words where a stall's money goes. */
export function usePayee(): (payee: Pick<Stall, 'payeeName' | 'iban'>) => string {
  const t = useText();
  return ({ payeeName, iban }) => (iban ? `${payeeName}, ${formatIban(iban)}` : t.inCash);
}

/** A stall's new payee, while it waits for a second person. */
export function PendingPayeePanel({ stall }: { stall: Stall }): VNode | null {
  const t = useText();
  const describe = usePayee();
  const { organiser } = useSession();
  const { id: stallId, name: subject, pendingPayee: pending } = stall;
  if (!pending) return null;
  const facts = (
    <Facts
      rows={[
        [t.currentPayee, describe(stall)],
        [t.newPayee, describe(pending)],
        [t.enteredBy, pending.requestedBy],
      ]}
    />
  );
  const body = ({ payeeName, iban }: Pick<Stall, 'payeeName' | 'iban'>) => ({
    stallId,
    payeeName,
    iban,
  });
  const confirm = (
    <CommandForm
      title={t.confirmPayee}
      command={{ operation: 'confirm-payee', body: body(pending), subject }}
    >
      {facts}
      <Notice kind="warning">{t.confirmPayeeHelp}</Notice>
    </CommandForm>
  );
  const cancel = (
    <CommandForm
      title={t.cancelPayee}
      label={t.cancelPayee}
      command={{ operation: 'edit-stall', body: body(stall), subject }}
    >
      {facts}
    </CommandForm>
  );
  return (
    <Panel title={t.pendingPayee}>
      <Notice kind="warning">{t.payeeWaits}</Notice>
      {facts}
      <div class="inline">
        {pending.requestedBy !== organiser && <OpensForm label={t.confirmPayee} screen={confirm} />}
        <OpensForm label={t.cancelPayee} screen={cancel} />
      </div>
    </Panel>
  );
}
