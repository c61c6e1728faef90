import type { ComponentChildren, VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { useBackGesture } from '../back.js';
import { guardScreen, isBeingTapped } from '../tap-guard.js';
import { useText } from '../text.js';
import { Icon } from './Icon.js';

export interface ScreenProps {
  title: string;
  /** For the back button and the phone's back gesture. */
  onBack?: () => void;
  /** The main action first, then any others. They stay in view. */
  actions?: ComponentChildren;
  tone?: 'success';
  /** Shares the row of the heading. */
  aside?: ComponentChildren;
  /** For a screen with a layout of its own. */
  class?: string;
  children?: ComponentChildren;
}

/** Enter submits a field or the keypad. It confirms no other screen, so pressing it twice pays nothing. */
function isSubmission({ key, repeat, isComposing, target }: KeyboardEvent): boolean {
  if (key !== 'Enter' || repeat || isComposing || !(target instanceof Element)) return false;
  if (target instanceof HTMLInputElement) return target.form === null && target.type !== 'file';
  return !target.matches('button, a, textarea') && document.querySelector('.keypad') !== null;
}

/** One step of a page. Its heading takes the focus, so that a screen reader announces the step. */
export function Screen(props: ScreenProps): VNode {
  const { title, onBack, actions, tone, aside, children } = props;
  const t = useText();
  const heading = useRef<HTMLHeadingElement>(null);
  const body = useRef<HTMLDivElement>(null);
  const actionBar = useRef<HTMLDivElement>(null);
  useBackGesture(onBack);
  useLayoutEffect(() => {
    document.title = `${title} · MeshPay`;
    heading.current?.focus({ preventScroll: true });
    if (!isBeingTapped(body.current)) scrollTo(0, 0);
    guardScreen(actionBar.current);
  }, [title]);
  useLayoutEffect(() => {
    const submit = (event: KeyboardEvent): void => {
      if (!isSubmission(event)) return;
      event.preventDefault();
      actionBar.current?.querySelector<HTMLElement>('.button-primary')?.click();
    };
    addEventListener('keydown', submit);
    return () => removeEventListener('keydown', submit);
  }, []);

  return (
    <main class={['screen', tone && `screen-${tone}`, props.class].filter(Boolean).join(' ')}>
      <div class="screen-head">
        {onBack && (
          <button
            key={title}
            class="icon-button"
            type="button"
            aria-label={t.back}
            onClick={() => onBack()}
          >
            <Icon name="back" />
          </button>
        )}
        <h1 ref={heading} tabIndex={-1}>
          {title}
        </h1>
        {aside}
      </div>
      <div class="screen-body" ref={body}>
        {children}
      </div>
      {actions && (
        // The key gives each step its own buttons, so that none inherits a busy state.
        <div class="screen-actions" key={title} ref={actionBar}>
          {actions}
        </div>
      )}
    </main>
  );
}
