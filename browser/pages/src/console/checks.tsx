// The final report's checks, and the forms that settle them.
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Facts, Screen, TextField } from '../common/index.js';
import { CommandForm } from './command.js';
import { Loaded, useLive } from './live.js';
import type { FinalReport, OpenAmount } from './responses.js';
import { lookUp, useFigures, useSession } from './session.js';
import { useSubject, useText } from './text/checks.js';
import { Badge, OpensForm, ServerMessage, Table, useAmount } from './ui.js';

const POLL_MILLIS = 10_000;
/** As `HoldingRequest.WriteOff` in the gateway. */
const REASON_CHARACTERS_MAX = 200;

export function Checks({ checks }: Pick<FinalReport, 'checks'>): VNode {
  const t = useText();
  const subjects = useSubject();
  return (
    <Table
      isText
      columns={[t.check, t.result, t.nextStep]}
      rows={checks.map(({ id, label, result, text, problem }) => [
        lookUp(subjects, id) ?? label,
        <Badge tone={problem ? 'error' : result === 'agrees' ? 'success' : 'info'}>
          {t[result]}
        </Badge>,
        <ServerMessage text={text} />,
      ])}
    />
  );
}

export function CountSafe(): VNode {
  const t = useText();
  const [units, countedField] = useAmount(t.counted);
  const [ownUnits, ownField] = useAmount(t.own, 0n, t.ownHint);
  return (
    <CommandForm
      title={t.countSafe}
      command={
        units === undefined || ownUnits === undefined
          ? undefined
          : { operation: 'count-safe', body: { units, ownUnits }, units }
      }
    >
      {countedField}
      {ownField}
    </CommandForm>
  );
}

function WriteOff({ open }: { open: OpenAmount }): VNode {
  const t = useText();
  const { money } = useFigures();
  const { holding } = open;
  const surplus = open.units < 0n;
  const [units, amountField] = useAmount(t.amount, surplus ? -open.units : open.units);
  const [reason, setReason] = useState('');
  return (
    <CommandForm
      title={t.writeOff}
      label={t.writeOff}
      command={
        units && reason.trim()
          ? { operation: 'write-off', body: { holding, units, surplus, reason }, units }
          : undefined
      }
    >
      <Facts rows={[[useSubject()[holding], money(open.units)]]} />
      {amountField}
      <TextField
        label={t.reason}
        value={reason}
        onInput={setReason}
        maxLength={REASON_CHARACTERS_MAX}
      />
    </CommandForm>
  );
}

export function WriteOffsScreen(): VNode {
  const t = useText();
  const subjects = useSubject();
  const { money } = useFigures();
  const { api, back } = useSession();
  return (
    <Screen title={t.writeOffs} onBack={back}>
      <Loaded live={useLive(api, 'write-offs', POLL_MILLIS)}>
        {({ open, made }) => (
          <>
            <p class="muted">{t.writeOffHelp}</p>
            <Table
              columns={[t.open, t.amount, '']}
              rows={open.map((each) => [
                subjects[each.holding],
                money(each.units),
                <OpensForm
                  label={t.writeOff}
                  subject={subjects[each.holding]}
                  screen={<WriteOff open={each} />}
                />,
              ])}
            />
            {made.length > 0 && (
              <Table
                columns={[t.made, t.reason, t.amount, '']}
                rows={made.map(({ writeOff, holding, units, reason }) => [
                  subjects[holding],
                  <bdi>{reason}</bdi>,
                  money(units),
                  <OpensForm
                    label={t.undo}
                    subject={reason}
                    screen={
                      <CommandForm
                        title={t.undo}
                        label={t.undo}
                        command={{ operation: 'undo-write-off', body: { writeOff }, units }}
                      >
                        <Facts rows={[[subjects[holding], money(units)]]} />
                      </CommandForm>
                    }
                  />,
                ])}
              />
            )}
          </>
        )}
      </Loaded>
    </Screen>
  );
}
