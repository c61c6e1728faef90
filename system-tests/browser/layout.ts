import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { AxeBuilder } from '@axe-core/playwright';
import { type Page, expect, test } from '@playwright/test';

const AXE_FILE = createRequire(import.meta.url).resolve('axe-core/axe.min.js');

/** Fails if axe finds a serious or critical violation on the page's current screen. */
export async function expectAccessible(page: Page): Promise<void> {
  // AxeBuilder evaluates its source twice for each call (`analyze` and `inject`), so it gets none.
  if (!(await page.evaluate(() => 'axe' in window)))
    await page.evaluate(readFileSync(AXE_FILE, 'utf8'));
  const { violations } = await new AxeBuilder({ page, axeSource: '// already loaded' })
    // The default mode opens a new tab to merge the results of frames. The pages have no frames.
    .setLegacyMode()
    // All rules run, but only violations are sent to Node (`noPassesReporter` in axe.js).
    .options({ reporter: 'no-passes' })
    .analyze();
  const serious = violations.filter(({ impact }) => impact === 'serious' || impact === 'critical');
  expect(serious.map(({ id, nodes }) => [id, nodes.map(({ html }) => html)])).toEqual([]);
}

/** If MESHPAY_SCREENSHOTS is set, saves a picture for review. No test compares it. */
export async function saveScreenshot(
  page: Page,
  name: string,
  options?: { fullPage: true },
): Promise<void> {
  if (process.env.MESHPAY_SCREENSHOTS)
    await page.screenshot({ path: test.info().outputPath(`${name}.png`), ...options });
}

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
