import type { VNode } from 'preact';
import { defineText, useSite } from '../common/index.js';

const useText = defineText(
  'privacy',
  {
    private:
      'Other visitors cannot look up your balance or payments. The organisers, and anyone they give access to their network, can see them.',
    public: 'Anyone on this Wi-Fi can look up your balance and payments.',
  },
  {
    private:
      'Andere Gäste können Ihr Guthaben und Ihre Zahlungen nicht abfragen. Die Veranstalter und alle, denen sie Zugang zu ihrem Netz geben, können sie sehen.',
    public: 'Alle in diesem WLAN können Ihr Guthaben und Ihre Zahlungen abfragen.',
  },
);

/** Says who can see the wallet's payments at this site. */
export function PrivacyNote(): VNode {
  const t = useText();
  return <p class="muted small">{useSite().privateReads ? t.private : t.public}</p>;
}
