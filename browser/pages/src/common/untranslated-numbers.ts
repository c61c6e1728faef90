import { options, toChildArray, type ComponentChildren } from 'preact';

/**
 * Excludes every text with a number from the browser's page translation. A translator replaces text
 * nodes, after which Preact updates nodes that are no longer displayed, so an old amount would stay.
 */
export function keepNumbersUntranslated(): void {
  const next = options.vnode?.bind(options);
  options.vnode = (vnode) => {
    const props = vnode.props as { children?: ComponentChildren; translate?: boolean };
    if (typeof vnode.type === 'string' && toChildArray(props.children).some(hasNumber)) {
      props.translate = false;
    }
    next?.(vnode);
  };
}

const hasNumber = (child: unknown): boolean =>
  typeof child === 'number' || (typeof child === 'string' && /\p{Nd}/u.test(child));
