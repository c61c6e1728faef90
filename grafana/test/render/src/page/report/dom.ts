import type { VizPanel } from '@grafana/scenes';

/** Layout rounds to whole pixels. */
const TOLERANCE = 1;

export function panelElement(panel: VizPanel): Element | null {
  return document.querySelector(`[data-viz-panel-key="${panel.state.key}"]`);
}

export function all(parent: Element, selector: string): Element[] {
  return [...parent.querySelectorAll(selector)];
}

export function textOf(element: Element | null | undefined): string {
  return element?.textContent.trim() ?? '';
}

export function needsScrolling(element: Element): boolean {
  return (
    element.scrollWidth > element.clientWidth + TOLERANCE ||
    element.scrollHeight > element.clientHeight + TOLERANCE
  );
}

/** Whether any of an element's text is to the left or right of a container. */
export function isTextCut(element: Element, container = element): boolean {
  const text = textBounds(element);
  const box = container.getBoundingClientRect();
  return text.width > 0 && (text.left < box.left - TOLERANCE || text.right > box.right + TOLERANCE);
}

/** An ellipsis appears for a fraction of a pixel, which `scrollWidth` would round away. */
export function hasEllipsis(element: Element): boolean {
  return textBounds(element).width > element.getBoundingClientRect().width + 0.05;
}

export function sticksOutVertically(element: Element, container: Element): boolean {
  const inner = element.getBoundingClientRect();
  const outer = container.getBoundingClientRect();
  return inner.top < outer.top - TOLERANCE || inner.bottom > outer.bottom + TOLERANCE;
}

function textBounds(element: Element): DOMRect {
  const range = document.createRange();
  range.selectNodeContents(element);
  return range.getBoundingClientRect();
}
