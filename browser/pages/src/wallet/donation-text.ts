import { defineText } from '../common/index.js';

export const useDonationText = defineText(
  'donation',
  {
    donate: 'Donate',
    detail: 'Give it to the organiser',
    rest: 'Donate what is left',
    organiser: 'The organiser',
    warning: 'You give this money to the organiser. You cannot get it back.',
    confirm: (amount: string) => `Donate ${amount}`,
    donation: 'Donation',
    donated: 'Thank you!',
    donatedHint: 'Your donation has reached the organiser.',
  },
  {
    donate: 'Spenden',
    detail: 'Dem Veranstalter schenken',
    rest: 'Den Rest spenden',
    organiser: 'Den Veranstalter',
    warning: 'Sie schenken dieses Geld dem Veranstalter. Sie bekommen es nicht zurück.',
    confirm: (amount) => `${amount} spenden`,
    donation: 'Spende',
    donated: 'Vielen Dank!',
    donatedHint: 'Ihre Spende ist beim Veranstalter angekommen.',
  },
);
