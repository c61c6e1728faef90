import { expect, it } from 'vitest';
import { chooseLanguage, chooseLocale } from './i18n.js';

const STAFF = ['en', 'de'];

it('chooses the first language that the page speaks', () => {
  expect(chooseLanguage(['fr-CH', 'de-CH', 'en'], STAFF)).toBe('de');
  expect(chooseLanguage(['fr-CH', 'de-CH', 'en'], [...STAFF, 'fr'])).toBe('fr');
  expect(chooseLanguage(['fr'], STAFF)).toBe('en');
  expect(chooseLanguage([], STAFF)).toBe('en');
  expect(chooseLanguage(['arn-CL'], ['ar'])).toBe('en');
  expect(chooseLanguage(['fa-af'], ['fa', 'fa-AF'])).toBe('fa-AF');
});

it('formats for the browser’s locale unless the user has switched the language', () => {
  expect(chooseLocale('de', ['de-CH', 'en-GB'], STAFF)).toBe('de-CH');
  expect(chooseLocale('en', ['fr-FR'], STAFF)).toBe('fr-FR');
  expect(chooseLocale('en', ['de-CH', 'en-GB'], STAFF)).toBe('en-GB');
  expect(chooseLocale('de', ['en-US'], STAFF)).toBe('de');
  expect(chooseLocale('en', ['en-US@posix'], STAFF)).toBe('en');
});
