import { type Dashboard, line } from '../dashboard.ts';
import {
  GREY,
  METRICS,
  PER_SECOND,
  type Panel,
  figure,
  graph,
  incidents,
  runbook,
} from '../panels.ts';
import { p50AndP99, rate } from '../promql.ts';
import { GATEWAY, SERVER_STATES, stateTiles } from '../states.ts';

const READS_LEDGER = 'meshpay_gateway_state{@, state=~"serving|no_quorum|ledger_behind"} == 1';

/** Gateways that share a ledger report the same value, and one that cannot read it an old one. */
function fromLedger(gauge: string): string {
  return `max(meshpay_gateway_${gauge}{@} and on (instance) ${READS_LEDGER})`;
}

function money(title: string, direction: string, what: string): Panel {
  return figure({
    title,
    description: `The exact amount that the running gateways have ${what} since each started. The ledger's reports have the totals.`,
    manual: METRICS,
    expression: `sum by (token) (meshpay_gateway_money_total{@, direction="${direction}"})`,
    label: 'token',
    unit: 'locale',
    decimals: 6,
  });
}

const COPIES = 'meshpay_gateway_ledger_copies{@}';
const EXPECTED_COPIES = 'meshpay_gateway_ledger_copies_expected{@}';

export const gateway: Dashboard = {
  file: 'gateway.json',
  uid: 'meshpay-gateway',
  title: 'Gateway',
  description: 'Whether money enters and leaves the mesh, and what waits for a person.',
  targets: 'up{job="meshpay-gateway"}',
  server: { label: 'gateway', title: 'Gateway' },
  lines: [
    line(
      3,
      stateTiles(
        { title: 'State', description: 'The state of each gateway.', manual: SERVER_STATES },
        GATEWAY,
      ),
      stateTiles(
        {
          title: 'Ledger copies',
          description:
            "Whether each of a site's witnesses has the whole ledger. The desk and the cards stop when half of the copies are missing.",
          manual: runbook('LedgerCopiesMissing'),
        },
        {
          states: [
            ['Not replicated', GREY, `max(${EXPECTED_COPIES}) == 0`],
            ['Too few copies', 'red', `2 * ${COPIES} <= ${EXPECTED_COPIES}`],
            ['A copy is missing', 'orange', `${COPIES} < ${EXPECTED_COPIES}`],
            ['All current', 'green', `${COPIES} >= ${EXPECTED_COPIES}`],
          ],
        },
      ),
      money('Money in since start', 'in', 'credited'),
      money('Money out since start', 'out', 'settled as withdrawals'),
    ),
    line(
      3,
      figure({
        title: 'Pending top-ups',
        description:
          'Credits in the ledger that are not yet paid on the mesh. That normally takes seconds.',
        manual: runbook('GatewayNotPayingOut'),
        expression: fromLedger('credits_owed'),
        unit: 'none',
      }),
      figure({
        title: 'Withdrawals to pay out',
        description: 'Settled withdrawals whose recipients have yet to be paid outside MeshPay.',
        manual: METRICS,
        expression: fromLedger('withdrawals_payable'),
        unit: 'none',
      }),
      figure({
        title: 'Withdrawals on hold',
        description: 'They may have been paid before a restore, and wait for your decision.',
        manual: runbook('WithdrawalsHeld'),
        expression: fromLedger('withdrawals_held'),
        unit: 'none',
        from: [[1, 'orange']],
      }),
      figure({
        title: 'Contradicted withdrawals',
        description: 'The authorities have a different receipt for them.',
        manual: runbook('WithdrawalContradicted'),
        expression: fromLedger('withdrawals_contradicted'),
        unit: 'none',
        from: [[1, 'red']],
      }),
    ),
    line(
      8,
      graph({
        title: 'Top-ups and withdrawals',
        description: 'Credits paid on the mesh, and withdrawals settled or voided, per second.',
        manual: METRICS,
        queries: [
          [rate('meshpay_gateway_paid_out_total{@}'), 'top-ups'],
          [rate('meshpay_gateway_withdrawals_total{@}', 'outcome'), '{{outcome}} withdrawals'],
        ],
        unit: PER_SECOND,
      }),
      graph({
        title: 'Longest wait for the mesh',
        description:
          'The age of the oldest unpaid top-up, and of the oldest receipt that no quorum has acknowledged.',
        manual: runbook('GatewayNotPayingOut'),
        queries: [
          [fromLedger('credits_owed_age_seconds'), 'top-up'],
          [fromLedger('withdrawals_untold_age_seconds'), 'receipt'],
        ],
        unit: 's',
      }),
      incidents({
        title: 'Failures',
        description:
          "Failures per second: wallets' requests by error code, credits refused over HTTP, attempts to pay a credit, and database errors.",
        manual: runbook('GatewayBooksAway'),
        queries: [
          [rate('meshpay_gateway_refusals_total{@}', 'code'), '{{code}}'],
          [rate('meshpay_gateway_credits_total{@, result="refused"}'), 'credit refused'],
          [rate('meshpay_gateway_payout_failures_total{@}'), 'credit not paid'],
          [rate('meshpay_gateway_books_errors_total{@}'), 'database error'],
        ],
        unit: PER_SECOND,
      }),
    ),
  ],
  details: {
    'Ledger database': [
      line(
        7,
        graph({
          title: 'Settlement latency',
          description: "The time from a withdrawal's arrival until its receipt is in the ledger.",
          manual: METRICS,
          queries: p50AndP99('meshpay_gateway_settlement_seconds_bucket{@}'),
          unit: 's',
        }),
        graph({
          title: 'Requests waiting',
          description:
            "Wallets' requests that wait for the database. At 1,000, further ones are refused.",
          manual: runbook('GatewayBooksAway'),
          queries: [['meshpay_gateway_requests_waiting{@}', '{{gateway}}']],
          unit: 'short',
        }),
        graph({
          title: 'Current copies',
          description: 'The witnesses that have the whole ledger.',
          manual: runbook('LedgerCopiesMissing'),
          queries: [[`${COPIES} and ${EXPECTED_COPIES} > 0`, '{{gateway}}']],
          unit: 'short',
          empty: 'None seen',
        }),
      ),
    ],
  },
};
