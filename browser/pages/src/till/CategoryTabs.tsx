import type { VNode } from 'preact';
import type { Category } from './categories.js';
import { useSaleText } from './sale-text.js';

/** Follows the keyboard as the "Tabs" pattern of the ARIA Authoring Practices Guide does. */
export function CategoryTabs(props: {
  tabs: readonly Category[];
  open: Category | undefined;
  onOpen: (tab: Category) => void;
}): VNode {
  const { tabs, open, onOpen } = props;
  const t = useSaleText();

  function move(event: KeyboardEvent, from: number): void {
    const targets: Record<string, number | undefined> = {
      ArrowLeft: from - 1 + tabs.length,
      ArrowRight: from + 1,
      Home: 0,
      End: tabs.length - 1,
    };
    const target = targets[event.key];
    // With Alt, the arrows are the browser's Back and Forward.
    if (target === undefined || event.altKey || event.metaKey) return;
    event.preventDefault();
    const siblings = (event.currentTarget as HTMLElement).parentElement?.children;
    const button = siblings?.[target % tabs.length] as HTMLElement;
    button.focus();
    button.click();
  }

  return (
    <div class="till-tabs" role="tablist" aria-label={t.products}>
      {tabs.map((tab, index) => (
        <button
          key={tab.key}
          type="button"
          role="tab"
          aria-selected={tab === open}
          tabIndex={tab === open ? 0 : -1}
          data-colour={tab.colour}
          onClick={() => onOpen(tab)}
          onKeyDown={(event) => move(event, index)}
        >
          <bdi>{tab.name ?? t.otherProducts}</bdi>
        </button>
      ))}
    </div>
  );
}
