import type { ComponentChildren, VNode } from 'preact';
import { Icon, type IconName } from './Icon.js';

export function Card({ children }: { children: ComponentChildren }): VNode {
  return <div class="card">{children}</div>;
}

export function List({ children }: { children: ComponentChildren }): VNode {
  return <ul class="list">{children}</ul>;
}

export interface RowProps {
  title: ComponentChildren;
  detail?: ComponentChildren;
  end?: ComponentChildren;
  icon?: IconName;
  onClick?: () => void;
}

export function Row({ title, detail, end, icon, onClick }: RowProps): VNode {
  const content = (
    <>
      {icon && (
        <span class="row-icon">
          <Icon name={icon} />
        </span>
      )}
      <span class="row-text">
        <span class="row-title">{title}</span> {detail && <span class="row-detail">{detail}</span>}
      </span>{' '}
      {end ? <span class="row-end">{end}</span> : onClick && <Icon name="forward" />}
    </>
  );
  return (
    <li>
      {onClick ? (
        <button class="row" type="button" onClick={() => onClick()}>
          {content}
        </button>
      ) : (
        <div class="row">{content}</div>
      )}
    </li>
  );
}

/** Labelled values, such as the details of a payment. */
export function Facts({
  rows,
}: {
  rows: readonly (readonly [string, ComponentChildren])[];
}): VNode {
  return (
    <dl class="facts">
      {rows.map(([label, value]) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}
