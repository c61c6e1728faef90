import type { ComponentChildren, VNode } from 'preact';
import { useText } from '../text.js';
import { Icon } from './Icon.js';

const NOTICE_ICONS = { info: 'info', success: 'check', warning: 'alert', error: 'alert' } as const;
const OUTCOME_ICONS = {
  success: 'check',
  pending: 'clock',
  unknown: 'help',
  error: 'close',
} as const;

export function Notice(props: {
  kind?: keyof typeof NOTICE_ICONS;
  children: ComponentChildren;
}): VNode {
  const { kind = 'info', children } = props;
  return (
    <div class={`notice tone-${kind}`} role={kind === 'error' ? 'alert' : 'status'}>
      <Icon name={NOTICE_ICONS[kind]} />
      <div>{children}</div>
    </div>
  );
}

/** A lasting condition above every screen, with the way to deal with it. */
export function Banner(props: {
  action: string;
  onClick: () => void;
  children: ComponentChildren;
}): VNode {
  return (
    <div class="banner banner-error no-print">
      <span role="status">{props.children}</span>
      <button type="button" onClick={() => props.onClick()}>
        {props.action}
      </button>
    </div>
  );
}

/** The result of a payment, told apart by shape as well as by colour. */
export function Outcome(props: {
  kind: keyof typeof OUTCOME_ICONS;
  title?: string;
  children?: ComponentChildren;
}): VNode {
  const { kind, title, children } = props;
  return (
    <div class={`outcome tone-${kind}`} role={kind === 'error' ? 'alert' : 'status'}>
      <span class="outcome-mark" key={kind}>
        <Icon name={OUTCOME_ICONS[kind]} />
      </span>
      {title && <p class="outcome-title">{title}</p>}
      {children}
    </div>
  );
}

export function Spinner({ label }: { label?: string }): VNode {
  const t = useText();
  return (
    <p class="waiting" role="status">
      <span class="spinner" />
      {label ?? t.loading}
    </p>
  );
}

/** Text for screen readers only, read out when it changes. */
export function Announce({ children }: { children?: ComponentChildren }): VNode {
  return (
    <div class="visually-hidden" role="status">
      {children}
    </div>
  );
}
