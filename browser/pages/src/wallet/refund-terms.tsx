import type { VNode } from 'preact';
import { defineText, useFormat, useSite } from '../common/index.js';

const useText = defineText(
  'refunds',
  {
    deadline: (day: string) => `Get your money back by ${day}.`,
    fromHome: 'After the event, you can have it sent to your bank account from this page.',
    contact: 'Contact',
    terms: 'Terms',
  },
  {
    deadline: (day) => `Holen Sie sich Ihr Geld bis zum ${day} zurück.`,
    fromHome: 'Nach der Veranstaltung können Sie es sich über diese Seite überweisen lassen.',
    contact: 'Kontakt',
    terms: 'Bedingungen',
  },
);

/** Says until when money can be had back, and whom to ask. `how` applies while the event lasts. */
export function RefundTerms({ how }: { how?: string | false }): VNode {
  const t = useText();
  const format = useFormat();
  const { refunds, refundsOnly, cashOnly } = useSite();
  const { contact, deadline, terms } = refunds;
  const sentences = [
    !refundsOnly && how,
    deadline && t.deadline(format.day(deadline)),
    deadline && !refundsOnly && !cashOnly && t.fromHome,
  ].filter(Boolean);
  return (
    <>
      {sentences.length > 0 && <p class="center muted small">{sentences.join(' ')}</p>}
      {(contact || terms) && (
        <p class="center muted small user-text">
          {contact && (
            <>
              {t.contact}: <bdi>{contact}</bdi>
            </>
          )}
          {contact && terms && ' · '}
          {terms && (
            <a href={terms} target="_blank" rel="noopener noreferrer">
              {t.terms}
            </a>
          )}
        </p>
      )}
    </>
  );
}
