import type { ComponentChildren, RefObject, VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';

/** A lower window shrinks the page, which then keeps the layout that a real device has. */
const PAGE_HEIGHT_MIN_PIXELS = 600;

/** A real page in the frame of a tablet or a phone. */
export function Device(props: {
  kind: 'till' | 'wallet';
  title: string;
  src: string;
  frame: RefObject<HTMLIFrameElement | null>;
  /** The caption. */
  children: ComponentChildren;
}): VNode {
  const { kind, title, src, frame, children } = props;
  const glass = useRef<HTMLDivElement>(null);
  const [scale, setScale] = useState(1);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([entry]) => {
      if (entry) setScale(Math.min(1, entry.contentRect.height / PAGE_HEIGHT_MIN_PIXELS));
    });
    if (glass.current) observer.observe(glass.current);
    return () => observer.disconnect();
  }, []);

  // The wallet beside the till has scanned the code already.
  function hideCodeLinks(): void {
    frame.current?.contentDocument?.styleSheets[0]?.insertRule('#app .till-link { display: none }');
  }

  return (
    <section class={`demo-device demo-${kind}`} aria-label={title}>
      <div class="demo-caption">{children}</div>
      <div class="demo-glass" ref={glass} style={{ '--scale': scale }}>
        <iframe key={src} ref={frame} title={title} src={src} onLoad={hideCodeLinks} />
      </div>
    </section>
  );
}
