import type { VNode } from 'preact';

const CIRCLE = 'M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18z';

const PATHS = {
  alert: 'M12 3 2 20h20zM12 10v4M12 17v.01',
  back: 'M15 5l-7 7 7 7',
  ban: `${CIRCLE}M6 6l12 12`,
  bank: 'M3 9l9-5 9 5zM6 12v5M12 12v5M18 12v5M3 20h18',
  camera: 'M3 8h4l2-3h6l2 3h4v11H3zM12 10a3 3 0 1 0 0 6 3 3 0 0 0 0-6z',
  cameraOff: 'M3 8h4l2-3h6l2 3h4v11H3zM2 3l20 19',
  cameraSwitch: 'M3 8h4l2-3h6l2 3h4v11H3zM8 13h8M10 11l-2 2 2 2M14 11l2 2-2 2',
  check: 'M5 12.5l4.5 4.5L19 7.5',
  clock: `${CIRCLE}M12 7v5l3 2`,
  close: 'M6 6l12 12M18 6 6 18',
  copy: 'M9 9h11v11H9zM5 15H4V4h11v1',
  cup: 'M5 8h14l-2.5 13h-9zM12 15l2-12h4',
  delete: 'M9 5h12v14H9l-6-7zM12 9.5l5 5M17 9.5l-5 5',
  download: 'M12 4v11M7 10l5 5 5-5M4 20h16',
  forward: 'M9 5l7 7-7 7',
  globe: `${CIRCLE}M3 12h18M12 3c-5 5-5 13 0 18 5-5 5-13 0-18`,
  grid: 'M4 4h6v6H4zM14 4h6v6h-6zM4 14h6v6H4zM14 14h6v6h-6z',
  help: 'M8.5 9a3.5 3.5 0 1 1 5.2 3c-1.1.7-1.7 1.3-1.7 2.5M12 18.5v.01',
  history: 'M4 6h16M4 12h16M4 18h10',
  info: `${CIRCLE}M12 11v5M12 8v.01`,
  key: 'M8 12a4 4 0 1 0 0 8 4 4 0 0 0 0-8zM11 13l9-9M16 8l3 3',
  keypad: 'M5 5h2M11 5h2M17 5h2M5 10h2M11 10h2M17 10h2M5 15h2M11 15h2M17 15h2M11 20h2',
  plus: 'M12 5v14M5 12h14',
  print: 'M7 8V3h10v5M7 17H3V8h18v9h-4M7 13h10v8H7z',
  receive: 'M17 7 7 17M7 9v8h8',
  refund: 'M9 4 4 9l5 5M4 9h10a5.5 5.5 0 0 1 0 11h-3',
  scan: 'M4 8V4h4M16 4h4v4M20 16v4h-4M8 20H4v-4M7 12h10',
  send: 'M7 17 17 7M9 7h8v8',
  settings: 'M4 7h16M4 17h16M9 4v6M15 14v6',
  shield: 'M12 3 4 6v6c0 4.5 3.5 8 8 9 4.5-1 8-4.5 8-9V6zM8.5 12l2.5 2.5 4.5-5',
} as const;

export type IconName = keyof typeof PATHS;

/** These point along the line of text, so a right-to-left page mirrors them. */
const DIRECTIONAL: readonly IconName[] = [
  'back',
  'forward',
  'history',
  'receive',
  'refund',
  'send',
];

/** A decorative icon; the text beside it carries the meaning. */
export function Icon({ name }: { name: IconName }): VNode {
  return (
    <svg
      class={DIRECTIONAL.includes(name) ? 'icon icon-directional' : 'icon'}
      viewBox="0 0 24 24"
      aria-hidden="true"
    >
      <path d={PATHS[name]} />
    </svg>
  );
}
