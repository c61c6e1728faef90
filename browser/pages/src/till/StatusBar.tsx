import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Icon } from '../common/index.js';

/** Something that the seller must know for as long as it lasts. */
export interface Condition {
  readonly text: string;
  readonly action?: { readonly label: string; readonly run: () => void };
}

/**
 * Shows the first condition, and after a tap all of them in full. It covers the page's header and
 * takes no space, so that no button moves when a condition begins or ends.
 */
export function StatusBar({ conditions }: { conditions: readonly Condition[] }): VNode {
  return (
    <div class="till-status no-print" role="status">
      {conditions.length > 0 && <Conditions conditions={conditions} />}
    </div>
  );
}

function Conditions({ conditions }: { conditions: readonly Condition[] }): VNode {
  const [isExpanded, setExpanded] = useState(false);
  const shown = isExpanded ? conditions : conditions.slice(0, 1);
  return (
    <div class={isExpanded ? 'till-conditions till-conditions-expanded' : 'till-conditions'}>
      {shown.map(({ text, action }) => (
        <div key={text} class={action ? 'tone-error' : 'tone-warning'}>
          <button type="button" aria-expanded={isExpanded} onClick={() => setExpanded(!isExpanded)}>
            <span>{text}</span>
            {shown.length < conditions.length && <b>+{conditions.length - 1}</b>}
            <Icon name={isExpanded ? 'close' : 'info'} />
          </button>
          {action && (
            <button
              type="button"
              onClick={() => {
                setExpanded(false);
                action.run();
              }}
            >
              {action.label}
            </button>
          )}
        </div>
      ))}
    </div>
  );
}
