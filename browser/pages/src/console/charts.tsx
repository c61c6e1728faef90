// Plain SVG in percentages, so that bars follow the width of the screen while text keeps its size.
// Numbers are floats only for drawing; every amount that is read comes from a bigint.
import type { VNode } from 'preact';
import { useLocale } from '../common/index.js';
import { sum, useFigures, useSession } from './session.js';

const LABELS_MAX = 8;
const STEPS_MAX = 4;

const percent = (share: number): string => `${(100 * share).toFixed(3)}%`;
const positive = (units: bigint): bigint => (units > 0n ? units : 0n);
const share = (part: bigint, whole: bigint): number =>
  whole > 0n ? Number(positive(part)) / Number(whole) : 0;

export const largest = (amounts: readonly bigint[]): bigint =>
  amounts.reduce((a, b) => (b > a ? b : a), 0n);

/** Returns the values of the grid lines: multiples of 1, 2 or 5 times a power of ten. */
function gridLines(top: bigint, smallestStep: bigint): bigint[] {
  for (let power = smallestStep; ; power *= 10n) {
    const step = [power, 2n * power, 5n * power].find((each) => each * BigInt(STEPS_MAX) >= top);
    if (step === undefined) continue;
    const steps = Math.max(1, Number((top + step - 1n) / step));
    return Array.from({ length: steps + 1 }, (_, index) => BigInt(index) * step);
  }
}

export interface Column {
  readonly label: string;
  readonly units: bigint;
}

/** A column chart. The caller offers the same figures as a table. */
export function ColumnChart({
  label,
  columns,
}: {
  label: string;
  columns: readonly Column[];
}): VNode {
  const { money } = useFigures();
  const whole = 10n ** BigInt(useSession().token.decimals);
  const axis = new Intl.NumberFormat(useLocale(), {
    notation: 'compact',
    maximumFractionDigits: 1,
  });
  const lines = gridLines(largest(columns.map(({ units }) => units)), whole);
  const y = (units: bigint): string => percent(1 - share(units, largest(lines)));
  const x = (position: number): string => percent(position / columns.length);
  const labelStep = Math.ceil(columns.length / LABELS_MAX);
  return (
    <div class="chart">
      <svg role="img" aria-label={label}>
        {lines.map((units) => (
          <g key={units.toString()}>
            <line x2="100%" y1={y(units)} y2={y(units)} />
            <text x="-8" y={y(units)} dy="4" text-anchor="end">
              {axis.format(units / whole)}
            </text>
          </g>
        ))}
        {columns.map((column, index) => (
          <g key={index}>
            <rect
              x={x(index + 0.16)}
              width={x(0.68)}
              y={y(column.units)}
              height={percent(share(column.units, largest(lines)))}
              rx="3"
            >
              <title>{`${column.label}: ${money(column.units)}`}</title>
            </rect>
            {index % labelStep === 0 && (
              <text
                class={index % (2 * labelStep) === 0 ? undefined : 'minor'}
                x={x(index + 0.5)}
                y="100%"
                dy="20"
                text-anchor="middle"
              >
                {column.label}
              </text>
            )}
          </g>
        ))}
      </svg>
    </div>
  );
}

/** One bar of consecutive parts, beside the figures that it illustrates. */
export function Bar({ parts, whole }: { parts: readonly bigint[]; whole?: bigint }): VNode {
  const lengths = parts.map(positive);
  const total = whole ?? sum(lengths);
  return (
    <svg class="bar" aria-hidden="true">
      {lengths.map((length, index) => (
        <rect
          key={index}
          class={`series-${index}`}
          x={percent(share(sum(lengths.slice(0, index)), total))}
          width={percent(share(length, total))}
          height="100%"
        />
      ))}
    </svg>
  );
}
