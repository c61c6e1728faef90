import { type Page, expect } from '@playwright/test';

/** Phones and a tablet in both orientations. The last one is a phone at 200 % zoom. */
const SIZES = [
  [320, 480],
  [480, 320],
  [375, 553],
  [750, 342],
  [390, 664],
  [768, 1024],
  [1024, 768],
  [195, 332],
] as const;

/**
 * Asserts at every size that nothing is wider than the screen. Without zoom, the actions, the QR
 * code and the keys must also be in view without scrolling, and must not overlap.
 */
export async function expectFits(page: Page): Promise<void> {
  const original = page.viewportSize();
  for (const [width, height] of SIZES) {
    await page.setViewportSize({ width, height });
    const problems = await page.evaluate((width) => {
      scrollTo(0, 0);
      const found = document.documentElement.scrollWidth > width ? ['too wide'] : [];
      if (width < 320) return found;
      const parts = [
        ...document.querySelectorAll('.screen-actions, .screen-body > .qr, .keypad-keys'),
      ];
      for (const part of parts) {
        const a = part.getBoundingClientRect();
        if (a.top < 0 || a.bottom > innerHeight + 1) found.push(`${part.classList[0]} is cut off`);
        for (const b of parts
          .filter((each) => each !== part)
          .map((each) => each.getBoundingClientRect())) {
          if (a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom)
            found.push(`${part.classList[0]} overlaps`);
        }
      }
      return found;
    }, width);
    expect.soft(problems, `${await page.title()} at ${width}x${height}`).toEqual([]);
  }
  if (original) await page.setViewportSize(original);
}
