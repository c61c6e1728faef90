// Keeps a tap that was meant for one screen from pressing a button of the next.
//
// When a screen changes, an invisible shield covers the place of the last tap for a moment. The time
// counts from the change and not from the tap, because people tap again while they wait for an answer.

const SHIELD_MILLIS = { touch: 1000, mouse: 250 };
/** A tap on a shield keeps it up this much longer, so that repeated taps never get through. */
const EXTENSION_MILLIS = 400;
/** A screen that appears this long after the last tap may meet a finger that is already on its way. */
const UNPROMPTED_MILLIS = 1000;
const FINGER_RADIUS_PIXELS = 24;

interface Tap {
  readonly control: Element | undefined;
  readonly label: string | undefined;
  readonly area: DOMRect;
  readonly device: keyof typeof SHIELD_MILLIS;
  readonly millis: number;
}

let lastTap: Tap | undefined;

const controlOf = ({ target }: Event): Element | undefined =>
  (target instanceof Element && target.closest('button, a, label')) || undefined;

const overlap = (a: DOMRect, b: DOMRect): boolean =>
  a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;

export function startTapGuard(): void {
  let lastClicked: Element | undefined;
  addEventListener('pointerup', recordTap, true);
  addEventListener(
    'click',
    (event) => {
      // The system's double-click time for a mouse can be longer than the shield lasts.
      const control = controlOf(event);
      if (event.detail > 1 && lastTap?.device === 'mouse' && control !== lastClicked) {
        event.preventDefault();
        event.stopPropagation();
      } else {
        lastClicked = control;
      }
    },
    true,
  );
}

function recordTap(event: PointerEvent): void {
  const control = controlOf(event);
  const [x, y, radius] = [event.clientX, event.clientY, FINGER_RADIUS_PIXELS];
  const box = control?.getBoundingClientRect() ?? new DOMRect(x, y);
  const [left, top] = [Math.min(box.left, x - radius), Math.min(box.top, y - radius)];
  const [right, bottom] = [Math.max(box.right, x + radius), Math.max(box.bottom, y + radius)];
  lastTap = {
    control,
    label: control?.textContent ?? undefined,
    area: new DOMRect(left, top, right - left, bottom - top),
    device: event.pointerType === 'mouse' ? 'mouse' : 'touch',
    millis: performance.now(),
  };
}

/** Call this when a screen has appeared. */
export function guardScreen(actions: Element | null): void {
  if (!lastTap) return;
  if (!isUnchanged(lastTap)) shield(lastTap.area, lastTap);
  if (actions && performance.now() - lastTap.millis > UNPROMPTED_MILLIS) {
    shield(actions.getBoundingClientRect(), lastTap);
  }
}

/** Call this when a button has appeared or changed its meaning within a screen. */
export function guardButton(button: Element): void {
  if (!lastTap || isUnchanged(lastTap)) return;
  if (overlap(button.getBoundingClientRect(), lastTap.area)) shield(lastTap.area, lastTap);
}

/** A control that is still there, such as "Earlier day", can be tapped again at once. */
function isUnchanged({ control, label }: Tap): boolean {
  return control?.isConnected === true && control.textContent === label;
}

function shield(area: DOMRect, { device }: Tap): void {
  const element = Object.assign(document.createElement('div'), { className: 'tap-shield' });
  for (const side of ['left', 'top', 'width', 'height'] as const) {
    element.style[side] = `${area[side]}px`;
  }
  const millis = SHIELD_MILLIS[device];
  const endMillis = performance.now() + millis;
  let timer = setTimeout(() => element.remove(), millis);
  element.addEventListener('pointerdown', () => {
    clearTimeout(timer);
    const remainingMillis = Math.max(endMillis - performance.now(), EXTENSION_MILLIS);
    timer = setTimeout(() => element.remove(), remainingMillis);
  });
  document.body.append(element);
  if (device === 'mouse') return;
  // Shows that the buttons are not ready yet.
  for (const button of document.querySelectorAll('.button')) {
    if (overlap(button.getBoundingClientRect(), area)) {
      button.animate({ opacity: [0.5, 0.5, 1], offset: [0, 0.85, 1] }, millis);
    }
  }
}
