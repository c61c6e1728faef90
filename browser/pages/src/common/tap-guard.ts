// Keeps a tap that was meant for one screen from pressing a button of the next.
//
// When a screen changes, an invisible shield covers the place of the last tap for a moment. The time
// counts from the change and not from the tap, because people tap again while they wait for an answer.
// Within a screen, a shield covers each control that takes another's place, as when a list gains a row.

const SHIELD_MILLIS = { touch: 1000, mouse: 250 };
/** A tap on a shield keeps it up this much longer, so that repeated taps never get through. */
const EXTENSION_MILLIS = 400;
/** A screen that appears this long after the last tap may meet a finger that is already on its way. */
const UNPROMPTED_MILLIS = 1000;
const FINGER_RADIUS_PIXELS = 24;
const DISPLACEMENT_MILLIS = 500;
const CONTROLS = 'button, a, label';

interface Tap {
  readonly control: Element | undefined;
  readonly label: string | undefined;
  readonly area: DOMRect;
  readonly device: keyof typeof SHIELD_MILLIS;
  readonly millis: number;
}

let lastTap: Tap | undefined;
/** Where the controls in view were last seen. It is kept only for touch screens. */
let places = new Map<Element, DOMRect>();

const controlOf = ({ target }: Event): Element | undefined =>
  (target instanceof Element && target.closest(CONTROLS)) || undefined;

const overlap = (a: DOMRect, b: DOMRect): boolean =>
  a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;

const coversCentre = (a: DOMRect, b: DOMRect): boolean =>
  overlap(a, new DOMRect(b.x + b.width / 2, b.y + b.height / 2));

export function startTapGuard(): void {
  let lastClicked: Element | undefined;
  addEventListener('pointerup', recordTap, true);
  for (const type of ['pointerup', 'scroll', 'resize']) addEventListener(type, recordPlaces, true);
  new MutationObserver(guardDisplaced).observe(document.getElementById('app') ?? document.body, {
    subtree: true,
    childList: true,
    characterData: true,
  });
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

function recordPlaces(): void {
  const controls = lastTap?.device === 'touch' ? [...document.querySelectorAll(CONTROLS)] : [];
  const view = new DOMRect(0, 0, innerWidth, innerHeight);
  places = new Map(
    controls
      .map((each) => [each, each.getBoundingClientRect()] as const)
      .filter(([, box]) => overlap(box, view)),
  );
}

function guardDisplaced(): void {
  const before = places;
  recordPlaces();
  if (!lastTap) return;
  for (const [control, place] of before) {
    const now = places.get(control);
    if (now && coversCentre(now, place)) continue;
    for (const [successor, box] of places) {
      if (!coversCentre(box, place)) continue;
      const earlier = before.get(successor);
      // New controls in the place of removed ones are a new view, which the user has asked for.
      const isSurprise = earlier
        ? !coversCentre(earlier, place)
        : control.isConnected || control === lastTap.control;
      if (isSurprise) shield(box, lastTap, DISPLACEMENT_MILLIS);
    }
  }
}

/** Whether a control in this element has just been tapped, and may be tapped again. */
export function isBeingTapped(element: Element | null): boolean {
  if (!lastTap?.control || !element?.contains(lastTap.control)) return false;
  return isUnchanged(lastTap) && performance.now() - lastTap.millis < UNPROMPTED_MILLIS;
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

function shield(area: DOMRect, { device }: Tap, millis = SHIELD_MILLIS[device]): void {
  const element = Object.assign(document.createElement('div'), { className: 'tap-shield' });
  for (const side of ['left', 'top', 'width', 'height'] as const) {
    element.style[side] = `${area[side]}px`;
  }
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
