import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Button, Card, Facts, Screen, TextField } from '../common/index.js';
import { CommandForm } from './command.js';
import { Loaded, useLive } from './live.js';
import { useFigures, useSession } from './session.js';
import { useText } from './text/leftovers.js';
import { Changes, useAmount } from './ui.js';

const POLL_MILLIS = 10_000;

export function CrewScreen(): VNode {
  const t = useText();
  const { money } = useFigures();
  const { api, back, open } = useSession();
  return (
    <Screen title={t.crewCards} onBack={back}>
      <p>{t.crewHelp}</p>
      <Loaded live={useLive(api, 'crew', POLL_MILLIS)}>
        {({ last, fundedUnits, takenBackUnits }) => (
          <>
            <Card>
              <Facts
                rows={[
                  [t.funded, money(fundedUnits)],
                  [t.takenBack, money(takenBackUnits)],
                  [t.outstanding, money(fundedUnits - takenBackUnits)],
                ]}
              />
            </Card>
            <Changes>
              <div class="inline">
                <Button onClick={() => open(<Fund last={last} />)}>{t.fund}</Button>
                <Button kind="secondary" onClick={() => open(<Empty last={last} />)}>
                  {t.empty}
                </Button>
              </div>
            </Changes>
          </>
        )}
      </Loaded>
    </Screen>
  );
}

/** Returns the numbers of the first and the last card if they are valid, and their fields. */
function useRange(lastFunded: number): [{ first: number; last: number } | undefined, VNode[]] {
  const t = useText();
  const [typed, setTyped] = useState({ first: '1', last: String(lastFunded || '') });
  const [first, last] = [Number(typed.first), Number(typed.last)];
  const isValid = /^\d+$/.test(typed.first + typed.last) && first >= 1 && last >= first;
  const fields = (['first', 'last'] as const).map((name) => (
    <TextField
      key={name}
      label={t[name]}
      hint={t.numberHint}
      value={typed[name]}
      onInput={(value) => setTyped((old) => ({ ...old, [name]: value }))}
      inputMode="numeric"
      maxLength={4}
    />
  ));
  return [isValid ? { first, last } : undefined, fields];
}

function Fund({ last }: { last: number }): VNode {
  const t = useText();
  const { money } = useFigures();
  const [range, fields] = useRange(last);
  const [units = 0n, amountField] = useAmount(t.each);
  const subject = range ? `${range.first}–${range.last}` : '';
  const cards = BigInt(range ? range.last - range.first + 1 : 0);
  return (
    <CommandForm
      title={t.fund}
      command={
        range && units > 0n
          ? { operation: 'fund-crew', body: { ...range, units }, subject, units }
          : undefined
      }
      review={
        <Facts
          rows={[
            [t.cards, subject],
            [t.each, money(units)],
            [t.total, money(cards * units)],
          ]}
        />
      }
    >
      {fields}
      {amountField}
    </CommandForm>
  );
}

function Empty({ last }: { last: number }): VNode {
  const t = useText();
  const [range, fields] = useRange(last);
  return (
    <CommandForm
      title={t.empty}
      isDangerous
      command={
        range && { operation: 'empty-crew', body: range, subject: `${range.first}–${range.last}` }
      }
    >
      <p>{t.emptyHelp}</p>
      {fields}
    </CommandForm>
  );
}
