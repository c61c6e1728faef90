import type { VNode } from 'preact';
import { Button, Facts, Notice, pageUrl, QrCode, Screen, useSite } from '../common/index.js';
import { CommandForm } from './command.js';
import { StatementScreen } from './documents.js';
import { Loaded } from './live.js';
import { PendingPayeePanel, usePayee } from './payee.js';
import { PriceListPanel } from './price-list.js';
import type { NewTerminal, Stall } from './responses.js';
import { useFigures, useSession } from './session.js';
import { StallForm } from './stall-form.js';
import { useText } from './text/stalls.js';
import { Badge, Changes, Opens, OpensForm, Panel, PrintButton, Table } from './ui.js';

const TONES = { open: 'success', removed: 'info', revoked: 'info', recovered: 'warning' } as const;

export function StallsTab(): VNode {
  const t = useText();
  const { percent } = useFigures();
  const { stalls, open } = useSession();
  const add = <StallForm next={(added) => <StallScreen id={(added as NewTerminal).stallId} />} />;
  return (
    <Screen title={t.stalls}>
      <div class="toolbar">
        <Changes>
          <Button icon="plus" onClick={() => open(add)}>
            {t.addStall}
          </Button>
        </Changes>
      </div>
      <Loaded live={stalls}>
        {({ stalls }) => (
          <div class="card">
            <Table
              isText
              columns={[t.stall, t.status, t.tills, t.fee, t.payout]}
              rowKeys={stalls.map(({ id }) => id)}
              rows={stalls.map((stall) => [
                <Opens label={stall.name} screen={<StallScreen id={stall.id} />} />,
                <Badge tone={TONES[stall.status]}>{t[stall.status]}</Badge>,
                stall.terminals.filter(({ revoked }) => !revoked && stall.status === 'open').length,
                percent(stall.feeBasisPoints),
                stall.iban ? t.byBank : t.inCash,
              ])}
            />
          </div>
        )}
      </Loaded>
    </Screen>
  );
}

export function StallScreen({ id }: { id: string }): VNode {
  const { stalls, back } = useSession();
  const stall = stalls.value?.stalls.find((each) => each.id === id);
  const t = useText();
  return (
    <Screen title={stall?.name ?? t.stall} onBack={back}>
      <Loaded live={{ ...stalls, value: stall }}>
        {(stall) => (
          <>
            <PendingPayeePanel stall={stall} />
            <div class="columns">
              <Terms stall={stall} />
              <Tills stall={stall} />
            </div>
            <PriceListPanel stall={stall} />
          </>
        )}
      </Loaded>
    </Screen>
  );
}

function Terms({ stall }: { stall: Stall }): VNode {
  const t = useText();
  const { money, percent } = useFigures();
  const payee = usePayee();
  const { id: stallId, name, status } = stall;
  const revoke = (
    <CommandForm
      title={t.revokeStall}
      label={t.revokeStall}
      isDangerous
      command={{ operation: 'revoke-stall', body: { stallId }, subject: name }}
    >
      <p>{t.revokeStallHelp(name)}</p>
    </CommandForm>
  );
  return (
    <Panel title={t.terms} aside={<Badge tone={TONES[status]}>{t[status]}</Badge>}>
      {status === 'recovered' && <Notice kind="warning">{t.recoveredHelp}</Notice>}
      <Facts
        rows={[
          [t.fee, percent(stall.feeBasisPoints)],
          [t.payout, payee(stall)],
          [t.refundLimit, money(stall.refundLimitUnits)],
          [t.refundRemaining, money(stall.refundRemainingUnits)],
          [t.returnLimit, money(stall.returnLimitUnits)],
          [t.returnRemaining, money(stall.returnRemainingUnits)],
        ]}
      />
      <div class="inline">
        <OpensForm label={t.edit} screen={<StallForm stall={stall} />} />
        <Opens label={t.statement} screen={<StatementScreen stall={stallId} />} />
        {status === 'open' && <Opens label={t.sticker} screen={<Sticker stall={stall} />} />}
        {status !== 'revoked' && <OpensForm label={t.revokeStall} screen={revoke} />}
      </div>
    </Panel>
  );
}

function Tills({ stall }: { stall: Stall }): VNode {
  const t = useText();
  const isOpen = stall.status === 'open';
  const add = (
    <CommandForm
      title={t.addTill}
      label={t.addTill}
      command={{ operation: 'add-terminal', body: { stallId: stall.id }, subject: stall.name }}
    >
      <p>{t.addTillHelp(stall.name)}</p>
    </CommandForm>
  );
  const revoke = (terminalId: string, subject: string): VNode => (
    <CommandForm
      title={t.revokeTill}
      label={t.revokeTill}
      isDangerous
      command={{ operation: 'revoke-terminal', body: { terminalId }, subject }}
    >
      <p>{t.revokeTillHelp(subject)}</p>
    </CommandForm>
  );
  return (
    <Panel title={t.tills} aside={isOpen && <OpensForm label={t.addTill} screen={add} />}>
      <Table
        columns={[t.till, '']}
        rowKeys={stall.terminals.map(({ id }) => id)}
        rows={stall.terminals.map(({ id, name, revoked }) => [
          name,
          revoked ? (
            <Badge tone="info">{t.tillRevoked}</Badge>
          ) : (
            <OpensForm
              label={t.revokeTill}
              subject={name}
              screen={revoke(id, `${stall.name} · ${name}`)}
            />
          ),
        ])}
      />
    </Panel>
  );
}

/** Visitors read the sticker, so it has both languages whichever the organiser uses. */
function Sticker({ stall }: { stall: Stall }): VNode {
  const t = useText();
  return (
    <Screen title={t.sticker} onBack={useSession().back} actions={<PrintButton />}>
      <div class="card cut-out">
        <p>{useSite().name}</p>
        <h2>{stall.name}</h2>
        <QrCode text={pageUrl(`/#meshpay:${stall.address}`)} label={t.sticker} />
        <strong>
          <span lang="en">Scan to pay</span> · <span lang="de">Scannen und bezahlen</span>
        </strong>
        <small lang="en">Pay only if your phone shows this name as verified.</small>
        <small lang="de">Zahlen Sie nur, wenn Ihr Handy diesen Namen als geprüft anzeigt.</small>
      </div>
    </Screen>
  );
}
