// The building blocks of the console's screens.
import { InputError, parseIban } from '@meshpay/client';
import type { ComponentChildren, VNode } from 'preact';
import { useState } from 'preact/hooks';
import { formatTypedAmount, parseTypedAmount } from '../common/amounts.js';
import { withoutCommands } from '../common/commands.js';
import { Button, Notice, TextField, useLocale } from '../common/index.js';
import type { StallResult } from './responses.js';
import { lookUp, useSession } from './session.js';
import { useRefusalReason, useText } from './text/frame.js';

type Cells = readonly ComponentChildren[];

export function Panel(props: {
  title: string;
  aside?: ComponentChildren;
  children: ComponentChildren;
}): VNode {
  return (
    <section class="card panel">
      <div class="panel-head">
        <h2>{props.title}</h2>
        {props.aside}
      </div>
      {props.children}
    </section>
  );
}

/** Key figures: a label, a value and an optional note each. */
export function Tiles({
  tiles,
}: {
  tiles: readonly (readonly [string, ComponentChildren, string?])[];
}): VNode {
  return (
    <dl class="tiles">
      {tiles.map(([label, value, note]) => (
        <div key={label} class="card">
          <dt>{label}</dt>
          <dd class="tile-value">{value}</dd>
          {note && <dd>{note}</dd>}
        </div>
      ))}
    </dl>
  );
}

/**
 * The first cell names its row. On a phone, a table of more than three columns becomes one block
 * per row. `rowKeys` keeps a row's buttons with their subject while the rows change.
 */
export function Table(props: {
  columns: readonly string[];
  rows: readonly Cells[];
  rowKeys?: readonly string[];
  total?: Cells;
  /** For columns of words rather than figures. */
  isText?: boolean;
}): VNode {
  const { columns, rows, total } = props;
  const t = useText();
  if (rows.length === 0) return <p class="muted">{t.none}</p>;
  const row = ([name, ...cells]: Cells, index: number): VNode => (
    <tr key={props.rowKeys?.[index] ?? index}>
      <th scope="row">{name}</th>
      {cells.map((cell, column) => (
        <td key={column} data-label={columns[column + 1] || undefined}>
          {cell}
        </td>
      ))}
    </tr>
  );
  return (
    <table
      class={`table${columns.length > 3 ? ' table-wide' : ''}${props.isText ? ' table-text' : ''}`}
    >
      <thead>
        <tr>
          {columns.map((name, column) =>
            name ? (
              <th key={column} scope="col">
                {name}
              </th>
            ) : (
              <td key={column} />
            ),
          )}
        </tr>
      </thead>
      <tbody>{rows.map(row)}</tbody>
      {total && <tfoot>{row(total, 0)}</tfoot>}
    </table>
  );
}

export function Badge(props: {
  tone: 'info' | 'success' | 'warning' | 'error';
  children: ComponentChildren;
}): VNode {
  return <span class={`badge tone-${props.tone}`}>{props.children}</span>;
}

/** A small button that opens a screen. `subject` tells equal buttons apart for screen readers. */
export function Opens(props: { label: string; subject?: string; screen: VNode }): VNode {
  const { label, subject } = props;
  const { open } = useSession();
  return (
    <button
      type="button"
      class="link no-print"
      aria-label={subject && `${label}: ${subject}`}
      onClick={() => open(props.screen)}
    >
      {label}
    </button>
  );
}

/** Hides its controls from a read-only login, whose commands the web node would refuse. */
export function Changes({ children }: { children: ComponentChildren }): VNode {
  return <>{!useSession().isReadOnly && children}</>;
}

/** Like `Opens`, for a screen that ends in a command. */
export function OpensForm(props: Parameters<typeof Opens>[0]): VNode {
  return (
    <Changes>
      <Opens {...props} />
    </Changes>
  );
}

export function PrintButton(): VNode {
  return (
    <Button kind="secondary" icon="print" onClick={() => print()}>
      {useText().print}
    </Button>
  );
}

/**
 * A message that the servers write only in English. In place of a command, it names a section of the
 * manual. It cannot link there, because the manual's scripts must stay off the wallets' origin.
 */
export function ServerMessage({ text }: { text: string }): VNode {
  const { askTechnician } = useText();
  const shown = withoutCommands(text);
  return (
    <>
      <span lang="en">{shown}</span>
      {shown !== text && ` ${askTechnician}`}
    </>
  );
}

export function Problems({ messages }: { messages: readonly string[] }): VNode {
  return (
    <>
      {messages.map((message) => (
        <Notice key={message} kind="warning">
          <ServerMessage text={message} />
        </Notice>
      ))}
    </>
  );
}

export function StallProblems({ stalls }: { stalls: readonly StallResult[] }): VNode {
  const reasons = useRefusalReason();
  return (
    <>
      {stalls.map(
        ({ name, problemCode, problem }) =>
          problemCode && (
            <Notice key={name} kind="warning">
              {name}: {lookUp(reasons, problemCode) ?? <ServerMessage text={problem ?? ''} />}
            </Notice>
          ),
      )}
    </>
  );
}

/** Reads a typed number. Unlike in a payment, zero is valid here. */
export function parseNumber(typed: string, decimals: number): bigint | undefined {
  const parsed = parseTypedAmount(typed, decimals);
  return parsed === 'zero' ? 0n : typeof parsed === 'bigint' ? parsed : undefined;
}

/** A field for an amount, or for a percentage if `decimals` is given. */
export function NumberField(props: {
  label: string;
  value: string;
  onInput: (typed: string) => void;
  hint?: string;
  error?: string;
  decimals?: number;
}): VNode {
  const t = useText();
  const { token } = useSession();
  const { decimals = token.decimals, value } = props;
  const example = formatTypedAmount(25n * 10n ** BigInt(decimals), decimals, useLocale());
  const isInvalid = value.trim() !== '' && parseNumber(value, decimals) === undefined;
  return (
    <TextField
      {...props}
      label={`${props.label} (${props.decimals === undefined ? token.symbol : '%'})`}
      inputMode="decimal"
      maxLength={24}
      verbatim
      error={isInvalid ? t.notANumber(example) : props.error}
    />
  );
}

/** Returns the amount that is typed, if it is valid, and its field. */
export function useAmount(
  label: string,
  initial?: bigint,
  hint?: string,
): [bigint | undefined, VNode] {
  const { decimals } = useSession().token;
  const locale = useLocale();
  const [typed, setTyped] = useState(
    initial === undefined ? '' : formatTypedAmount(initial, decimals, locale),
  );
  return [
    parseNumber(typed, decimals),
    <NumberField label={label} hint={hint} value={typed} onInput={setTyped} />,
  ];
}

/** Returns the empty string for an empty field, and undefined for an invalid IBAN. */
export function readIban(typed: string): string | undefined {
  try {
    return typed.trim() && parseIban(typed);
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

/** Lets the organiser choose one of a few options. */
export function Choice<T extends string>(props: {
  label: string;
  options: readonly T[];
  names: Readonly<Record<T, string>>;
  value: T | undefined;
  onChange: (value: T) => void;
}): VNode {
  return (
    <div class="segments" role="radiogroup" aria-label={props.label}>
      {props.options.map((each) => (
        <label key={each}>
          <input
            type="radio"
            name={props.label}
            checked={each === props.value}
            onChange={() => props.onChange(each)}
          />
          <span>{props.names[each]}</span>
        </label>
      ))}
    </div>
  );
}
