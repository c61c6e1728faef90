import type { VNode } from 'preact';
import { offeredLanguages, setLanguage, useLanguage } from '../i18n.js';
import { useText } from '../text.js';
import { Icon } from './Icon.js';

/** Offers the page's languages by their own names: two as a switch, and more as a list. */
export function LanguagePicker(): VNode {
  const t = useText();
  const current = useLanguage();
  const languages = offeredLanguages();
  const [other, ...more] = languages.filter(({ tag }) => tag !== current);
  if (other && more.length === 0) {
    return (
      <button
        class="language"
        type="button"
        lang={other.tag}
        onClick={() => void setLanguage(other.tag)}
      >
        {other.name}
      </button>
    );
  }
  return (
    <span class="language">
      <Icon name="globe" />
      <span aria-hidden="true">{languages.find(({ tag }) => tag === current)?.name}</span>
      <select
        aria-label={t.language}
        value={current}
        onChange={(event) => void setLanguage(event.currentTarget.value)}
      >
        {languages.map(({ tag, name }) => (
          <option key={tag} value={tag} lang={tag}>
            {name}
          </option>
        ))}
      </select>
    </span>
  );
}
