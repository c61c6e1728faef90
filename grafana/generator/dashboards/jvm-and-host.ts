import { type Dashboard, line } from '../dashboard.ts';
import { METRICS, type Query, graph, runbook } from '../panels.ts';
import { rate } from '../promql.ts';

/** A line for each authority. A cluster has the highest value of its machines. */
function highest(expression: string): Query[] {
  return [[`max by (authority) (${expression})`, '{{authority}}']];
}

const MACHINE = 'authority, instance';
const LAGGING = runbook('EventLoopLagging');

export const jvmAndHost: Dashboard = {
  file: 'jvm-and-host.json',
  uid: 'meshpay-jvm',
  title: 'JVM and host',
  description:
    'Whether the authorities lack cores, memory or files. A cluster shows its highest value.',
  targets: 'up{job="meshpay-authority"}',
  server: { label: 'authority', title: 'Authority' },
  lines: [
    line(
      8,
      graph({
        title: 'Cores used',
        description: "CPU seconds per second of the authority's process.",
        manual: LAGGING,
        queries: highest('rate(process_cpu_time_ns_total{@}[$__rate_interval]) / 1e9'),
        unit: 'short',
      }),
      graph({
        title: 'Host CPU',
        description: 'The CPU usage of all processes on the host, as a share of all cores.',
        manual: LAGGING,
        queries: highest('system_cpu_usage{@}'),
        unit: 'percentunit',
        max: 1,
      }),
      graph({
        title: 'Time paused for GC',
        description: 'The share of time in which the JVM was paused for garbage collection.',
        manual: LAGGING,
        queries: highest(rate('jvm_gc_pause_seconds_sum{@}', MACHINE)),
        unit: 'percentunit',
        empty: 'None seen',
      }),
    ),
    line(
      8,
      graph({
        title: 'Heap used',
        description: 'Heap memory in use. Its lowest points should not keep rising.',
        manual: METRICS,
        queries: highest(`sum by (${MACHINE}) (jvm_memory_used_bytes{@, area="heap"})`),
        unit: 'bytes',
      }),
      graph({
        title: 'File descriptors used',
        description: "Open files and sockets, as a share of the process's limit.",
        manual: runbook('FileDescriptorsLow'),
        queries: highest('process_files_open_files{@} / process_files_max_files{@}'),
        unit: 'percentunit',
      }),
      graph({
        title: 'Uptime',
        description: 'A drop is a restart. A cluster shows its youngest machine.',
        manual: runbook('AuthorityDown'),
        queries: [['min by (authority) (process_uptime_seconds{@})', '{{authority}}']],
        unit: 's',
      }),
    ),
  ],
  details: {},
};
