import { expect, it } from 'vitest';
import { isWebView } from './web-view.js';

const IPHONE = 'Mozilla/5.0 (iPhone; CPU iPhone OS 17_5 like Mac OS X) AppleWebKit/605.1.15';
const CHROME = 'AppleWebKit/537.36 Chrome/125.0.0.0 Mobile Safari/537.36';

it.each([
  [`${IPHONE} Version/17.5 Mobile/15E148 Safari/604.1`, false, false],
  [`${IPHONE} CriOS/125.0 Mobile/15E148 Safari/604.1`, false, false],
  [`Mozilla/5.0 (Linux; Android 10; K) ${CHROME}`, false, false],
  [`${IPHONE} Mobile/15E148`, true, false],
  [`${IPHONE} Mobile/15E148`, false, true],
  [`${IPHONE} Mobile/15E148 Safari/604.1 Instagram 330.0`, false, true],
  [`Mozilla/5.0 (Linux; Android 10; K; wv) ${CHROME}`, false, true],
])('%s, on the home screen: %s, is a web view: %s', (userAgent, isOnHomeScreen, expected) => {
  expect(isWebView(userAgent, isOnHomeScreen)).toBe(expected);
});
